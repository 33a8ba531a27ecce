package cluster

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
)

// restartAnnotation is what kubectl rollout restart sets, too. A new value changes the pod template,
// so that the operator restarts one validator after another.
const restartAnnotation = "kubectl.kubernetes.io/restartedAt"

func newRestart(c *cluster) *cobra.Command {
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "restart [NETWORK]",
		Short: "Restart all validators, one after another",
		Long: `Restart all validators of a network and wait until they are ready. The operator
restarts one after another, so that a quorum remains online.`,
		Example: "  kubectl posnet restart quickstart",
		Args:    usage.Args("[NETWORK]"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, cancel := withCatchUpTimeout(cmd.Context(), timeout, context.DeadlineExceeded)
			defer cancel()
			if err := c.checkRestartable(ctx); err != nil {
				return err
			}
			restart := specEdit{
				path:  []string{"spec", "template", "annotations", restartAnnotation},
				value: time.Now().UTC().Format(time.RFC3339Nano),
			}
			if err := c.edit(ctx, c.network, restart, progress(cmd)); err != nil {
				return err
			}
			if err := c.awaitRestart(ctx, progress(cmd)); err != nil {
				return err
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "all validators of %s have restarted\n", c.network)
			return err
		},
	}
	cmd.Flags().DurationVar(&timeout, "timeout", 10*time.Minute, "time to wait for the validators; it begins again while a node catches up")
	return cmd
}

// checkRestartable selects the network, and returns an error if the operator would not restart its validators.
func (c *cluster) checkRestartable(ctx context.Context) error {
	if err := c.selectNetwork(ctx); err != nil {
		return err
	}
	networks, err := c.currentNetworks(ctx)
	if err != nil {
		return err
	}

	return checkRestart(&networks[0])
}

// awaitRestart is like awaitReady, but only reports an issue that no restart ends.
func (c *cluster) awaitRestart(ctx context.Context, progress func(string)) error {
	return c.pollNetwork(ctx, progress, func(n *v1alpha1.PosNetwork) (string, error) {
		if issue, isOnlyIssue := findLastingIssue(n); isOnlyIssue {
			progress(issue)
			return "", nil
		}
		return networkPendingReason(n)
	})
}

func progress(cmd *cobra.Command) func(string) {
	return func(state string) { fmt.Fprintln(output.Escaping(cmd.ErrOrStderr()), state) }
}

const (
	pollInterval = time.Second
	// maxPollFailures is the number of consecutive kubectl errors after which waiting ends.
	maxPollFailures = 10
)

// poll calls check until it returns an empty state or an error. It reports each new state to progress.
func poll(ctx context.Context, progress func(string), check func() (state string, err error)) error {
	last := ""
	for failures := 0; ctx.Err() == nil; pause.For(ctx, pollInterval) {
		state, err := check()
		if usage.ExitCode(err) == usage.ExitUnknown && failures < maxPollFailures {
			failures++
		} else if err != nil || state == "" {
			return err
		} else if failures = 0; state != last {
			last = state
			progress(state)
		}
	}

	return usage.Unknown(fmt.Errorf("the cluster continues, %s: %w", cmp.Or(last, "in an unknown state"), context.Cause(ctx)))
}

func (c *cluster) awaitReady(ctx context.Context, progress func(string)) error {
	return c.pollNetwork(ctx, progress, networkPendingReason)
}
