// Package write is the fifth step of a reconcile. It brings the objects and the nodes of a network to a state.Desired.
//
//   - It reads the API server where an outdated cache could let two processes use one key.
//   - It may write all objects of the network and of its test, lock keys, and give orders to the node monitor and the miner.
//     It deletes obsolete objects, pods that must restart or stop, and unbound claims. It also deletes data: that of a validator
//     that has left, the claim of a node that moves, and a chain without blocks.
//   - It remembers the expansions of volumes, the running request to mine, the backoff of the ConfigMap for applications, and
//     the Events that it records only once. All networks share a FreeVolumeTurn.
package write
