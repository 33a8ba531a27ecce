package cluster

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/converge"
)

func newReplace(c *cluster) *cobra.Command {
	var acceptRisk bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "replace NETWORK VALIDATOR",
		Short: "Replace the lost or damaged volume of a validator",
		Long: `Delete the volume claim and the pod of a validator, and wait until it votes
again. The validator keeps its key, and gets the chain from the others. The
command refuses if the validator is banned or could not start again.

In two cases, the validator could sign a vote that conflicts with an earlier
one. The command then refuses, unless you pass --accept-risk:

  - Its host is unreachable, so the old process may still be running. Make sure
    that the host is shut down.
  - The chain cannot continue without it. Normally, the validator waits until
    the chain has passed all heights at which it may have voted before.`,
		Example: "  kubectl posnet replace quickstart dave",
		Args:    usage.Args("NETWORK VALIDATOR"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
			defer cancel()
			err := c.replace(ctx, args[1], acceptRisk, progress(cmd))
			if err == nil {
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s of %s runs with a new volume\n", args[1], c.network)
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&acceptRisk, "accept-risk", false, "confirm that an unreachable host is shut down, and that the validator may sign conflicting votes")
	cmd.Flags().DurationVar(&timeout, "timeout", 10*time.Minute, "time to wait for the new pod")
	return cmd
}

// terminationDelay is how long the deletion of a pod may be overdue before its Kubernetes node counts as
// unreachable. This detects a lost node even if the pod has never been ready.
const terminationDelay = 30 * time.Second

// replace deletes the volume claim and the pod of a validator, and waits until it votes again. The
// keys remain. Kubernetes removes the old pod when its process has ended, and the StatefulSet then
// creates the new one. With acceptRisk, the pod of an unreachable Kubernetes node is removed at once.
func (c *cluster) replace(ctx context.Context, validator string, acceptRisk bool, progress func(string)) error {
	networks, err := c.networks(ctx)
	if err != nil {
		return err
	}
	n := &networks[0]
	replacement, exists := converge.NewReplacement(n, validator)
	if !exists {
		var names []string
		for _, v := range n.Status.ValidatorStatuses {
			names = append(names, v.Name)
		}
		return usage.Errorf("network %s has no validator %.80q: must be one of %s", n.Name, validator, strings.Join(names, ", "))
	}
	if err := replacement.Check(); err != nil {
		return fmt.Errorf("not replaced: %w", err)
	}

	pods, err := c.pods(ctx)
	if err != nil {
		return err
	}
	old := pods[validator] // nil: there is none
	isLost := old != nil && isUnreachable(old, time.Now())
	if risks := replacementRisks(replacement, validator, old, isLost); len(risks) > 0 && !acceptRisk {
		return fmt.Errorf("not replaced: %s. --accept-risk replaces it nevertheless", strings.Join(risks, "; "))
	}

	// The claim is deleted first, so that the new pod cannot use it. Kubernetes removes it after the old pod.
	name := n.Name + "-" + validator + "-0"
	if _, err := c.output(ctx, "delete", "persistentvolumeclaims", "data-"+name, "--ignore-not-found", "--wait=false"); err != nil {
		return err
	}
	args := []string{"delete", "pods", name, "--ignore-not-found", "--wait=false"}
	if isLost {
		args = append(args, "--force", "--grace-period=0")
	}
	if _, err := c.output(ctx, args...); err != nil {
		return err
	}
	return poll(ctx, progress, func() (string, error) {
		pods, err := c.pods(ctx)
		if err != nil {
			return "", err
		}
		if state := replacementState(old, pods[validator]); state != "" {
			return state, nil
		}

		networks, err := c.networks(ctx)
		if err != nil || replacement.IsDone(&networks[0]) {
			return "", err
		}
		return "waiting until " + validator + " votes", nil
	})
}

func isUnreachable(p *corev1.Pod, now time.Time) bool {
	return conditions.IsNodeLost(p) || p.DeletionTimestamp != nil && now.Sub(p.DeletionTimestamp.Time) > terminationDelay
}

// replacementRisks returns the reasons why a validator could sign votes that conflict with earlier ones.
func replacementRisks(r converge.Replacement, validator string, pod *corev1.Pod, isLost bool) (risks []string) {
	if isLost {
		risks = append(risks, fmt.Sprintf("node %s does not respond, and %s may still run and vote there: shut the node down first", pod.Spec.NodeName, validator))
	}
	if risk := r.Risk(); risk != "" {
		risks = append(risks, risk)
	}
	return risks
}

// replacementState returns what the replacement waits for; empty: the new pod is ready.
func replacementState(old, pod *corev1.Pod) string {
	switch {
	case pod == nil:
		return "waiting for the new pod"
	case old != nil && pod.UID == old.UID:
		return fmt.Sprintf("waiting until the old process on node %s has ended", pod.Spec.NodeName)
	case pod.Spec.NodeName == "":
		return "waiting for the new volume"
	case !conditions.IsPodTrue(pod, corev1.PodReady):
		return "waiting until the new pod is ready"
	}
	return ""
}
