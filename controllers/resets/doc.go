// Package resets is the third step of a reconcile. It does the part of a reset that internal/control/reset reports as due.
//
//   - It reads the request, the snapshots, and what decides whether the next chain can start: pods, quotas and storage.
//   - It may run trial Jobs, store the next chain in a Secret, keep the ConfigMap of a snapshot, and withdraw an overdue request.
//     Once the status has committed the reset, it deletes all pods, StatefulSets, volume claims, Secrets and ConfigMaps of the
//     old chain. It then removes the faults of that chain, and installs the new Secrets.
//   - It remembers the results of the trials, the last obstacle, and how long it has waited for a snapshot.
//
// Release runs after the last step. It ends a command's ownership of spec.reset, which changes the resource version.
package resets
