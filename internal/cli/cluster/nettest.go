package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/test"
	"github.com/posnet/posnet/internal/cli/testcommand"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/document"
)

const (
	// testOverhead and stepOverhead are what the default of --timeout adds to the duration of the steps. They
	// exceed the operator's limits for starting, applying faults and recovering, so that its verdict comes first.
	testOverhead = 20 * time.Minute
	stepOverhead = 5 * time.Minute
	// operatorTimeout limits the time until a test has a status. It leaves time for a leader election.
	operatorTimeout = 2 * time.Minute
)

// clusterTest is kubectl posnet test.
type clusterTest struct {
	test.ClusterFlags
	cluster *cluster
	timeout time.Duration // 0: it follows from the steps

	replayFlags []string // select the cluster in the command that repeats the tests
}

func newClusterTest(c *cluster) *cobra.Command {
	f := &clusterTest{cluster: c}
	cmd := &cobra.Command{
		Use:   "test -f FILE... [-- COMMAND [ARG...]]",
		Short: "Run network tests in the cluster, and wait for the verdict",
		Long: `Apply the files, which must contain at least one PosTest, and wait until all
tests have finished. Tests of the same network run one after another. A test
runs only once. To repeat it, change its name or delete it first.

` + testcommand.Help + `

COMMAND runs on this host, and reaches the nodes through forwarded ports. With
--repeat, the test is deleted and created again for each run.

With --vary or --runs, the command runs an experiment, and applies no object of
the files. Each run gets a temporary network with the spec from the files, which
admits no client and is deleted afterwards. A table compares the results.
See "posnet manual cluster-experiments".

The exit code is 0 if all tests passed, 1 if one failed, and 3 if one could not
run.

If a test has passed before this command, the verdict is Error, because nothing
was tested now. The verdict is also Error if the operator writes no status for
the test within two minutes.`,
		Example: `  posnet init no-quorum
  kubectl posnet test -f no-quorum.yaml --report report.html

  # run your own tests under faults
  posnet init application
  kubectl posnet test -f application.yaml --repeat -- pytest

  # find out whether a new image is slower
  kubectl posnet test -f study.yaml --vary image=node:old,node:new --runs 6 --baseline`,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.Run(cmd, f.runTests) },

		ValidArgsFunction: usage.CompleteCommand,
	}

	f.AddFlags(cmd)
	test.RejectPortFlags(cmd)
	cmd.Flags().DurationVar(&f.timeout, "timeout", 0,
		"time to wait for all verdicts; outside an experiment, it begins again while a node catches up "+
			"(default the steps' durations, plus 5m per step, 20m per test and --command-timeout)")
	return cmd
}

func (f *clusterTest) runTests(cmd *cobra.Command) ([]*testreport.Run, error) {
	ctx := cmd.Context()
	if cmd.Flags().Changed("timeout") {
		if err := usage.CheckTimeout(f.timeout); err != nil {
			return nil, err
		}

		var cancel context.CancelFunc
		ctx, cancel = withVerdictTimeout(ctx, f.timeout)
		defer cancel()
	}
	if err := f.Check(cmd); err != nil {
		return nil, err
	}

	if isExperiment, err := f.IsExperiment(cmd); err != nil {
		return nil, err
	} else if isExperiment {
		return f.runExperiments(ctx, cmd)
	}
	if err := f.Command.Find(); err != nil {
		return nil, err
	}

	if (f.Command.HasReadyLine() || f.Command.Repeat) && slices.ContainsFunc(f.Files, document.IsURL) {
		return nil, usage.Errorf("--ready-line and --repeat cannot be combined with a URL in -f: download the file")
	}

	// A test must not begin while the command of the previous one runs.
	batches, err := readBatches(f.Files, f.Command.IsGiven(), cmd.ErrOrStderr())
	if err != nil {
		return nil, err
	}
	f.replayFlags = f.cluster.flagsToRepeat(batches)

	runs, postponed, err := f.applyBatches(ctx, batches)
	if err != nil {
		return runs, err
	}

	if err := f.checkRepeat(ctx, runs); err != nil {
		return runs, err
	}

	limit := cmp.Or(f.timeout, defaultTimeout(runs)) // for each, because it can be queued behind all others
	for _, r := range runs {
		if err := f.follow(ctx, cmd, r, postponed[r], limit); err != nil {
			return runs, fmt.Errorf("test %s: %w", r.Test.Name, err)
		}
	}
	return runs, nil
}

// runExperiments gives each run a temporary network. ctx also ends with --timeout.
func (f *clusterTest) runExperiments(ctx context.Context, cmd *cobra.Command) ([]*testreport.Run, error) {
	// Ctrl-C also ends a reader such as tee. The next line of output must not end this process before it has deleted its runs.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	untimed := cmd.Context()
	cmd.SetContext(ctx)
	defer cmd.SetContext(untimed)

	runs, err := f.RunExperiments(cmd, &experimentDriver{cluster: f.cluster, timeout: f.timeout})
	if hasTimedOut := ctx.Err() != nil && untimed.Err() == nil; err != nil && hasTimedOut {
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}
	return runs, err
}

// checkRepeat rejects --repeat before any test is created, if one of them cannot run twice.
func (f *clusterTest) checkRepeat(ctx context.Context, runs []*testreport.Run) error {
	if !f.Command.Repeat {
		return nil
	}

	for _, r := range runs {
		networks, err := f.clusterOf(r.Test).networks(ctx)
		if err != nil {
			return err
		}
		if err := f.Command.CheckRepeat(r.Test, &networks[0].Spec); err != nil {
			return err
		}
	}
	return nil
}

// applyBatches returns at least one run, and the batches of those that must wait for their turn.
func (f *clusterTest) applyBatches(
	ctx context.Context, batches []batch,
) (runs []*testreport.Run, postponed map[*testreport.Run]*batch, err error) {
	postponed = map[*testreport.Run]*batch{}
	for _, b := range batches {
		if b.test != nil {
			r := f.newRun(b.test)
			postponed[r] = &batch{flags: b.flags, objects: b.objects}
			runs = append(runs, r)
			continue
		}

		tests, err := f.cluster.apply(ctx, b)
		if err != nil {
			return runs, nil, cmp.Or(context.Cause(ctx), err)
		}
		for _, t := range tests {
			runs = append(runs, f.newRun(t))
		}
	}

	if len(runs) == 0 {
		return nil, nil, errNoTest
	}
	return runs, postponed, nil
}

// clusterOf returns the network of a test.
func (f *clusterTest) clusterOf(t *v1alpha1.PosTest) *cluster {
	c := *f.cluster
	c.namespace = cmp.Or(t.Namespace, c.namespace)
	c.network = t.Spec.Network
	return &c
}

// newRun returns the run of a test as kubectl apply has left it.
func (f *clusterTest) newRun(t *v1alpha1.PosTest) *testreport.Run {
	kubectl := f.clusterOf(t).advisedCommand
	replay := "kubectl posnet test " + test.ReplayArgs(f.Files, f.Command, f.replayFlags)
	r := &testreport.Run{
		Test: t, Driver: testreport.Cluster,
		Replay: kubectl("delete", "postest", t.Name, "--ignore-not-found") + " && " + replay,
		Logs:   kubectl("posnet", "logs", t.Spec.Network),
	}

	if t.Status.Verdict != "" {
		r.Note = "test " + t.Name + " has the verdict of an earlier run: delete it to run it again"
	} else if len(t.Status.Steps) > 0 {
		r.Note = "test " + t.Name + " was started by an earlier run: delete it to start it again"
	}
	return r
}

func defaultTimeout(runs []*testreport.Run) time.Duration {
	var limit time.Duration
	for _, r := range runs {
		limit += testOverhead
		for _, s := range r.Test.Spec.Steps {
			limit += s.For.Duration + stepOverhead
		}
	}
	return limit
}

func withVerdictTimeout(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return withCatchUpTimeout(ctx, limit, fmt.Errorf("no verdict within %v (--timeout)", limit))
}

// awaitVerdict updates a test until it has finished.
func (c *cluster) awaitVerdict(ctx context.Context, t *v1alpha1.PosTest, onUpdate func() error) error {
	start := time.Now()
	err := poll(ctx, func(string) {}, func() (string, error) {
		var current v1alpha1.PosTest
		if err := c.get(ctx, &current, testResource, t.Name); err != nil {
			return "", err
		}

		observeHeights(ctx, heightsInTest(&current))

		isFinished, err := checkTest(t, &current, time.Since(start))
		if !errors.Is(err, errTestReplaced) {
			*t = current
		}
		if isFinished || err != nil {
			return "", err
		}
		return "the test runs", onUpdate()
	})

	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w: the test continues in the cluster unless you delete it", context.Cause(ctx))
	}
	return err
}
