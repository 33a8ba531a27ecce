package main

import (
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// job is one "go test" command.
type job struct {
	name       string
	dir        string   // of the module
	buildFlags []string // flags that change what is compiled
	flags      []string // other flags of "go test"
	packages   []string
	binaryArgs []string // for the test binaries
	env        []string
}

// suite is a sequence of stages. The jobs of a stage run concurrently. No result depends on this order.
type suite struct {
	stages  [][]job
	omitted []string // what only the second tier runs, if this is the first
}

// The test cache ignores files outside the module of a test, and the tests of nested modules read such files.
func nestedModule(dir string) job {
	return job{name: dir, dir: dir, flags: []string{"-count=1"}, packages: []string{"./..."}}
}

var mainJob = job{
	name: "posnet",
	dir:  ".",
	// Many tests wait for blocks or processes, so more packages run at a time than there are processors.
	// Those that wait longest start first, so that no processor is idle at the end.
	flags:    []string{"-p=" + strconv.Itoa(runtime.NumCPU()+2)},
	packages: []string{"./controllers", "./test/...", "./node/sim", "./..."},
}

var firstTier = []job{
	mainJob,
	{name: "fail points", dir: ".", buildFlags: []string{"-tags=failpoints"}, packages: []string{"./node/failpoint"}},
	nestedModule("hack/compat"),
	nestedModule("hack/suite"),
}

// secondTier has the modules that take minutes to compile.
var secondTier = []job{
	nestedModule("hack/artifacts"),
	nestedModule("test/prometheus"),
}

// raceJob has the packages in which goroutines share data. It runs their first tier.
var raceJob = job{
	name:       "the race detector",
	dir:        ".",
	buildFlags: []string{"-race"},
	flags:      []string{"-p=" + strconv.Itoa(runtime.NumCPU()+1)},
	packages: []string{
		"./client/...", "./devnet/...", "./internal/staking", "./node", "./node/console", "./node/engine",
		"./node/internal/...", "./node/p2p", "./node/pool", "./node/rpc/...", "./node/store", "./test/linearizability",
	},
	env: []string{"CGO_ENABLED=1", "POSNET_TEST_FULL="},
}

func newSuite(isFull bool) suite {
	if isFull {
		// The many nodes of the lessons and of the crashes would starve the operator's API server, so ./test is last.
		first := slices.Clone(firstTier)
		first[0].packages = []string{"./controllers", "./node/sim", "./..."}

		// The second stage begins with minutes of compiling, which would starve the networks of the first.
		return suite{stages: [][]job{first, append(slices.Clone(secondTier), raceJob)}}
	}

	s := suite{stages: [][]job{firstTier}}
	for _, j := range slices.Concat(secondTier, []job{raceJob}) {
		s.omitted = append(s.omitted, j.name)
	}
	return s
}

// jitterSuite runs a job with an overlay. It is in the environment, so that the programs which tests build have it too.
func jitterSuite(j job, overlay string) suite {
	goFlags := strings.TrimSpace(os.Getenv("GOFLAGS") + " -count=1 -overlay=" + overlay)
	j.env = slices.Concat(j.env, []string{"GOFLAGS=" + goFlags})
	return suite{stages: [][]job{{j}}}
}

// withCoverage returns the suite without the race detector. Its tests write coverage data to dir, and so do the
// programs that they build, because the flags are in the environment.
func (s suite) withCoverage(dir string) suite {
	goFlags := strings.TrimSpace(os.Getenv("GOFLAGS") + " -cover -coverpkg=github.com/posnet/posnet/...")

	jobs := slices.DeleteFunc(slices.Concat(s.stages...), func(j job) bool { return j.name == raceJob.name })
	for i, j := range jobs {
		// "go test" would give child processes a temporary directory.
		jobs[i].flags = slices.Concat(j.flags, []string{"-exec=env 'GOCOVERDIR=" + dir + "'"})
		jobs[i].binaryArgs = []string{"-test.gocoverdir=" + dir}
		jobs[i].env = slices.Concat(j.env, []string{"GOFLAGS=" + goFlags})
	}
	return suite{stages: [][]job{jobs}, omitted: s.omitted}
}

// label returns what precedes the names of the job's packages in the output.
func (j job) label() string {
	if len(j.buildFlags) == 0 {
		return ""
	}
	return "[" + strings.Join(j.buildFlags, " ") + "] "
}

// testArgs returns the arguments of the go command. The linters include go vet.
func (j job) testArgs() []string {
	common := []string{"test", "-json", "-vet=off", "-timeout=30m"}
	return slices.Concat(common, j.buildFlags, j.flags, j.packages, j.binaryArgs)
}
