package test

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"sync"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/testreport"
)

const programName = "posnet"

// replayProgram returns the word with which the user's shell starts this program. The posnet of the PATH can be another
// build, and a failure under changed rules would pass with that one.
var replayProgram = sync.OnceValue(func() string {
	if isSameProgram(programName, os.Args[0]) {
		return programName
	}
	return shell.Words(os.Args[0])
})

func isSameProgram(a, b string) bool {
	find := func(name string) (os.FileInfo, error) {
		path, err := exec.LookPath(name)
		if err != nil {
			return nil, err
		}
		return os.Stat(path)
	}

	first, errA := find(a)
	second, errB := find(b)
	return errA == nil && errB == nil && os.SameFile(first, second)
}

func replayCommand(f *Flags, flags []string) string {
	return replayProgram() + " test " + f.ReplayArgs(flags...)
}

// newRun returns the run of a test, with the command that replays it.
func (f *testFlags) newRun(t *v1alpha1.PosTest, seed uint64) *testreport.Run {
	if f.cluster != nil {
		return f.newClusterRun(t)
	}
	r := &testreport.Run{Test: t, Driver: testreport.Processes}

	var flags []string
	if f.simulate {
		r.Driver = testreport.Simulator
		flags = append(flags, "--simulate")
	}
	if f.conformance {
		flags = append(flags, "--conformance")
	}
	if f.random {
		flags = append(flags, "--random")
	}
	if f.simulate || f.random {
		r.Seed = fmt.Sprint(seed)
		flags = append(flags, "--seed", r.Seed)
	}
	flags = append(flags, f.settingArgs()...)
	flags = append(flags, f.experimentArgs()...)
	for _, node := range f.nodes {
		flags = append(flags, "--node", node)
	}
	flags = append(flags, f.portArgs()...)

	r.Replay = replayCommand(&f.Flags, flags)
	return r
}

// settingArgs returns the flags that change a network, its load, its timing or its steps, which no file records.
func (f *testFlags) settingArgs() (args []string) {
	if f.hasLatencyFlag {
		args = append(args, "--latency", f.latency.String())
	}
	if f.hasRateFlag {
		args = append(args, "--rate", strconv.Itoa(f.rate))
	}
	for _, spec := range f.specs {
		args = append(args, "--spec", spec)
	}
	for _, step := range f.steps {
		args = append(args, "--step", step)
	}
	return args
}

// experimentArgs returns the flags that repeat a whole experiment.
func (f *testFlags) experimentArgs() (args []string) {
	if len(f.vary) > 0 && f.seeds > 1 {
		args = append(args, "--seeds", strconv.Itoa(f.seeds))
	}
	if f.hasRunsFlag {
		args = append(args, "--runs", strconv.Itoa(f.runs))
	}
	if f.baseline {
		args = append(args, "--baseline")
	}
	for _, factor := range f.vary {
		args = append(args, "--vary", factor)
	}
	return args
}
