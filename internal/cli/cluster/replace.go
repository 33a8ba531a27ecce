package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/replace"
)

const replaceHelp = `Delete the volume claim and the pod of a validator, and wait until it votes and
has its blocks again. The validator keeps its key, and gets the chain from the
others. The command refuses if the validator is banned or could not start again.
It first waits for a heartbeat of the operator, and one of the validator's host.

If only this validator has some blocks, the command waits until a peer has
fetched them. It refuses if no peer gets them, if none makes progress for a
minute, or if only this validator has their events. To give them up, pass
--accept-risk.

In two cases, the validator could sign a vote that conflicts with an earlier
one. The command then refuses, unless you pass --accept-risk:

  - Its host is unreachable, so the old process may still be running, even if
    its pod is gone. Make sure that the host is shut down.
  - The chain cannot continue without it. Normally, the validator waits until
    the chain has passed all heights at which it may have voted before.

With --host instead of VALIDATOR, the command replaces all nodes of a lost or
cordoned host. Those that are down come first, together. The others follow one
at a time. It never deletes the last copy of the chain.`

// replacer gives nodes new volumes. Their keys remain.
type replacer struct {
	cluster  *cluster
	request  replace.Request // without the names
	progress func(string)
	onDone   func(name string)
	isWipe   bool // the fault waits for the older blocks by itself, because it knows which peers the node reaches
}

func newReplace(c *cluster) *cobra.Command {
	r := &replacer{cluster: c, request: replace.Request{RiskHint: "--accept-risk replaces it nevertheless"}}
	var timeout time.Duration

	cmd := &cobra.Command{
		Use:   "replace NETWORK [VALIDATOR]",
		Short: "Replace the volume of a validator, or all volumes on a host",
		Long:  replaceHelp,
		Example: `  kubectl posnet replace quickstart dave

  # after worker2 was lost and is shut down
  kubectl posnet replace quickstart --host worker2 --accept-risk`,
		Args: r.checkArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, cancel := withCatchUpTimeout(cmd.Context(), timeout, context.DeadlineExceeded)
			defer cancel()

			var printErr error
			r.progress = progress(cmd)
			r.onDone = func(name string) {
				_, printErr = fmt.Fprintf(output.Escaping(cmd.OutOrStdout()), "%s of %s runs with a new volume\n", name, c.network)
			}

			if err := r.replace(ctx, args[1:]); err != nil {
				return err
			}
			return printErr
		},
	}

	flags := cmd.Flags()
	flags.BoolVar(&r.request.AcceptRisk, "accept-risk", false,
		"confirm that an unreachable host is shut down, that the validator may sign conflicting votes, and that blocks and events may be lost")
	flags.StringVar(&r.request.Host, "host", "", "replace all validators and full nodes of this host (a Node of Kubernetes)")
	flags.DurationVar(&timeout, "timeout", 10*time.Minute, "time to wait for the new pods; it begins again while a node catches up")
	usage.CompleteFlag(cmd, "host", usage.Complete(c.names("get", "nodes")))
	return cmd
}

func (r *replacer) checkArgs(cmd *cobra.Command, args []string) error {
	switch {
	case !cmd.Flags().Changed("host"):
		return usage.Args("NETWORK VALIDATOR")(cmd, args)
	case !isHostName(r.request.Host):
		return usage.Errorf("--host %.80q is invalid: must be the name of a host", r.request.Host)
	case len(args) > 1:
		return usage.Errorf("--host excludes VALIDATOR: received %.80q", args[1])
	}
	return usage.Args("NETWORK")(cmd, args)
}

// replace replaces the named nodes, or else the nodes of the host. Before each step, it judges all remaining steps.
func (r *replacer) replace(ctx context.Context, names []string) error {
	if err := r.cluster.selectNetwork(ctx); err != nil {
		return err
	}

	request := r.request
	request.Names = names
	request.KubectlFlags = r.cluster.flags()

	var skipped []error
	for {
		plan, err := r.awaitPlan(ctx, request)
		if err != nil {
			return err
		}
		if plan.IsEmpty() {
			r.progress(fmt.Sprintf("network %s has no node on host %s", r.cluster.network, request.Host))
			return nil
		}

		if err := plan.CheckCopies(); err != nil {
			r.progress("Warning: " + err.Error())
		}
		for _, gap := range plan.LostBlocks() {
			r.progress("Warning: " + gap.DescribeLoss())
		}
		if err := r.runStep(ctx, plan); err != nil {
			return err
		}

		skipped = append(skipped, plan.Skipped()...)
		if request.Names = plan.Remaining(); len(request.Names) == 0 {
			return errors.Join(skipped...)
		}
	}
}
