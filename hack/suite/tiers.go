package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// secondTierPackages are not even compiled for the first tier. The longest are first, so that no processor is idle
// at the end.
var secondTierPackages = []string{
	"./test/page", "./test/...", // crashes, the browser, whole networks, the programs of earlier releases
	"./cmd/posnet", "./devnet", "./devnet/testdriver", "./posnettest", // networks of processes
	"./test/manual", "./examples/...", "./internal/basics/release", // the manual
	"./hack/...", "./internal/testkits/controlplane", "./internal/testkits/suitetest", // tools
	"./config/crd", "./internal/testkits/convergetest", // comparisons with Kubernetes' own code
}

// nestedModules belong to the second tier.
var nestedModules = []string{"hack/artifacts", "hack/compat", "hack/suite", "test/prometheus"}

// startOrder is the order of the first tier. It begins with small packages that "make posnet" has compiled, for an
// early result. The longest follow, and those that need further libraries of Kubernetes come late.
var startOrder = []string{"./internal/basics/...", "./node/sim", "./node/engine", "./node/...", "./internal/...", "./..."}

// apiServerPackages are the packages of the first tier that start an API server. They run last, because the first run
// must download or build it.
var apiServerPackages = []string{module + "controllers", module + "controllers/apply", module + "controllers/webhook"}

// simulatorPackages compute for a long time in the second tier, and have no deadline in real time. So CI can give them
// only the processor time that other tests leave.
var simulatorPackages = []string{
	"node/sim", "devnet/simulation", "internal/testkits/scenarios", "internal/control/converge",
	"node/ledger", "internal/protocol/staking",
}

// concurrency is the number of packages that run at a time. Many tests wait for blocks or processes.
var concurrency = runtime.NumCPU() + 2

// raceJob has the packages in which goroutines share data. It runs them in the sizes of the first tier.
// The race detector needs cgo. Without the tag, Pebble would then compile a C library that no release contains.
var raceJob = job{
	dir:        ".",
	buildFlags: []string{"-race"},
	flags:      []string{"-p=" + strconv.Itoa(runtime.NumCPU()+1), "-tags=pebblegozstd"},
	packages: []string{
		"./client/...", "./internal/protocol/staking", "./test/linearizability",
		"./devnet", "./devnet/control", "./devnet/logs", "./devnet/manifest", "./devnet/screen", "./devnet/state",
		"./devnet/testdriver", "./devnet/watch",
		"./node", "./node/admission", "./node/console", "./node/engine", "./node/internal/...", "./node/p2p",
		"./node/pool", "./node/rpc/...", "./node/store",
	},
	env: []string{"CGO_ENABLED=1", fullVariable + "="},
}

// taggedJobs run the tests that need a build tag.
var taggedJobs = []job{
	{dir: ".", buildFlags: []string{"-tags=failpoints"}, packages: []string{"./node/failpoint"}},
	{dir: ".", buildFlags: []string{"-tags=apiserver"}, packages: []string{"./devnet/manifest"}},
}

// fullVariable selects the second tier in a test. Package suitetest reads it.
const fullVariable = "POSNET_TEST_FULL"

// tiers has all tests.
type tiers struct {
	first, second []string // the import paths of the main module's packages
	otherBuilds   []job    // of the second tier, with other flags or in other modules
}

func listTiers(ctx context.Context) (tiers, error) {
	all, err := listTested(ctx, startOrder)
	if err != nil {
		return tiers{}, err
	}

	second, err := listTested(ctx, secondTierPackages)
	if err != nil {
		return tiers{}, err
	}

	first := slices.DeleteFunc(all, func(path string) bool { return slices.Contains(second, path) })

	otherBuilds := append([]job{raceJob}, taggedJobs...)
	for _, dir := range nestedModules {
		otherBuilds = append(otherBuilds, nestedModule(dir))
	}
	return tiers{first, second, otherBuilds}, nil
}

// listTested returns the packages that match the patterns and have tests, in the order of the patterns.
// A package that a pattern names has the position of that pattern, even if an earlier wildcard matches it.
func listTested(ctx context.Context, patterns []string) ([]string, error) {
	const format = "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{range .Match}} {{.}}{{end}}{{end}}"

	list := job{dir: "."}.goCommand(ctx, append([]string{"list", "-find", "-f", format}, patterns...)...)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list %s: %w", strings.Join(patterns, " "), err)
	}

	byPattern := make([][]string, len(patterns))
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		path, matches := fields[0], fields[1:]

		position := slices.Index(patterns, "./"+strings.TrimPrefix(path, module))
		if position < 0 {
			position = slices.Index(patterns, matches[0])
		}
		byPattern[position] = append(byPattern[position], path)
	}
	return slices.Concat(byPattern...), nil
}

func (t tiers) firstSuite() suite {
	plain, withAPIServer := mainModule(), mainModule()
	withAPIServer.setup = []string{"bash", "hack/control-plane.sh", "kube-apiserver", "etcd"}
	for _, path := range t.first {
		if slices.Contains(apiServerPackages, path) {
			withAPIServer.packages = append(withAPIServer.packages, path)
		} else {
			plain.packages = append(plain.packages, path)
		}
	}

	s := suite{
		stages:  [][]job{{plain}, {withAPIServer}},
		omitted: []string{fmt.Sprintf("%d more packages", len(t.second)), "the nested modules", "the race detector"},
	}
	return s.withEnv(fullVariable + "=")
}

// part selects tests of the second tier.
type part string

const (
	wholeTier      part = ""
	onlySimulators part = "simulators"
	noSimulators   part = "rest"
)

// of returns the packages that belong to a part.
func (t tiers) of(p part) tiers {
	if p == wholeTier {
		return t
	}

	isOutside := func(path string) bool {
		isSimulator := slices.Contains(simulatorPackages, strings.TrimPrefix(path, module))
		return isSimulator != (p == onlySimulators)
	}
	t.first = slices.DeleteFunc(slices.Clone(t.first), isOutside)
	t.second = slices.DeleteFunc(slices.Clone(t.second), isOutside)
	if p == onlySimulators {
		t.otherBuilds = nil
	}
	return t
}

// secondSuite runs what the first tier has left. Its stages are separate because the many nodes of the lessons and
// the crashes would starve the operator's API server, and minutes of compiling would starve these nodes.
func (t tiers) secondSuite(deferred deferredTests) suite {
	var rest []job
	for _, path := range t.first {
		tests := deferred[strings.TrimPrefix(path, module)]
		if len(tests) == 0 {
			continue
		}

		j := mainModule(path)
		j.flags = append(j.flags, "-run=^("+strings.Join(slices.Sorted(maps.Keys(tests)), "|")+")$")
		if slices.Contains(apiServerPackages, path) {
			rest = slices.Insert(rest, 0, j) // the operator's tests are the longest
		} else {
			rest = append(rest, j)
		}
	}

	s := suite{stages: [][]job{rest, {mainModule(t.second...)}, t.otherBuilds}, slowest: 20}
	return s.withEnv(fullVariable + "=1")
}
