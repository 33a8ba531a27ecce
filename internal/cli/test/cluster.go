package test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"sync"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/genesis"
)

// Cluster runs the tests of an experiment, each on a temporary network. It is safe for concurrent use.
type Cluster interface {
	// Check returns why the cluster would refuse a run. It changes nothing.
	Check(context.Context, ClusterCase) error
	// Run writes the status to r, and returns once nothing of the run is left. An error means that no further run can be trusted
	// to start or to clean up.
	Run(ctx context.Context, c ClusterCase, r *testreport.Run, p *testreport.Progress) error
}

// ClusterCase is one combination of an experiment. The objects have the names of the files, and must not be changed.
type ClusterCase struct {
	Test     *v1alpha1.PosTest
	Network  *v1alpha1.PosNetwork
	Snapshot *genesis.Snapshot // the one that the network names; nil: it is in none of the files
}

// maxParallel keeps the requests of one command moderate: each run starts kubectl once a second.
const maxParallel = 16

// clusterFlags are those of an experiment that only a cluster has.
type clusterFlags struct {
	cluster     Cluster  // nil on a laptop
	clusterArgs []string // select the cluster and the namespace
	loads       []string
	parallel    int
}

// ClusterFlags are the flags of kubectl posnet test.
type ClusterFlags struct{ testFlags }

// experimentOnlyFlags would change the user's own objects in a test without a temporary network.
var experimentOnlyFlags = []string{"spec", "step", "rate", "load", "csv", "parallel"}

// AddFlags adds the flags and arguments.
func (f *ClusterFlags) AddFlags(cmd *cobra.Command) {
	f.Flags.AddFlags(cmd)
	f.addSettingFlags(cmd.Flags())
	f.addExperimentFlags(cmd.Flags())

	cmd.Flags().Lookup("runs").Usage = "number of runs of each combination, each on a temporary network"
	cmd.Flags().Lookup("vary").Usage =
		"NAME=VALUE,VALUE: run with each value of image, load.rate, steps.STEP.FIELD or another field of the network's spec; can be repeated"
	cmd.Flags().StringArrayVar(&f.loads, "load", nil,
		"FIELD=VALUE: replace a field of spec.load in each test, such as image=node:old; can be repeated")
	cmd.Flags().IntVar(&f.parallel, "parallel", 1,
		fmt.Sprintf("number of runs at the same time, up to %d; networks on the same hosts slow each other", maxParallel))
}

// IsExperiment reports whether the flags ask for temporary networks. The error is that of a flag which needs them.
func (f *ClusterFlags) IsExperiment(cmd *cobra.Command) (bool, error) {
	f.hasRunsFlag = cmd.Flags().Changed("runs")
	f.hasRateFlag = cmd.Flags().Changed("rate")
	if f.isExperiment() {
		return true, nil
	}

	if i := slices.IndexFunc(experimentOnlyFlags, cmd.Flags().Changed); i >= 0 {
		return false, usage.Errorf("--%s requires --vary or --runs: add --runs 1 for one run on a temporary network", experimentOnlyFlags[i])
	}
	return false, nil
}

// RunExperiments runs each test with each combination. args are the flags that select the cluster.
func (f *ClusterFlags) RunExperiments(cmd *cobra.Command, cluster Cluster, args []string) (runs []*testreport.Run, err error) {
	f.errs, f.cluster, f.clusterArgs = cmd.ErrOrStderr(), cluster, args
	f.readFiles = sync.OnceValues(func() (*manifest.Objects, error) { return manifest.LoadObjects(f.Files) })

	if err := cmp.Or(f.checkClusterFlags(), f.checkExperimentFlags(), f.checkRate(), f.checkStepFlags()); err != nil {
		return nil, err
	}
	if f.edits, err = local.ParseSpecEdits(f.specs, f.errs); err != nil {
		return nil, err
	}
	return f.runExperiments(cmd)
}

func (f *testFlags) checkClusterFlags() error {
	switch {
	case len(f.Command) > 0:
		return usage.Errorf("--vary and --runs cannot be combined with a command after --, because a temporary network admits no client")
	case f.parallel < 1 || f.parallel > maxParallel:
		return usage.Errorf("--parallel is %d: it must be from 1 to %d", f.parallel, maxParallel)
	case slices.ContainsFunc(f.Files, document.IsURL):
		return usage.Errorf("--vary and --runs cannot be combined with a URL in -f: download the file")
	}
	return nil
}

// loadClusterCases returns the valid tests of the files, each with the spec of its temporary network. Unlike a laptop, it
// looks for no network outside the files.
func (f *testFlags) loadClusterCases(errs io.Writer) (cases []testCase, err error) {
	objects, err := f.readFiles()
	if err != nil {
		return nil, err
	}
	if len(objects.Tests) == 0 {
		return nil, errors.New("the files contain no PosTest")
	}
	objects = objects.Clone() // each combination of --vary edits its own
	Warn(errs, objects.Notices...)
	Warn(errs, describeUnapplied(objects)...)

	for _, t := range objects.Tests {
		n, err := networkOf(t, objects.Networks)
		if err != nil {
			return nil, fmt.Errorf("test %s: %w", t.Name, err)
		}

		c := testCase{test: t, network: n.DeepCopy()}
		makeTemporary(&c.network.Spec)
		if err := cmp.Or(f.applySpecs(c.network), f.editTest(t)); err != nil {
			return nil, err
		}
		if err := checkClusterTest(t, c.network); err != nil {
			return nil, fmt.Errorf("%s: test %s: %w", objects.Source(t), t.Name, err)
		}

		c.snapshot = objects.Snapshots[c.network.Spec.Ledger.Snapshot]
		cases = append(cases, c)
	}
	return cases, nil
}

// describeUnapplied names the objects of other kinds. A pod may need one, such as a pull secret.
func describeUnapplied(objects *manifest.Objects) (notices []string) {
	for _, fields := range objects.Unstructured {
		o := document.Object{Fields: fields}
		isSnapshot := o.String("kind") == v1alpha1.SnapshotKind || o.String("data", v1alpha1.SnapshotDataKey) != ""

		if kind := o.String("kind"); kind != v1alpha1.Kind && kind != v1alpha1.TestKind && !isSnapshot {
			notices = append(notices, fmt.Sprintf("an experiment does not apply %.64q %.253q", kind, o.String("metadata", "name")))
		}
	}

	return notices
}

// checkClusterTest returns the errors that can be found without a cluster.
func checkClusterTest(t *v1alpha1.PosTest, n *v1alpha1.PosNetwork) error {
	compiled, errs := nettest.New(t)
	if len(errs) > 0 {
		return errs.ToAggregate()
	}
	if err := cmp.Or(checkTemporary(&n.Spec), compiled.CheckNetwork(&n.Spec)); err != nil {
		return err
	}

	edits, invalidEdit := manifest.StepEdits(n, t)
	for _, e := range edits {
		if err := checkTemporary(&e.After.Spec); err != nil {
			return fmt.Errorf("step %q: apply: %w", e.Step, err)
		}
	}
	return invalidEdit
}

// checkInCluster asks the cluster about all combinations, so that no refusal comes after hours.
func (f *testFlags) checkInCluster(ctx context.Context, factors []experiment.Factor, tests [][]variant) error {
	for _, v := range slices.Concat(tests...) {
		err := f.cluster.Check(ctx, v.clusterCase())
		if err != nil && len(factors) > 0 {
			err = fmt.Errorf("--vary with %.300s: %w", experiment.Describe(factors, v.levels), err)
		}
		if err != nil {
			return fmt.Errorf("test %s: %w", v.test.Name, err)
		}
	}
	return nil
}

func (c testCase) clusterCase() ClusterCase {
	return ClusterCase{Test: c.test, Network: c.network, Snapshot: c.snapshot}
}

// runVariantPods is the variantRunner with a temporary network in a cluster.
func runVariantPods(ctx context.Context, v variant, _ int, p *testreport.Progress) (*testreport.Run, error) {
	r := v.flags.newRun(v.test.DeepCopy(), 0)
	err := v.flags.cluster.Run(ctx, v.clusterCase(), r, p)

	return r, err
}

// newClusterRun is newRun for a cluster. Its command repeats a single combination on a temporary network, too.
func (f *testFlags) newClusterRun(t *v1alpha1.PosTest) *testreport.Run {
	flags := slices.Concat(f.clusterArgs, f.settingArgs(), f.experimentArgs())
	for _, load := range f.loads {
		flags = append(flags, "--load", load)
	}

	switch {
	case !f.isExperiment():
		flags = append(flags, "--runs", "1")
	case f.parallel > 1:
		flags = append(flags, "--parallel", strconv.Itoa(f.parallel))
	}

	return &testreport.Run{Test: t, Driver: testreport.Cluster, Replay: "kubectl posnet test " + f.ReplayArgs(flags...)}
}
