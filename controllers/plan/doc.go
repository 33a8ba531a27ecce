// Package plan is the fourth step of a reconcile. It runs the control loop, and turns its actions into a state.Desired.
//
//   - It reads only the state.Observed and the state.History, because it has no client.
//   - It changes nothing in the cluster.
//   - It remembers the memory of the control loop, and its last disruption budget. All networks share an UpgradeLimiter.
package plan
