// Package resets is the third step of a reconcile. It does the part of a reset that internal/control/reset reports as due.
//
//   - It reads the request, the snapshots, and what decides whether the next chain can start: pods, quotas and storage.
//   - It may run trial Jobs, store the next chain in a Secret, and withdraw an overdue request. Once the status has committed the
//     reset, it deletes all pods, StatefulSets, volume claims, Secrets and ConfigMaps of the old chain.
//   - It remembers the results of the trials, the last obstacle, and how long it has waited for a snapshot.
package resets
