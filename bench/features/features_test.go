//go:build linux

// Package features measures what the features cost through each interface, with the real program and one real network.
//
//	make bench-costs
package features

import (
	"flag"
	"strings"
	"testing"
)

var (
	posnetProgram = flag.String("posnet", "../../bin/posnet", "the posnet program to measure")
	npmArchive    = flag.String("npm", "", "the packed JavaScript client to measure")
)

// The chain grows in units. The large inputs are ten times the small ones.
const (
	smallUnits, largeUnits = 1, 10

	transfersPerUnit = 1000 // each to a new account
	depositsPerUnit  = 100  // each is an event
	blocksPerUnit    = 50
	historyPerUnit   = 100 // records that are read
)

// row is a feature in one interface.
type row struct {
	name  string
	floor string // optional: the earlier row with which to compare it
	run   func(*network)
}

// reads are the operations of each client, with the number of items that they return for each unit.
var reads = []struct {
	op      string
	perUnit int // 0 for an operation with a single result
}{
	{"status", 0},
	{"balance", 0},
	{"history", historyPerUnit},
	{"blocks", blocksPerUnit},
	{"events", depositsPerUnit},
	{"follow", transfersPerUnit},
	{"proof", 0}, // with its verification
}

// runningRows need the nodes.
func runningRows() (rows []row) {
	for _, read := range reads {
		for _, language := range []string{"Go", "JavaScript", "Python"} {
			if language == "Python" && read.op == "proof" {
				continue // that client has no proofs
			}

			r := row{name: language + "/" + read.op, run: func(n *network) { n.read(language, read.op, max(1, read.perUnit*n.units)) }}
			if language != "Go" {
				r.floor = "Go/" + read.op
			}
			rows = append(rows, r)
		}
	}

	const start = "command/version"
	return append(rows, []row{
		{start, "", command("version")},
		{"command/status", start, command("status")},
		{"command/balance", start, command("balance dev0")},
		{"command/history", start, command("history dev0 --limit $HISTORY")},
		{"command/blocks", start, command("call --fail blocks start=0 limit=$BLOCKS")},
		{"command/events", start, command("events --kind deposit")},
		{"command/proof", start, command("proof $RECORD --write proof.json")},
		{"command/proof-check", start, command("proof --check proof.json --network $NETWORK")},
		{"command/snapshot", start, command("snapshot save")},
		{"command/verify-running", "Go/blocks", command("verify")},
		{"command/checkpoint", start, command("checkpoint save")},
		{"command/revert", start, command("revert units$UNITS")},
	}...)
}

// stoppedRows need no nodes, or their directories.
func stoppedRows() []row {
	return []row{
		{"command/verify-one", "", command("verify .posnet/staking/alice")},
		{"command/verify-four", "command/verify-one", command("verify .posnet/staking")},
		{"command/manual-page", "", command("manual api")},
		{"command/manual-rare-word", "command/manual-page", command("manual bookmark")},
		{"command/manual-common-word", "command/manual-page", command("manual block")},
		{"command/manifest", "command/version", command("init quickstart -f - --spec $VALIDATORS")},
		{"command/simulation", "", command("test -f no-quorum.yaml --simulate --seeds $UNITS")},
	}
}

// BenchmarkFeatures measures each row on a chain with four validators and staking, and again when that is ten times as large.
// All figures are processor time of the client and the network together:
//
//	small-ms, large-ms   for one call
//	large/small          about 1 if the result has a fixed size, and otherwise at most about 10
//	large/ROW            against the floor of the row
func BenchmarkFeatures(b *testing.B) {
	if *npmArchive == "" {
		b.Fatal("-npm is required: make bench-costs packs the client")
	}

	n := newNetwork(b)
	small := measureRows(n, smallUnits)
	large := measureRows(n, largeUnits)

	for _, r := range append(runningRows(), stoppedRows()...) {
		b.Run(r.name, func(b *testing.B) {
			b.ReportMetric(0, "ns/op") // hides it
			b.ReportMetric(1000*small[r.name], "small-ms")
			b.ReportMetric(1000*large[r.name], "large-ms")
			b.ReportMetric(large[r.name]/small[r.name], "large/small")
			if r.floor != "" {
				b.ReportMetric(large[r.name]/large[r.floor], "large/"+strings.TrimPrefix(r.floor, "command/"))
			}
		})
	}
}

// measureRows grows the chain, and returns the seconds for each row.
func measureRows(n *network, units int) map[string]float64 {
	seconds := map[string]float64{}
	measure := func(rows []row) {
		for _, r := range rows {
			seconds[r.name] = secondsPerCall(n.b, func() { r.run(n) })
		}
	}

	stop := n.start()
	for n.units < units {
		n.grow()
	}
	command("checkpoint save units$UNITS")(n)
	measure(runningRows())

	stop()
	measure(stoppedRows())
	return seconds
}
