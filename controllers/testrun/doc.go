// Package testrun is the sixth step of a reconcile. It advances the running test, which package write has given its faults and its load.
//
//   - It reads the state.Observed, the state.Desired and the state.Outcome, and from the API server what a test edits or wipes.
//   - It may write the status of the test, apply its edits to the network, and delete the volume claims that it wipes.
//   - It remembers the last order to equivocate, the error of the last edit or wipe, and the lease of the user's command.
package testrun
