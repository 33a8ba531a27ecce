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

// The imports of a package's tests decide when they run.
const (
	// secondTierImport marks a package that is not even compiled for the first tier.
	secondTierImport = module + "internal/testkits/secondtier"

	// apiServerImport starts an API server. Its users run last in the first tier, because the first run must fetch one.
	apiServerImport = module + "internal/testkits/kubetest"
)

// selectAll runs long tests and slow packages without fullVariable, and so in the sizes of the first tier.
const selectAll = "-run=."

// nestedModules belong to the second tier.
var nestedModules = []string{"hack/artifacts", "hack/compat", "hack/suite", "test/prometheus"}

// startOrder is the order of the packages within their tier.
var startOrder = []string{
	// The longest of the second tier are first, so that no processor of a large host is idle at the end.
	"./node/sim", "./test/page", "./test/...", "./cmd/posnet", "./internal/localnet", "./internal/localnet/testdriver",
	"./posnettest", "./test/manual",

	// The first tier begins with small packages that "make posnet" has compiled, for an early result. The longest follow,
	// and those that need further libraries of Kubernetes come late.
	"./internal/basics/...", "./node/engine", "./node/...", "./internal/...", "./...",
}

// firstTierConcurrency is the number of packages that run at a time. Their tests have virtual time or small networks.
var firstTierConcurrency = runtime.NumCPU() + 2

// secondTierConcurrency gives each package four processors, or the whole host. Its nodes, browsers and API servers have
// deadlines in real time, which they would miss next to those of another package, or next to the compiler.
var secondTierConcurrency = max(1, runtime.NumCPU()/4)

// racePackages are those in which goroutines share data. They run in the sizes of the first tier.
var racePackages = []string{
	"./client/...", "./controllers/...", "./test/linearizability", "./internal/cli/...", "./internal/manifest",
	"./internal/localnet", "./internal/localnet/admin", "./internal/localnet/commands", "./internal/localnet/logs",
	"./internal/localnet/screen", "./internal/localnet/state", "./internal/localnet/supervisor", "./internal/localnet/testdriver",
	"./internal/localnet/watch",
	"./node", "./node/catchup/backfill", "./node/chain/accountfilter", "./node/chain/equivocation", "./node/chain/eventlog",
	"./node/chain/index", "./node/chain/pruning", "./node/console", "./node/engine/...",
	"./node/health", "./node/internal/...", "./node/ledger/staking", "./node/p2p", "./node/pool", "./node/pool/admission",
	"./node/rpc/...", "./node/signer/rejoin", "./node/store",
}

// raceJobs need cgo. Without the tag, Pebble would then compile a C library that no release contains.
func raceJobs() (jobs []job) {
	for _, pattern := range racePackages {
		jobs = append(jobs, job{
			dir:        ".",
			buildFlags: []string{"-race"},
			flags:      []string{"-tags=pebblegozstd", selectAll},
			packages:   []string{pattern},
			env:        []string{"CGO_ENABLED=1", fullVariable + "="},
		})
	}
	return jobs
}

// taggedJobs run the tests that need a build tag.
var taggedJobs = []job{
	{dir: ".", buildFlags: []string{"-tags=failpoints"}, packages: []string{"./internal/basics/failpoint"}},
	{dir: ".", buildFlags: []string{"-tags=apiserver"}, packages: []string{"./internal/manifest"}},
}

// fullVariable selects the second tier in a test. Package suitetest reads it.
const fullVariable = "POSNET_TEST_FULL"

// tiers has all tests.
type tiers struct {
	first, second  []string // the import paths of the main module's packages
	otherBuilds    []job    // of the second tier, with other flags or in other modules
	apiServerUsers []string
	omitted        map[string][]string // by package of the first tier: deferred tests that do not run
	samples        map[string][]string // by package of the second tier: the only tests to run
}

func listTiers(ctx context.Context) (tiers, error) {
	packages, err := listTested(ctx, startOrder)
	if err != nil {
		return tiers{}, err
	}

	t := sortIntoTiers(packages)
	t.otherBuilds = append(raceJobs(), taggedJobs...)
	for _, dir := range nestedModules {
		t.otherBuilds = append(t.otherBuilds, nestedModule(dir))
	}
	return t, nil
}

func sortIntoTiers(packages []testedPackage) (t tiers) {
	for _, p := range packages {
		if slices.Contains(p.imports, secondTierImport) {
			t.second = append(t.second, p.path)
		} else {
			t.first = append(t.first, p.path)
		}

		if slices.Contains(p.imports, apiServerImport) {
			t.apiServerUsers = append(t.apiServerUsers, p.path)
		}
	}
	return t
}

type testedPackage struct {
	path    string
	imports []string // of its tests
}

// listTested returns the packages that match the patterns and have tests, in the order of the patterns.
// A package that a pattern names has the position of that pattern, even if an earlier wildcard matches it.
func listTested(ctx context.Context, patterns []string) ([]testedPackage, error) {
	const format = `{{if or .TestGoFiles .XTestGoFiles}}` +
		`{{.ImportPath}} {{index .Match 0}} {{join .TestImports " "}} {{join .XTestImports " "}}{{end}}`

	list := job{dir: "."}.goCommand(ctx, append([]string{"list", "-e", "-f", format}, patterns...)...)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list %s: %w", strings.Join(patterns, " "), err)
	}

	byPattern := make([][]testedPackage, len(patterns))
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		path, firstMatch, imports := fields[0], fields[1], fields[2:]

		position := slices.Index(patterns, "./"+strings.TrimPrefix(path, module))
		if position < 0 {
			position = slices.Index(patterns, firstMatch)
		}
		byPattern[position] = append(byPattern[position], testedPackage{path, imports})
	}
	return slices.Concat(byPattern...), nil
}

func (t tiers) firstSuite() suite {
	plain, withAPIServer := mainModule(), mainModule()
	withAPIServer.setup = []string{"bash", "hack/control-plane.sh", "kube-apiserver", "etcd"}
	for _, path := range t.first {
		if slices.Contains(t.apiServerUsers, path) {
			withAPIServer.packages = append(withAPIServer.packages, path)
		} else {
			plain.packages = append(plain.packages, path)
		}
	}

	s := suite{stages: [][]job{{plain}, {withAPIServer}}, omittedPackages: len(t.second)}
	return s.withEnv(fullVariable + "=")
}

// secondSuite runs what the first tier has left, with a job for each package.
func (t tiers) secondSuite(deferred deferredTests) suite {
	var jobs []job
	for _, path := range t.first {
		dir := strings.TrimPrefix(path, module)
		isOmitted := func(test string) bool { return slices.Contains(t.omitted[dir], test) }
		if tests := slices.DeleteFunc(slices.Sorted(maps.Keys(deferred[dir])), isOmitted); len(tests) > 0 {
			jobs = append(jobs, job{dir: ".", packages: []string{path}, tests: tests})
		}
	}
	for _, path := range t.second {
		jobs = append(jobs, job{dir: ".", packages: []string{path}, tests: t.samples[strings.TrimPrefix(path, module)]})
	}

	s := suite{stages: [][]job{append(jobs, t.otherBuilds...)}, slowest: 20}
	return s.withEnv(fullVariable + "=1")
}
