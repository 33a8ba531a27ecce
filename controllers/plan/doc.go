// Package plan is the fourth step of a reconcile. It runs the control loop, and turns its actions into a state.Desired.
//
//   - It reads the state.Observed and the state.History. It has no client.
//   - It changes nothing in the cluster.
//   - It remembers the memory of the control loop, its last disruption budget, and the budgets that could not be written.
//     All networks share an UpgradeLimiter.
package plan
