// Package testcommand runs the user's command during a test, as in "posnet test -- npm test". It judges whether the command
// has passed and has met a fault, and reads its records for the report. Package usercommand starts and stops its processes.
package testcommand

import (
	"fmt"
	"os/exec"
	"regexp"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
)

// Options are the command, and the flags that say how it runs.
type Options struct {
	Args   []string // after --
	Repeat bool

	timeout       time.Duration // without --command-timeout, it is 0, and the limit follows from the steps
	readyText     string
	readyLine     *regexp.Regexp // see HasReadyLine
	hasRepeatFlag bool
	isBuiltIn     bool // see ForBuiltInTest
}

// Help is the part of the help that describes the command after --.
const Help = `To test your own program under faults, give it as COMMAND. The variable
POSNET_URL holds the address of one node, and POSNET_URLS those of all nodes,
separated by commas. COMMAND starts with the first step of each test. If it
needs time to start up, use --ready-line.

A test passes only if COMMAND exits with code 0. If the test has faults, COMMAND
must also use the network while one of them is active. posnet keeps checking the
network until COMMAND exits.`

// AddFlags adds the flags and the arguments. Parse completes them.
func (o *Options) AddFlags(cmd *cobra.Command) {
	cmd.Args = o.parseArgs

	flags := cmd.Flags()
	flags.DurationVar(&o.timeout, "command-timeout", 0,
		"how long COMMAND may run (default: the time allowed for all steps, plus 5m; in the built-in test, 30m)")
	flags.StringVar(&o.readyText, "ready-line", "",
		"delay the first step until COMMAND prints a line that matches this regular expression")
	flags.BoolVar(&o.Repeat, "repeat", false, "run the test again on the same network until COMMAND exits")
}

func (o *Options) parseArgs(cmd *cobra.Command, args []string) error {
	o.Args = args

	switch dash := cmd.ArgsLenAtDash(); {
	case len(args) > 0 && dash != 0:
		return usage.Errorf("unexpected argument %q: name a manifest with -f, or a command after --", args[0])
	case len(args) == 0 && dash == 0:
		return usage.Errorf("a command must follow --")
	}
	return nil
}

// Parse validates the flags.
func (o *Options) Parse(cmd *cobra.Command) (err error) {
	o.hasRepeatFlag = cmd.Flags().Changed("repeat")

	switch hasTimeout := cmd.Flags().Changed("command-timeout"); {
	case hasTimeout && o.timeout <= 0:
		return usage.Errorf("--command-timeout %v is invalid: must be greater than 0, such as 10m", o.timeout)
	case hasTimeout && !o.IsGiven():
		return usage.Errorf("--command-timeout requires a command after --")
	case o.Repeat && !o.IsGiven():
		return usage.Errorf("--repeat requires a command after --")
	case !cmd.Flags().Changed("ready-line"):
		return nil
	}

	if o.readyLine, err = regexp.Compile(o.readyText); err != nil {
		return usage.Errorf("--ready-line %q is invalid: %v", o.readyText, err)
	}
	if o.readyText == "" || !o.IsGiven() {
		return usage.Errorf("--ready-line requires a regular expression, and a command after --")
	}
	return nil
}

// IsGiven reports whether there is a command.
func (o Options) IsGiven() bool { return len(o.Args) > 0 }

// HasReadyLine reports whether the command starts before the test. Otherwise it starts with the first step.
func (o Options) HasReadyLine() bool { return o.readyLine != nil }

// ForBuiltInTest returns the options for the test that a command gets if the user has written none. That test is only about
// the command: it waits for its first connection, and by default repeats until its exit.
func (o Options) ForBuiltInTest() Options {
	o.isBuiltIn = true
	if !o.hasRepeatFlag {
		o.Repeat = true
	}
	return o
}

// IsInBuiltInTest reports whether the options are a result of ForBuiltInTest.
func (o Options) IsInBuiltInTest() bool { return o.isBuiltIn }

// Find returns an error if the command cannot run, before a network is started for it.
func (o Options) Find() error {
	if !o.IsGiven() {
		return nil
	}
	if _, err := exec.LookPath(o.Args[0]); err != nil {
		return fmt.Errorf("cannot run the command: %w", err)
	}
	return nil
}

// CheckRepeat rejects --repeat for a test whose second round would begin on another network than its first.
func (o Options) CheckRepeat(t *v1alpha1.PosTest, network *v1alpha1.PosNetworkSpec) error {
	if !o.Repeat {
		return nil
	}

	remedy := "remove the step or --repeat"
	if o.isBuiltIn {
		remedy = "set --repeat=false"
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
		return usage.Errorf("step %q of test %s cannot run twice, because %s: %s", s.Name, t.Name, change, remedy)
	}
	return nil
}

// ReplayArgs returns the last arguments of a command line with the same options.
func (o Options) ReplayArgs() (args []string) {
	if o.timeout > 0 {
		args = append(args, "--command-timeout", o.timeout.String())
	}
	if o.HasReadyLine() {
		args = append(args, "--ready-line", o.readyText)
	}

	switch {
	case o.Repeat && !o.isBuiltIn:
		args = append(args, "--repeat")
	case !o.Repeat && o.isBuiltIn:
		args = append(args, "--repeat=false")
	}

	if o.IsGiven() {
		args = append(append(args, "--"), o.Args...)
	}
	return args
}
