// Package fault has the command fault, for a laptop and for a cluster.
package fault

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// Selector finds the network of a command.
type Selector interface {
	// AddFlags adds the flags that select the network.
	AddFlags(*cobra.Command)
	// FaultTarget returns the selected network.
	FaultTarget(*cobra.Command) (livefault.Target, error)
	// Validators lists those of the selected network, as usage.Candidates.
	Validators(*cobra.Command, []string) []string
}

// Namer is a Selector that knows the keys of its validators.
type Namer interface {
	// WithNames replaces the keys and other spellings of validators in a fault with their names.
	WithNames(cmd *cobra.Command, text string) string
}

func joinArguments(cmd *cobra.Command, network Selector, args []string) string {
	text := strings.Join(args, " ")
	if namer, ok := network.(Namer); ok && text != "" {
		return namer.WithNames(cmd, text)
	}
	return text
}

// New returns the command fault. program is what the user types before it.
func New(program string, network Selector) *cobra.Command {
	cmd := usage.NewGroup("fault", "Break a running network for some time")
	cmd.Long = `Break a running network on purpose. The command waits until the nodes have
confirmed the fault, and then prints what to expect.

A fault lasts for one minute, or as long as you set with --for. Restarting a
node does not end it. To prolong a fault, repeat its command. Several faults can
be active at the same time.

Faults affect the messages between validators. Clients can still reach every
node that is running.`
	cmd.Example = strings.ReplaceAll(`  posnet fault partition alice,bob --for 30s
  posnet fault delay 200ms dave
  posnet fault equivocate dave
  posnet fault list
  posnet fault clear delay
  posnet fault clear`, "posnet", program)

	for _, kind := range testfault.Commands() {
		cmd.AddCommand(newAdd(program, kind, network))
	}
	cmd.AddCommand(newList(program, network), newClear(program, network))

	for _, sub := range cmd.Commands() {
		network.AddFlags(sub)
	}
	return cmd
}

type addFlags struct {
	duration time.Duration
	yes      bool
	format   output.Format[v1alpha1.FaultStatus]
}

func newAdd(program string, kind *testfault.Kind, network Selector) *cobra.Command {
	summary, _, _ := strings.Cut(kind.Command.Short, ";") // kindHelp explains the details

	f := addFlags{duration: livefault.DefaultDuration}
	cmd := &cobra.Command{
		Use:     kind.Field + " " + kind.Command.Arguments,
		Short:   summary,
		Long:    kindHelp[kind.Field],
		Example: fmt.Sprintf("  %s fault %s %s", program, kind.Field, kind.Command.Example),
		Args:    cobra.ArbitraryArgs,

		ValidArgsFunction: completeFault(kind, network),
	}

	f.format.AddFlag(cmd)
	yesUsage := "do not ask for confirmation, even if the fault does lasting harm such as a ban"
	if kind.Field == testfault.Wipe {
		yesUsage = "do not ask for confirmation, and give up the blocks and events that no other node gets"
	} else {
		cmd.Flags().DurationVar(&f.duration, "for", f.duration, "time after which the fault ends, from 1s to 24h")
	}
	cmd.Flags().BoolVarP(&f.yes, "yes", "y", false, yesUsage)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return f.add(cmd, kind.Field+" "+joinArguments(cmd, network, args), network)
	}
	return cmd
}

func (f *addFlags) add(cmd *cobra.Command, fault string, network Selector) error {
	if _, err := testfault.Parse(fault); err != nil {
		return usage.Invalid(err)
	}
	if err := livefault.CheckDuration(f.duration); err != nil {
		return usage.Invalid(err)
	}

	target, err := network.FaultTarget(cmd)
	if err != nil {
		return err
	}
	if !f.yes && output.IsTerminal(os.Stdin) {
		if err := confirm(cmd, target, fault); err != nil {
			return err
		}
	}

	status, err := f.apply(cmd, target, fault)
	if err != nil {
		return err
	}

	text := fmt.Sprintf("%s for %v: %s", status.Fault, f.duration, status.Message)
	if status.Until.IsZero() {
		text = status.Fault + ": " + status.Message
	}
	return f.format.Print(cmd, status, text)
}

func (f *addFlags) apply(cmd *cobra.Command, target livefault.Target, fault string) (v1alpha1.FaultStatus, error) {
	if !livefault.IsWipe(fault) {
		return target.Add(cmd.Context(), fault, f.duration)
	}

	progress := func(state string) { fmt.Fprintln(output.Escaping(cmd.ErrOrStderr()), state) }
	return target.Wipe(cmd.Context(), fault, livefault.WipeOptions{AcceptsLoss: f.yes, Progress: progress})
}

// confirm asks the user if a fault does lasting harm.
func confirm(cmd *cobra.Command, target livefault.Target, fault string) error {
	harm, err := target.Check(cmd.Context(), fault)
	if err != nil || harm == "" {
		return err
	}

	if output.Confirm(cmd, harm+". Continue?") {
		return nil
	}
	return errors.New("the fault was not applied")
}

type faultList struct {
	Faults []v1alpha1.FaultStatus `json:"faults"`
}

func newList(program string, network Selector) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the faults that have not ended",
		Example: fmt.Sprintf("  %s fault list", program),
		Args:    usage.Args(""),
	}
	var format output.Format[faultList]
	format.AddFlag(cmd)

	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		target, err := network.FaultTarget(cmd)
		if err != nil {
			return err
		}
		return printList(cmd, format, target, "")
	}
	return cmd
}

// printList prints the faults of a network. The heading precedes a table.
func printList(cmd *cobra.Command, format output.Format[faultList], target livefault.Target, heading string) error {
	faults, err := target.List(cmd.Context())
	if err != nil {
		return err
	}

	if format != "" || len(faults) == 0 {
		return format.Print(cmd, faultList{append([]v1alpha1.FaultStatus{}, faults...)}, "the network has no faults")
	}

	w := tabwriter.NewWriter(output.Escaping(cmd.OutOrStdout()), 0, 0, 3, ' ', 0)
	fmt.Fprint(w, heading)
	PrintTable(w, faults, time.Now())
	return w.Flush()
}

// PrintTable writes faults to a tabwriter.
func PrintTable(w io.Writer, faults []v1alpha1.FaultStatus, now time.Time) {
	fmt.Fprintln(w, "FAULT\tSTATE\tLEFT\tMESSAGE")
	for _, f := range faults {
		left := "-"
		if !f.Until.IsZero() {
			left = max(f.Until.Sub(now), 0).Truncate(time.Second).String()
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", f.Fault, f.State, left, f.Message)
	}
}

func newClear(program string, network Selector) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "clear [FAULT...]",
		Short: "End faults early",
		Long: `End faults early, and list those that remain. To end one fault, give its kind
and arguments, such as "delay 200ms dave". To end all faults of a kind, give
only the kind, such as "delay". Without arguments, all faults end.`,
		Example: fmt.Sprintf("  %[1]s fault clear delay 200ms dave\n  %[1]s fault clear delay\n  %[1]s fault clear", program),
		Args:    cobra.ArbitraryArgs,

		ValidArgsFunction: usage.Complete(nextWords(network)),
	}
	var format output.Format[faultList]
	format.AddFlag(cmd)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		faults := livefault.Selection(strings.TrimSpace(joinArguments(cmd, network, args)))
		if faults == "" && len(args) > 0 {
			return usage.Errorf("the fault is empty: name one, or omit the argument to end all")
		}

		target, err := network.FaultTarget(cmd)
		if err != nil {
			return err
		}
		if err := target.Clear(cmd.Context(), faults); err != nil {
			return err
		}

		return printList(cmd, format, target, "these faults remain:\n")
	}
	return cmd
}
