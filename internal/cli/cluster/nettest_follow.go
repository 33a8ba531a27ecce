package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/test"
	"github.com/posnet/posnet/internal/cli/testcommand"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/nettest"
)

// follower takes one test through its rounds, and runs the user's command meanwhile.
type follower struct {
	flags   *clusterTest
	run     *testreport.Run
	batch   *batch        // creates the test; nil: it exists
	limit   time.Duration // for each verdict
	command *testcommand.Check
	tunnels *tunnels // nil: the command has not started
	errs    io.Writer
}

// follow shows a test until it has a verdict. It creates the test from a batch, unless that is nil.
func (f *clusterTest) follow(
	ctx context.Context, cmd *cobra.Command, r *testreport.Run, b *batch, limit time.Duration,
) error {
	p := testreport.NewProgress(cmd.OutOrStdout(), f.Output != "")
	p.Print("test %s: network %s", r.Test.Name, r.Test.Spec.Network)

	w := &follower{
		flags: f, run: r, batch: b, limit: limit, command: f.Command.NewCheck(r, p),
		errs: cmd.ErrOrStderr(),
	}

	err := w.runRounds(ctx, p)
	if err != nil {
		r.Abort(err.Error())
	}

	w.command.Collect(ctx)
	w.command.Finish()
	p.Finish(r)
	if w.tunnels != nil {
		w.tunnels.close()
	}
	return err
}

func (w *follower) cluster() *cluster { return w.flags.clusterOf(w.run.Test) }

func (w *follower) runRounds(ctx context.Context, p *testreport.Progress) error {
	if w.flags.Command.HasReadyLine() {
		if err := w.startEarly(ctx, p); err != nil || w.run.Test.Status.Verdict != "" {
			return err
		}
	}

	for {
		if err := w.runRound(ctx); err != nil || !w.command.NextRound() {
			return err
		}

		// A PosTest runs once. kubectl waits until it is gone.
		deleting, cancel := context.WithTimeout(ctx, applyTimeout)
		_, err := w.cluster().output(deleting, "delete", testResource, w.run.Test.Name)
		cancel()
		if err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
	}
}

// startEarly starts the command on the ready network, and waits for its --ready-line.
func (w *follower) startEarly(ctx context.Context, p *testreport.Progress) error {
	waiting, cancel := withVerdictTimeout(ctx, w.limit)
	defer cancel()

	c := w.cluster()
	if err := c.awaitReady(waiting, func(state string) { p.Update("  waiting: %s", state) }); err != nil {
		return fmt.Errorf("network %s is not ready: %w", c.network, err)
	}
	networks, err := c.networks(waiting)
	if err != nil {
		return err
	}

	var nodes []v1alpha1.TestedNode
	for _, v := range networks[0].Status.ValidatorStatuses {
		nodes = append(nodes, v1alpha1.TestedNode{Name: v.Name, Stake: v.EffectiveStake})
	}
	if err := w.startCommand(ctx, nodes); err != nil {
		return err
	}

	w.command.AwaitReady()
	return nil
}

func (w *follower) startCommand(ctx context.Context, nodes []v1alpha1.TestedNode) error {
	w.tunnels = newTunnels(w.cluster(), w.errs, w.command.OnConnect)
	local, err := w.tunnels.open(nodes)
	if err == nil {
		w.command.Start(ctx, local)
	}
	return err
}

func (w *follower) runRound(ctx context.Context) error {
	r := w.run
	if w.batch != nil {
		applied, _, err := w.flags.applyBatches(ctx, []batch{*w.batch})
		if err != nil {
			return err
		}
		*r = *applied[0]
	}

	hadVerdict := r.Test.Status.Verdict != ""
	isEarlier := r.Note != "" // the command would miss the faults of an earlier run
	if isEarlier {
		test.Warn(output.Escaping(w.errs), r.Note)
		w.command.Reject(errors.New(r.Note))
	}

	waiting, cancel := withVerdictTimeout(ctx, w.limit+w.command.Timeout())
	defer cancel()

	lease := &commandLease{cluster: w.cluster(), test: r.Test.Name, errs: w.errs}
	err := w.cluster().awaitVerdict(waiting, r.Test, func() error {
		w.command.Observe()
		if isEarlier {
			return nil
		}

		lease.renew(waiting, w.command.State())
		if !w.command.IsDue() {
			return nil
		}
		return w.startCommand(ctx, r.Test.Status.Nodes)
	})

	// The network can have changed since an earlier verdict, so it passes nothing. A command has a check of its own for that.
	if hadVerdict && !w.flags.Command.IsGiven() {
		nettest.AddCheck(&r.Test.Status, time.Now(), v1alpha1.TestCheck{Name: "run", Result: v1alpha1.CheckUnknown, Evidence: r.Note})
	}

	delete(r.Test.Annotations, v1alpha1.AnnotationCommand) // the output can be applied again
	w.command.Observe()
	return err
}
