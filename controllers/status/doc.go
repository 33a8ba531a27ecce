// Package status is the last step of a reconcile. It reports the results of the others, and decides when to reconcile again.
//
//   - It reads the state.Observed, the state.Desired and the state.Outcome, and from the API server what a test edits.
//   - It may write the status of the network, which also commits a reset. It advances the running test: that writes the test's
//     status, applies its edits, and deletes the volume claims that it wipes.
//   - It remembers its last write, and what the running test has observed. All networks share the schedule of Heartbeats.
package status
