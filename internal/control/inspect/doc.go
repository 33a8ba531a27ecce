// Package inspect makes the requests that a network test needs in addition to a poll. It turns the nettest.LedgerOrders
// of a test into its next nettest.Ledger. Operator, laptop and simulator share it.
//
// Like package poll, it has no clock, goroutines or connections. After a poll, a driver calls Inspector.Ledger with the
// poll.View. Each call makes a limited number of requests, so a long task continues in the next one.
//
// Read the files in this order:
//
//	ledger.go       the orders, and the record that a test submits
//	transport.go    what a driver provides
//	accounts.go     accounts and pools, all of one height
//	history.go      the new blocks; events.go adds their events
//	votes.go        whose votes the peers have received
//	comparison.go   a few requests to several nodes, whose responses must agree; queries.go lists them
//	probe.go        a probe takes one node through the rules of the conformance test, which are in probe_rules.go
//	probe_sweep.go  the rules that require a sweep
//	sweep.go        a sweep sends all of requests.go to that node and to a peer; session.go reads the responses
//	difference.go   where two responses differ
package inspect
