// Package sim simulates networks of nodes in one goroutine, with a virtual clock, network
// and disks. All of it follows from a seed, which replays a run to the byte:
//
//	go test ./node/sim -run TestSeeds -seed=N -v
//
// Some validators are adversaries. A checker checks the invariants of all that honest nodes
// sign and commit, and after the end of all faults that the chain gets blocks. In liveness mode,
// the faults of less than a third of the stake never end.
package sim
