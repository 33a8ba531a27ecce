package main

// longTimeout ends a part that hangs, so that the others still run. Each takes much less on two cores.
const longTimeout = " TIMEOUT=1h"

// shortRuns has a short run of each long target of the Makefile.
var shortRuns = []longPart{
	{name: "sim", args: "sim SEEDS=200" + longTimeout},
	{name: "sim-operator", args: "sim-operator SEEDS=1000" + longTimeout},
	{name: "sim-twins", args: "sim-twins TWIN_ROUNDS=3" + longTimeout},
	{name: "scenarios-local", args: "scenarios-local"},
	{name: "cluster-model", args: "cluster-model SEEDS=8" + longTimeout},
	{name: "careless-user", args: "careless-user SEEDS=12" + longTimeout},
	{name: "random-user", args: "random-user SEEDS=18" + longTimeout},
	{name: "crash", args: "crash ROUNDS=40" + longTimeout},
	{name: "linear", args: "linear ROUNDS=30" + longTimeout},
	{name: "defects", args: "defects RUNS=1 STOCK_RUNS=1" + longTimeout},
	{name: "lab-mutants", args: "lab-mutants"},
	{name: "fuzz", args: "fuzz RUNS=10000"},

	// The goal is a share of a sample, so a new seed would fail some package by chance.
	{name: "mutants", args: "mutants DIR=" + safetyRulesName + " SEED=" + defaultSeed},

	{name: "test-jitter", args: "test-jitter"},
	{name: "test-busy", args: "test-busy BUSY=2 ORDERS=1"},
	{name: "test-elsewhere", args: "test-elsewhere", needs: []string{"unshare", "setpriv", "ip"}},
	{name: "test-windows", args: "test-windows", needs: []string{"wine", "micromamba"}},

	{name: "bench", args: "bench lint-bench BENCH=Latency"},
	{name: "soak", args: "soak TIME=30m"}, // in a shorter run, memory still grows toward its limit

	{name: "e2e", args: "e2e", needs: []string{"docker"}},
	{name: "e2e-hosts", args: "e2e-hosts", needs: []string{"docker", "kubectl"}},
	{name: "scenarios-kind", args: "scenarios-kind", needs: []string{"docker"}},
}

// longParts returns the parts of "make test-long": the whole second tier, and then the short runs.
func longParts() []longPart {
	var parts []longPart
	for _, name := range secondTierPartNames() {
		parts = append(parts, longPart{name: name, args: "test-full PART=" + name})
	}
	return append(parts, shortRuns...)
}
