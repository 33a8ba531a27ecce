package test

import (
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

// Flags are the flags and arguments that laptop and cluster have in common.
type Flags struct {
	Files   []string
	Output  output.Format[testreport.Objects]
	Command []string // after --
	Repeat  bool

	conformance    bool // only on a laptop; it needs no files
	isBuiltIn      bool // only on a laptop: a command without a PosTest gets the built-in test
	junit, html    string
	csv            string
	commandTimeout time.Duration // 0: it follows from the steps
	readyText      string
	readyLine      *regexp.Regexp // nil: the command starts with the first step

	liveCSV *testreport.LiveCSV // nil until the first test starts
}

// CommandHelp is the part of the help that describes the command after --.
const CommandHelp = `To test your own program under faults, give it as COMMAND. The variable
POSNET_URL holds the address of one node, and POSNET_URLS those of all nodes,
separated by commas. COMMAND starts with the first step of each test. If it
needs time to start up, use --ready-line.

A test passes only if COMMAND exits with code 0. If the test has faults, COMMAND
must also use the network while one of them is active. posnet keeps checking the
network until COMMAND exits.`

// AddFlags adds the flags and arguments that laptop and cluster have in common.
func (f *Flags) AddFlags(cmd *cobra.Command) {
	cmd.Args = f.parseArgs

	flags := cmd.Flags()
	flags.StringSliceVarP(&f.Files, "filename", "f", nil,
		"files or directories with tests, networks and snapshots, YAML or JSON; - for standard input")
	keepPathsWhole(flags.Lookup("filename"))
	flags.VarP(&f.Output, "output", "o", "print only the tests with their status: json or yaml")
	flags.StringVar(&f.junit, "junit", "", "write a JUnit report to this file")
	flags.StringVar(&f.html, "report", "", "write an HTML report with a timeline to this file")
	flags.DurationVar(&f.commandTimeout, "command-timeout", 0,
		"how long COMMAND may run (default: the time allowed for all steps, plus 5m; in the built-in test, 30m)")
	flags.StringVar(&f.readyText, "ready-line", "",
		"delay the first step until COMMAND prints a line that matches this regular expression")
	flags.BoolVar(&f.Repeat, "repeat", false, "run the test again on the same network until COMMAND exits")
}

func (f *Flags) parseArgs(cmd *cobra.Command, args []string) error {
	f.Command = args

	switch dash := cmd.ArgsLenAtDash(); {
	case len(args) > 0 && dash != 0:
		return usage.Errorf("unexpected argument %q: name a manifest with -f, or a command after --", args[0])
	case len(args) == 0 && dash == 0:
		return usage.Errorf("a command must follow --")
	}
	return nil
}

// Check validates the flags.
func (f *Flags) Check(cmd *cobra.Command) error {
	switch hasTimeout := cmd.Flags().Changed("command-timeout"); {
	case len(f.Files) == 0 && !f.conformance && !f.isBuiltIn:
		return usage.Errorf("--filename (-f) is required: name a file with a network or a test; posnet init writes one")
	case hasTimeout && f.commandTimeout <= 0:
		return usage.Errorf("--command-timeout %v is invalid: must be greater than 0, such as 10m", f.commandTimeout)
	case hasTimeout && len(f.Command) == 0:
		return usage.Errorf("--command-timeout requires a command after --")
	case f.Repeat && len(f.Command) == 0:
		return usage.Errorf("--repeat requires a command after --")
	}

	if cmd.Flags().Changed("ready-line") {
		var err error
		if f.readyLine, err = regexp.Compile(f.readyText); err != nil {
			return usage.Errorf("--ready-line %q is invalid: %v", f.readyText, err)
		}
		if f.readyText == "" || len(f.Command) == 0 {
			return usage.Errorf("--ready-line requires a regular expression, and a command after --")
		}
	}
	return usage.CheckOutput(f.Output, "", "json", "yaml")
}

// HasReadyLine reports whether the command starts before the test.
func (f *Flags) HasReadyLine() bool { return f.readyLine != nil }

// CheckRepeat rejects --repeat for a test whose second round would begin on another network than its first.
func (f *Flags) CheckRepeat(t *v1alpha1.PosTest, network *v1alpha1.PosNetworkSpec) error {
	if !f.Repeat {
		return nil
	}

	for _, s := range t.Spec.Steps {
		var change string
		switch {
		case s.Apply != nil:
			change = "its edit stays in place"
		case len(s.Delegate)+len(s.Undelegate) > 0:
			change = "its delegations stay in place"
		case len(s.Equivocate) > 0 && network.Staking != nil:
			change = "it gets a validator banned"
		default:
			continue
		}
		return usage.Errorf("step %q of test %s cannot run twice, because %s: remove the step or --repeat",
			s.Name, t.Name, change)
	}
	return nil
}

// ReplayArgs returns the quoted arguments that run the tests again, with further flags.
func (f *Flags) ReplayArgs(flags ...string) string {
	var args []string
	for _, path := range f.Files {
		if strings.ContainsAny(path, ",\"\n") { // the value of the flag is a line of CSV
			path = `"` + strings.ReplaceAll(path, `"`, `""`) + `"`
		}
		args = append(args, "-f", filepath.ToSlash(path))
	}
	args = append(args, flags...)

	if f.commandTimeout > 0 {
		args = append(args, "--command-timeout", f.commandTimeout.String())
	}
	if f.HasReadyLine() {
		args = append(args, "--ready-line", f.readyText)
	}
	switch {
	case f.Repeat && !f.isBuiltIn:
		args = append(args, "--repeat")
	case !f.Repeat && f.isBuiltIn:
		args = append(args, "--repeat=false")
	}
	if len(f.Command) > 0 {
		args = append(append(args, "--"), f.Command...)
	}
	return shell.Words(redact.Words(args)...)
}
