// Package observe is the first step of a reconcile. It turns a stored PosNetwork into a state.Observed.
//
//   - It reads the cache, the last poll of the nodes, and the hosts. From the API server, it reads the prepared chain of a reset,
//     the volumes, the storage classes, and the Events that explain a missing pod.
//   - It changes nothing.
//   - It remembers where the volumes are, since when a pod is missing, and on which host a node's last process has ended.
//     All networks share the hosts, and recent lists of Events, storage classes and free volumes.
package observe
