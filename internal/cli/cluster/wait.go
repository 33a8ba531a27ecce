package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/endpoint"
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
			ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
			defer cancel()
			if err := c.checkRestartable(ctx); err != nil {
				return err
			}
			patch := fmt.Sprintf(`{"spec":{"template":{"annotations":{%q:%q}}}}`, restartAnnotation, time.Now().UTC().Format(time.RFC3339Nano))
			if err := c.patch(ctx, c.network, patch); err != nil {
				return err
			}
			if err := c.awaitRestart(ctx, progress(cmd)); err != nil {
				return err
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "all validators of %s have restarted\n", c.network)
			return err
		},
	}
	cmd.Flags().DurationVar(&timeout, "timeout", 10*time.Minute, "time to wait for the validators")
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

	if spec := networks[0].Spec; spec.Paused || spec.Hibernate {
		return fmt.Errorf("not restarted: network %s is paused or suspended: set spec.paused and spec.hibernate to false",
			c.network)
	}
	return nil
}

// awaitRestart is like awaitReady, but only reports a jailed or banned validator, which no restart can help. These
// are the reason of Ready only if nothing else is wrong.
func (c *cluster) awaitRestart(ctx context.Context, progress func(string)) error {
	penalties := []string{v1alpha1.ConditionValidatorJailed, v1alpha1.ConditionValidatorBanned}

	return c.pollNetwork(ctx, progress, func(n *v1alpha1.PosNetwork) (string, error) {
		ready := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionReady)
		if n.Status.ObservedGeneration == n.Generation && ready != nil && slices.Contains(penalties, ready.Reason) {
			progress(ready.Message)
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
	for failures := 0; ctx.Err() == nil; endpoint.Sleep(ctx, pollInterval) {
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
	return usage.Unknown(fmt.Errorf("the cluster continues, %s: %w", last, ctx.Err()))
}

// pendingReason returns why an object is not ready; empty: it is ready. The error means that waiting does
// not help.
func pendingReason(name string, generation, observed int64, conditions []metav1.Condition) (string, error) {
	ready := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady)
	switch {
	case observed != generation || ready == nil:
		return "the operator has not reported on the newest manifest yet", nil
	case ready.Status == metav1.ConditionTrue:
		return "", nil
	case meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled):
		return ready.Message, fmt.Errorf("%s is stalled: %s", name, ready.Message)
	}
	return ready.Message, nil
}

func networkPendingReason(n *v1alpha1.PosNetwork) (string, error) {
	return pendingReason("network "+n.Name, n.Generation, n.Status.ObservedGeneration, n.Status.Conditions)
}

func (c *cluster) awaitReady(ctx context.Context, progress func(string)) error {
	return c.pollNetwork(ctx, progress, networkPendingReason)
}
