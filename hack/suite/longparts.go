package main

import "slices"

// longTimeout ends a part that hangs, so that the others still run.
const longTimeout = " TIMEOUT=1h"

// fixedSeed is for a part that would fail by chance with a new seed.
const fixedSeed = " SEED=" + defaultSeed

// A longGroup is a job of the workflow, which must end within GitHub's six hours.
type longGroup struct {
	name  string
	parts []longPart
}

// longGroups returns the parts of "make test-long": the whole second tier, and a short run of each target of the
// Makefile that runs other tests.
func longGroups() []longGroup {
	var secondTier []longPart
	for _, name := range secondTierPartNames() {
		secondTier = append(secondTier, longPart{name: name, args: "test-full PART=" + name})
	}

	return []longGroup{
		{"second-tier", secondTier},
		{"searches", slices.Concat(seedSearchParts(), otherSearchParts)},
		{"conditions", conditionParts},
		{"kind", kindParts},
		{"tools", toolParts},
	}
}

func seedSearchParts() (parts []longPart) {
	for _, s := range searches {
		p := longPart{name: s.name, args: "search PART=" + s.name + longTimeout}
		if s.failsByChance {
			p.args += fixedSeed
		}
		parts = append(parts, p)
	}
	return parts
}

var otherSearchParts = []longPart{
	{name: "sim-twins", args: "sim-twins TWIN_ROUNDS=3" + longTimeout},
	{name: "scenarios-local", args: "scenarios-local"},
	{name: "crash", args: "crash ROUNDS=40" + longTimeout},
	{name: "linear", args: "linear ROUNDS=30" + longTimeout},
	{name: "defects", args: "defects RUNS=1 STOCK_RUNS=1" + longTimeout},
	{name: "lab-mutants", args: "lab-mutants"},
	{name: "fuzz", args: "fuzz RUNS=10000"},
	{name: "mutants", args: "mutants DIR=" + safetyRulesName + fixedSeed}, // its goal is a share of a sample
}

var conditionParts = []longPart{
	// These run the first tier, whose samples are too small to reach every case with any seed.
	{name: "test-jitter", args: "test-jitter" + fixedSeed},
	{name: "test-busy", args: "test-busy BUSY=2 ORDERS=1" + fixedSeed},
	{name: "test-elsewhere", args: "test-elsewhere" + fixedSeed, needs: []string{"unshare", "setpriv", "ip"}},

	{name: "test-windows", args: "test-windows", needs: []string{"wine", "micromamba"}},
	{name: "lint-bench", args: "lint-bench"},
	{name: "bench", args: "bench BENCH=Latency"},
	{name: "soak", args: "soak TIME=30m"}, // in a shorter run, memory still grows toward its limit
}

var kindParts = []longPart{
	{name: "e2e", args: "e2e", needs: []string{"docker"}},
	{name: "e2e-hosts", args: "e2e-hosts", needs: []string{"docker", "kubectl"}},
	{name: "scenarios-kind", args: "scenarios-kind", needs: []string{"docker"}},
}

var toolParts = []longPart{
	{name: enginesName, args: "test-full PART=" + enginesName},
	{name: "gitops", args: "gitops" + longTimeout, needs: []string{"kubectl"}},
	{name: "oldest-kubernetes", args: "oldest-kubernetes" + longTimeout, needs: []string{"micromamba"}},
}
