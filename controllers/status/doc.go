// Package status is the last step of a reconcile. It reports the results of the others, and decides when to reconcile again.
//
//   - It reads the state.Observed, the state.Desired and the state.Outcome.
//   - It may write the status of the network, which also commits a reset. It deletes nothing.
//   - It remembers its last write. All networks share the schedule of Heartbeats.
package status
