// Package local has the commands that run and change networks on this host.
package local

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/rpc/message"
)

type upFlags struct {
	files                []string
	sample               sampleFlags
	dir, until, logLevel string
	output               output.Format[UpResult]
	reset, plain, pprof  bool
	timeout              time.Duration
	ports                ports.Config
	allowedHosts, nodes  []string
	detach, tethered     bool
	seed                 uint64
	command              []string // after --

	isInSubdirectory bool // files and dir are those of the project, and no choice of the user
}

// UpResult is the output of a command that runs a network on this host.
type UpResult struct {
	output.OneOf
	Stopped *v1alpha1.PosNetwork
	Running *admin.Info // with --detach or --tethered
}

// NewUp returns the command up.
func NewUp() *cobra.Command {
	var f upFlags
	cmd := &cobra.Command{
		Use:     "up [-f FILE | --sample NAME] [flags] [-- COMMAND...]",
		Short:   "Run a network on this host",
		Long:    upHelp,
		Example: upExamples,
		Args:    f.parseArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			output.QueueWrites(cmd, f.content())

			if err := f.adoptProject(cmd); err != nil {
				return err
			}
			if f.detach && os.Getenv(detachedEnv) == "" {
				return f.startDetached(cmd)
			}

			err := f.run(cmd)
			if errors.As(err, new(validator.NameError)) {
				return usage.Invalid(err)
			}
			return err
		},
	}

	f.addAllFlags(cmd)
	usage.CompleteFlag(cmd, "log-level", completeLogLevels)
	cmd.ValidArgsFunction = usage.CompleteCommand

	return cmd
}

// addAllFlags also adds those that fork lacks.
func (f *upFlags) addAllFlags(cmd *cobra.Command) {
	cmd.Flags().StringArrayVarP(&f.files, "filename", "f", nil,
		"file or directory with the manifest, or - for standard input; repeat the flag to add the snapshot that"+
			" ledger.snapshot names")
	f.sample.add(cmd)
	cmd.Flags().BoolVarP(&f.detach, "detach", "d", false, "return when the network is ready, and leave it running")
	cmd.Flags().BoolVar(&f.tethered, "tethered", false,
		"run under the control of a test program: print one line of JSON when the network is ready, and stop "+
			"when standard input is closed")
	cmd.Flags().Uint64Var(&f.seed, "seed", 0,
		"create a chain whose draws repeat: equal numbers give equal draws (default: random draws)")
	cmd.Flags().StringArrayVar(&f.nodes, "node", nil, validator.ProgramFlagHelp)
	f.addFlags(cmd.Flags())
}

var completeLogLevels = usage.Complete(usage.Words("debug", "info", "warn", "error"))

func (f *upFlags) parseArgs(cmd *cobra.Command, args []string) error {
	f.command = args

	switch dash := cmd.ArgsLenAtDash(); {
	case len(args) > 0 && dash != 0:
		return usage.Errorf("unexpected argument %q: name a manifest with -f, a sample with --sample, or a command after --",
			args[0])
	case len(args) == 0 && dash == 0:
		return usage.Errorf("a command must follow --")
	case len(args) > 0 && (f.detach || f.until != "" || f.output != ""):
		return usage.Errorf("a command cannot be combined with --detach, --until or --output")
	case f.detach && f.until != "":
		return usage.Errorf("--detach cannot be combined with --until")
	case f.tethered && (f.detach || len(args) > 0 || f.until != "" || f.output != "" || slices.Contains(f.files, "-")):
		return usage.Errorf("--tethered cannot be combined with a command, --detach, --until, --output or -f -")
	}

	return f.sample.check(cmd)
}

func (f *upFlags) addFlags(flags *pflag.FlagSet) {
	f.ports = ports.Defaults()

	flags.StringVar(&f.dir, "dir", admin.StartDir(), "directory in which local networks are stored")
	flags.BoolVar(&f.reset, "reset", false, "delete the chain, the checkpoints and the keys of the network first")
	flags.StringVar(&f.until, "until", "", "stop once all running nodes have reached a height, such as height=10")
	flags.DurationVar(&f.timeout, "timeout", 0,
		"how long to wait for --until (default: no limit); with --detach or a COMMAND, how long the start may "+
			"take; that limit begins again while a node catches up (default 3m)")
	flags.VarP(&f.output, "output", "o", "print no progress, only the manifest with its final status: json or yaml")
	flags.BoolVar(&f.plain, "plain", false, "print lines instead of the live screen")
	flags.StringVar(&f.ports.Host, "host", f.ports.Host,
		"address of the client API and the console; 0.0.0.0 for access from other hosts")
	flags.AddFlagSet(PortFlags(&f.ports))
	flags.BoolVar(&f.pprof, "pprof", false, "serve Go profiles of the first validator on its metrics port, for this run")
	flags.StringSliceVar(&f.allowedHosts, "allowed-hosts", nil,
		"allow these host names for the client API, and let web pages from these hosts use it; pages from "+
			"localhost need no entry, and null admits every website; adds to api.allowedHosts in the manifest")
	flags.StringVar(&f.logLevel, "log-level", "info",
		"log level of the nodes, unless the manifest sets one: debug, info, warn or error")
}

func (f *upFlags) run(cmd *cobra.Command) error {
	o, err := f.runOptions(cmd.OutOrStdout(), cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	if o.Programs, err = validator.ParsePrograms(f.nodes); err != nil {
		return usage.Invalid(err)
	}
	if cmd.Flags().Changed("seed") {
		o.Seed = &f.seed
	}
	if err := f.readNetwork(&o); err != nil {
		return err
	}
	if err := f.prepareStart(cmd, &o); err != nil {
		return err
	}

	if f.detach {
		return runDetached(cmd.Context(), o)
	}
	if f.tethered {
		return f.runTethered(cmd.Context(), o, cmd.OutOrStdout())
	}
	if len(f.command) > 0 {
		return runWithCommand(cmd.Context(), o, f.command)
	}

	network, err := localnet.Up(cmd.Context(), o)
	if network == nil {
		return err
	}
	if err == nil {
		err = f.checkUntil(network, o.UntilHeight)
	}

	if f.output != "" {
		if printErr := f.output.PrintObject(cmd.OutOrStdout(), UpResult{Stopped: network}); err == nil {
			err = printErr
		}
	} else if err == nil {
		_, err = fmt.Fprintln(cmd.OutOrStdout(), exitMessage(network, upCommand(f.dir, network.Name)))
	}
	return err
}

func exitMessage(n *v1alpha1.PosNetwork, up string) string {
	if n.Status.Phase == v1alpha1.PhaseHibernated {
		return fmt.Sprintf("network %s is hibernated: set spec.hibernate to false to run it", n.Name)
	}
	if n.Status.Height == 0 { // the chain has no block, or no validator had started
		return fmt.Sprintf("network %s stopped: the next %s continues its chain", n.Name, up)
	}
	return fmt.Sprintf("network %s stopped at height %d: the next %s continues from there", n.Name, n.Status.Height, up)
}

// runOptions checks the flags. It reads no files.
func (f *upFlags) runOptions(out, errs io.Writer) (localnet.RunOptions, error) {
	o := localnet.RunOptions{Out: out, Err: errs, Timeout: f.timeout}
	if err := usage.CheckOutput(f.output, "", "json", "yaml"); err != nil {
		return o, err
	}
	if err := o.LogLevel.UnmarshalText([]byte(f.logLevel)); err != nil || f.logLevel != strings.ToLower(o.LogLevel.String()) {
		return o, usage.Errorf("--log-level %q is invalid: must be debug, info, warn or error", f.logLevel)
	}
	if err := f.parseUntil(&o); err != nil {
		return o, err
	}
	o.AllowedHosts = f.allowedHosts
	o.Pprof = f.pprof
	o.Dir, o.Reset, o.Ports = f.dir, f.reset, f.ports
	if f.content() == output.Results {
		o.Out = io.Discard
	} else {
		o.Screen = !f.plain && f.ownsTerminal(out) && os.Getenv("TERM") != "dumb"
	}
	return o, nil
}

func (f *upFlags) awaitsReady() bool { return f.detach || f.tethered || len(f.command) > 0 }

// content returns what the standard output carries.
func (f *upFlags) content() output.Content {
	if f.output != "" || f.awaitsReady() {
		return output.Results
	}
	return output.Progress
}

// readNetwork sets the manifest and the snapshots, unless the network is the built-in one.
func (f *upFlags) readNetwork(o *localnet.RunOptions) error {
	var in *manifest.Input
	var err error

	switch {
	case f.sample.isSet() && f.reset:
		in, err = f.sample.read("", o.Err)
	case f.sample.isSet():
		in, err = f.sample.read(f.dir, o.Err)
	case len(f.files) > 0:
		o.File, in, err = manifest.OpenInput(f.files)
	case hasDefaultManifest():
		o.File, in, err = manifest.OpenInput([]string{admin.DefaultManifest})
	default:
		showNotices(o, f.builtinNotices())
		return nil
	}
	if err != nil {
		return err
	}
	showNotices(o, in.Notices)

	if o.UntilHeight > 0 && blockbuilder.IsManual(in.Network.Spec.Builder.When) {
		blocks := strconv.FormatUint(min(o.UntilHeight, message.MaxMiningBlocks), 10)
		mine := admin.LinesFor(f.dir, in.Network.Name).Command("mine", blocks)
		showNotices(o, []string{"the builder rule is manual: to reach the height, run " + mine})
	}

	o.Manifest = in.Network
	o.Source = in.Source
	o.Snapshots = in.Snapshots

	return f.checkHibernation(in.Network)
}

func (f *upFlags) builtinNotices() []string {
	notices := UnusedManifests()
	if f.until != "" {
		notices = append(notices, "--until waits for records, because the network dev builds no empty blocks")
	}

	return notices
}

// showNotices prints notices, and repeats them on the live screen, which covers them.
func showNotices(o *localnet.RunOptions, notices []string) {
	printWarnings(o.Err, notices)
	if o.Screen {
		o.Notices = append(o.Notices, notices...)
	}
}

func printWarnings(out io.Writer, warnings []string) {
	for _, text := range warnings {
		fmt.Fprintln(output.Escaping(out), "Warning:", text)
	}
}

func (f *upFlags) parseUntil(o *localnet.RunOptions) error {
	if f.timeout < 0 || f.timeout > 0 && f.until == "" && !f.awaitsReady() {
		return usage.Errorf("--timeout %v is invalid: must be positive and requires --until, --detach or a command",
			f.timeout)
	}
	if f.until == "" {
		return nil
	}
	number, ok := strings.CutPrefix(f.until, "height=")
	height, err := strconv.ParseUint(number, 10, 53) // JSON numbers are exact up to 2^53
	if !ok || err != nil || height == 0 {
		return usage.Errorf("--until %q is invalid: must be height=N with N of at least 1", f.until)
	}
	o.UntilHeight = height
	return nil
}
