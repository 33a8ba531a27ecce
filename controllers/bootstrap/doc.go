// Package bootstrap is the second step of a reconcile. It adds the keys, the genesis and the running test to a state.Observed.
//
//   - It reads the Secrets and the genesis. It asks the API server before it reports one of them as lost.
//   - It may create keys and a genesis, record in the authority's Secret that the chain has begun, remove the owners of retained
//     data, and write the status of a test that cannot run. It deletes nothing.
//   - It remembers, in the state.History, whether the chain may have a block, and which new keys cannot have signed yet.
package bootstrap
