package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/fault"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func newClusterStatus(c *cluster) *cobra.Command {
	var format output.Format[v1alpha1.PosNetworkList]
	cmd := &cobra.Command{
		Use:   "status [NETWORK]",
		Short: "Print the status of the networks and whether they are ready",
		Long: `Print the status of a network, or of all networks of the namespace. The exit
code is 0 if they are ready, 1 if not, and 3 if that is unknown.

If a status is older than 30 seconds, or contradicts the pods, the command waits
up to 20 seconds for a new one. Without one, the result is unknown.`,
		Example: "  kubectl posnet status quickstart",
		Args:    usage.Args("[NETWORK]"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := usage.CheckOutput(format, "", "json", "yaml"); err != nil {
				return err
			}

			if c.allNamespaces && c.network != "" {
				return usage.Errorf("--all-namespaces excludes the network %s: set --namespace instead", c.network)
			}

			networks, err := c.currentNetworks(cmd.Context())
			stale, isStale := errors.AsType[staleError](err)
			if err != nil && !isStale {
				return err
			}
			result := cmp.Or(err, readinessError(networks, c.title))
			markUnknown(networks, stale.StaleError, c.title)
			result = c.adviseRounds(cmd, result, networks)

			if format != "" {
				list := v1alpha1.PosNetworkList{Items: networks}
				list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind + "List"))
				err = format.PrintObject(cmd.OutOrStdout(), list)
			} else {
				err = printNetworks(output.Escaping(cmd.OutOrStdout()), networks, c.allNamespaces, time.Now())
				warnOfConcentration(output.Escaping(cmd.ErrOrStderr()), networks)
				warnOfResets(output.Escaping(cmd.ErrOrStderr()), networks, c.title)
			}
			return errors.Join(err, result)
		},
	}
	cmd.Flags().VarP(&format, "output", "o", "print all data: json or yaml")
	cmd.Flags().BoolVarP(&c.allNamespaces, "all-namespaces", "A", false, "list the networks of all namespaces")
	return cmd
}

// adviseRounds adds a line to an error for each halted network with a node that can show the votes.
func (c *cluster) adviseRounds(cmd *cobra.Command, err error, networks []v1alpha1.PosNetwork) error {
	if err == nil {
		return nil
	}

	for _, n := range networks {
		if n.Status.Phase != v1alpha1.PhaseHalted || len(rankOnline(n.Status.ValidatorStatuses)) == 0 {
			continue
		}

		args := []string{"block", "--rounds"}
		if !cmd.Flags().Changed("network") {
			args = append(args, "--network="+n.Name)
		}

		command := endpoint.Command(cmd, args...)
		if c.allNamespaces { // the last flag counts, and --all-namespaces overrides that of the user
			command += " --namespace=" + n.Namespace
		}
		err = fmt.Errorf("%w\nto see whose votes are missing, run \"%s\"", err, command)
	}

	return err
}

// printNetworks writes a table of the networks, and another one of the validators if there is only
// one network.
func printNetworks(out io.Writer, networks []v1alpha1.PosNetwork, withNamespaces bool, now time.Time) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	if withNamespaces {
		fmt.Fprint(w, "NAMESPACE\t")
	}
	fmt.Fprintln(w, "NETWORK\tPHASE\tREADY\tHEIGHT\tLAST BLOCK\tONLINE STAKE")
	for _, n := range networks {
		if withNamespaces {
			fmt.Fprint(w, n.Namespace, "\t")
		}

		s := n.Status
		if s.Phase == phaseUnknown {
			fmt.Fprintf(w, "%s\t%s\t?/%d\t?\t?\t?/%d\n", n.Name, s.Phase, s.Validators, s.TotalStake)
			continue
		}
		fmt.Fprintf(w, "%s\t%s\t%d/%d\t%d\t%s\t%d/%d\n", n.Name, s.Phase, s.ReadyValidators, s.Validators, s.Height, headAge(s, now), s.OnlineStake, s.TotalStake)
	}

	if len(networks) == 1 {
		printDetails(w, &networks[0].Status, now)
	}
	return w.Flush()
}

// printDetails writes the tables of one network to a tabwriter.
func printDetails(w io.Writer, status *v1alpha1.PosNetworkStatus, now time.Time) {
	printValidators(w, status)
	if status.Phase == phaseUnknown {
		return
	}

	printStaking(w, status)
	if len(status.Faults) > 0 {
		fmt.Fprintln(w)
		fault.PrintTable(w, livefault.Current(status.Faults, now), now)
	}
}

func warnOfConcentration(w io.Writer, networks []v1alpha1.PosNetwork) {
	c := meta.FindStatusCondition(networks[0].Status.Conditions, v1alpha1.ConditionStakeConcentrated)
	if len(networks) == 1 && c != nil && conditions.AdvisesMove(c) {
		fmt.Fprintf(w, "\nWarning: %s\n", c.Message)
	}
}

// warnOfResets reports the requests that have not acted. No condition shows one that is ignored.
func warnOfResets(w io.Writer, networks []v1alpha1.PosNetwork, title titleFunc) {
	for _, n := range networks {
		if reset.HasState(&n, v1alpha1.ResetWaiting, v1alpha1.ResetIgnored) {
			fmt.Fprintf(w, "\nWarning: %s: %s\n", title(&n), n.Status.Reset.Message)
		}
	}
}

func printValidators(w io.Writer, status *v1alpha1.PosNetworkStatus) {
	hasRegions := slices.ContainsFunc(status.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool { return v.Region != "" })
	hasBandwidths := slices.ContainsFunc(status.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool { return v.Bandwidth != "" })
	nameCells := func(name, region, bandwidth string) string {
		cells := name
		if hasRegions {
			cells += "\t" + cmp.Or(region, "-")
		}
		if hasBandwidths {
			cells += "\t" + cmp.Or(bandwidth, "-")
		}
		return cells
	}

	fmt.Fprintf(w, "\n%s\tSTAKE\tONLINE\tHEIGHT\tDRAWN\tWON\tMISSED\tVERSION\tHOST\n", nameCells("VALIDATOR", "REGION", "BANDWIDTH"))

	for _, v := range status.ValidatorStatuses {
		stake := fmt.Sprint(v.EffectiveStake)
		online := cmp.Or(strings.ToLower(string(v.Absence)), fmt.Sprint(v.Online))
		draws := fmt.Sprintf("%d\t%d\t%d", v.Drawn, v.Won, v.Missed)

		switch {
		case v.FullNode:
			stake = "full node"
			online = fmt.Sprint(v.Online)
			draws = "-\t-\t-"
		case status.Staking == nil && v.Stake != v.EffectiveStake: // with staking, delegations make them differ for good
			stake += fmt.Sprintf("->%d", v.Stake)
		}
		if status.Phase == phaseUnknown {
			online = "?"
		}

		fmt.Fprintf(w, "%s\t%s\t%s\t%d\t%s\t%s\t%s\n",
			nameCells(v.Name, v.Region, v.Bandwidth), stake, online, v.Height, draws, cmp.Or(v.Version, "-"), cmp.Or(v.Host, "-"))
	}
}

// printStaking writes the tables of a network with staking to a tabwriter.
func printStaking(w io.Writer, status *v1alpha1.PosNetworkStatus) {
	totals := status.Staking
	if totals == nil {
		return
	}

	fmt.Fprintln(w, "\nVALIDATOR\tSTATE\tOWN\tDELEGATED\tCOMMISSION\tREWARDS\tSLASHED\tUPTIME")
	var awaited []string
	for _, v := range status.ValidatorStatuses {
		s := v.Staking
		if s.Awaited {
			awaited = append(awaited, v.Name)
		}

		state := string(s.State)

		switch {
		case state == "": // a full node
			continue
		case s.State == v1alpha1.ValidatorJailed && s.JailedUntil > status.Height:
			state += fmt.Sprintf(" until block %d", s.JailedUntil)
		case s.State == v1alpha1.ValidatorActive && s.Maintenance:
			state = "Maintenance"
		}

		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d%%\t%d\t%d\t%s\n", v.Name, state, s.OwnStake, s.DelegatedStake,
			s.CommissionPercent, s.Rewards, s.Slashed, output.Percent(s.SignedBlocks, s.CountedBlocks))
	}

	fmt.Fprintln(w, "\nBONDED\tPENDING\tUNBONDING\tBURNED")
	fmt.Fprintf(w, "%d\t%d\t%d\t%d\n", totals.Bonded, totals.Pending, totals.Unbonding, totals.Burned)
	if len(awaited) > 0 {
		fmt.Fprintf(w, "\n%s\n", nodestatus.ExplainAwaited(awaited))
	}
}

func headAge(s v1alpha1.PosNetworkStatus, now time.Time) string {
	if s.HeadTime == nil {
		return "-"
	}
	return output.Age(message.Timestamp(types.TimeOf(s.HeadTime.Time)), now)
}
