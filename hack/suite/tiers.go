package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
)

// secondTierPackages are not even compiled for the first tier. The longest are first, so that no processor of a large
// host is idle at the end.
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

// firstTierConcurrency is the number of packages that run at a time. Their tests have virtual time or small networks.
var firstTierConcurrency = runtime.NumCPU() + 2

// secondTierConcurrency gives each package four processors, or the whole host. Its nodes, browsers and API servers have
// deadlines in real time, which they would miss next to those of another package, or next to the compiler.
var secondTierConcurrency = max(1, runtime.NumCPU()/4)

// racePackages are those in which goroutines share data. They run in the sizes of the first tier.
var racePackages = []string{
	"./client/...", "./internal/protocol/staking", "./test/linearizability",
	"./devnet", "./devnet/control", "./devnet/logs", "./devnet/manifest", "./devnet/screen", "./devnet/state",
	"./devnet/testdriver", "./devnet/watch",
	"./node", "./node/admission", "./node/console", "./node/engine", "./node/internal/...", "./node/p2p",
	"./node/pool", "./node/rpc/...", "./node/store",
}

// raceJobs need cgo. Without the tag, Pebble would then compile a C library that no release contains.
func raceJobs() (jobs []job) {
	for _, pattern := range racePackages {
		jobs = append(jobs, job{
			dir:        ".",
			buildFlags: []string{"-race"},
			flags:      []string{"-tags=pebblegozstd"},
			packages:   []string{pattern},
			env:        []string{"CGO_ENABLED=1", fullVariable + "="},
		})
	}
	return jobs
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

	otherBuilds := append(raceJobs(), taggedJobs...)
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

// secondSuite runs what the first tier has left, with a job for each package.
func (t tiers) secondSuite(deferred deferredTests) suite {
	var jobs []job
	for _, path := range t.first {
		if tests := deferred[strings.TrimPrefix(path, module)]; len(tests) > 0 {
			selection := "-run=^(" + strings.Join(slices.Sorted(maps.Keys(tests)), "|") + ")$"
			jobs = append(jobs, job{dir: ".", flags: []string{selection}, packages: []string{path}})
		}
	}
	for _, path := range t.second {
		jobs = append(jobs, job{dir: ".", packages: []string{path}})
	}

	s := suite{stages: [][]job{append(jobs, t.otherBuilds...)}, slowest: 20}
	return s.withEnv(fullVariable + "=1")
}
