package main

import (
	"os"
	"slices"
	"strconv"
	"strings"
)

// job is one "go test" command.
type job struct {
	dir        string   // of the module
	buildFlags []string // flags that change what is compiled
	flags      []string // other flags of "go test"
	packages   []string
	tests      []string // if it has any, only these tests or subtests of its one package run
	binaryArgs []string // for the test binaries
	env        []string
	setup      []string // a command that must succeed first
}

// suite is a sequence of stages. Up to secondTierConcurrency jobs of a stage run at a time.
// No result depends on this order.
type suite struct {
	stages          [][]job
	omittedPackages int // those of the second tier, if this is the first
	slowest         int // how many of the slowest tests the summary lists
}

// The test cache ignores files outside the module of a test, and the tests of nested modules read such files.
func nestedModule(dir string) job {
	return job{dir: dir, flags: []string{"-count=1"}, packages: []string{"./..."}}
}

func mainModule(packages ...string) job {
	return job{dir: ".", flags: []string{"-p=" + strconv.Itoa(firstTierConcurrency)}, packages: packages}
}

// withJobs returns a copy of the suite in which each job is changed.
func (s suite) withJobs(change func(*job)) suite {
	s.stages = slices.Clone(s.stages)
	for i, jobs := range s.stages {
		s.stages[i] = slices.Clone(jobs)
		for k := range jobs {
			change(&s.stages[i][k])
		}
	}
	return s
}

// withEnv sets environment variables for the jobs that do not set them.
func (s suite) withEnv(variables ...string) suite {
	return s.withJobs(func(j *job) { j.env = slices.Concat(variables, j.env) })
}

// withFlags adds flags of "go test" to all jobs.
func (s suite) withFlags(flags ...string) suite {
	return s.withJobs(func(j *job) { j.flags = slices.Concat(j.flags, flags) })
}

const (
	// defaultSeed is the seed of the first tier, and of the merge check.
	defaultSeed = "1"

	seedVariable      = "POSNET_TEST_SEED"
	rapidSeedVariable = "RAPID_SEED"
)

func seedVariables(seed string) []string {
	return []string{seedVariable + "=" + seed, rapidSeedVariable + "=" + seed}
}

// withSeed sets the seed of all random tests.
func (s suite) withSeed(seed string) suite {
	s = s.withEnv(seedVariables(seed)...)
	if seed == defaultSeed {
		return s
	}

	// The test cache does not see the seed of rapid.
	return s.withFlags("-count=1")
}

// jitterSuite runs a job with an overlay. It is in the environment, so that the programs which tests build have it too.
func jitterSuite(j job, overlay string) suite {
	goFlags := strings.TrimSpace(os.Getenv("GOFLAGS") + " -count=1 -overlay=" + overlay)
	j.env = slices.Concat(j.env, []string{"GOFLAGS=" + goFlags})
	j.flags = slices.Concat(j.flags, []string{selectAll}) // a later -run overrides it
	return suite{stages: [][]job{{j}}}
}

// withCoverage returns the suite without the race detector. Its tests write coverage data to dir, and so do the
// programs that they build, because the flags are in the environment. An empty dir changes nothing.
func (s suite) withCoverage(dir string) suite {
	if dir == "" {
		return s
	}

	s = s.withEnv("GOFLAGS=" + strings.TrimSpace(os.Getenv("GOFLAGS")+" -cover -coverpkg=github.com/posnet/posnet/..."))
	for i, jobs := range s.stages {
		s.stages[i] = slices.DeleteFunc(jobs, func(j job) bool { return slices.Contains(j.buildFlags, "-race") })
	}

	return s.withJobs(func(j *job) {
		// "go test" would give child processes a temporary directory.
		j.flags = slices.Concat(j.flags, []string{"-exec=env 'GOCOVERDIR=" + dir + "'"})
		j.binaryArgs = []string{"-test.gocoverdir=" + dir}
	})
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
	common := []string{"test", "-json", "-vet=off", "-timeout=45m"}
	return slices.Concat(common, j.buildFlags, j.selection(), j.flags, j.packages, j.binaryArgs)
}

// selection returns the flag that selects the job's tests. "go test" matches each level of a name separately.
func (j job) selection() []string {
	if len(j.tests) == 0 {
		return nil
	}

	var patterns []string
	for _, name := range j.tests {
		patterns = append(patterns, "^"+strings.ReplaceAll(name, "/", "$/^")+"$")
	}
	return []string{"-run=" + strings.Join(patterns, "|")}
}
