package test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/genesis"
)

// Cluster makes the requests of an experiment. Package cluster implements it with kubectl. It is safe for concurrent use.
type Cluster interface {
	// ReplayFlags returns the flags that select the same cluster again, for files whose objects have these namespaces.
	ReplayFlags(namespaces []string) []string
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

// clusterDriver runs each test on a temporary network in a cluster.
type clusterDriver struct {
	cluster Cluster
	args    []string // select the cluster and the namespace
	files   []string

	runs, parallel int
}

func (d clusterDriver) traits() traits {
	return traits{
		rounds: d.runs, parallel: d.parallel, hasRealNodes: true,
		place: "in a cluster", networkFormat: "temporary copies of network %s",
	}
}

func (clusterDriver) check(c testCase) error {
	compiled, errs := nettest.New(c.test)
	if len(errs) > 0 {
		return errs.ToAggregate()
	}
	if err := cmp.Or(checkTemporary(&c.network.Spec), compiled.CheckNetwork(&c.network.Spec)); err != nil {
		return err
	}

	edits, invalidEdit := manifest.StepEdits(c.network, c.test)
	for _, e := range edits {
		if err := checkTemporary(&e.After.Spec); err != nil {
			return fmt.Errorf("step %q: apply: %w", e.Step, err)
		}
	}
	return invalidEdit
}

// prepare asks the cluster about all combinations, so that no refusal comes after hours.
func (d clusterDriver) prepare(ctx context.Context, factors []experiment.Factor, tests [][]variant) error {
	for _, variants := range tests {
		if err := pinGenerator(variants); err != nil {
			return err
		}
	}

	for _, v := range slices.Concat(tests...) {
		err := d.cluster.Check(ctx, clusterCaseOf(v.testCase))
		if err != nil && len(factors) > 0 {
			err = fmt.Errorf("--vary with %.300s: %w", experiment.Describe(factors, v.levels), err)
		}
		if err != nil {
			return fmt.Errorf("test %s: %w", v.test.Name, err)
		}
	}
	return nil
}

// inputs takes each field of pods, volumes and rollouts to have an effect, except for an image that all nodes override.
func (clusterDriver) inputs(t *topology.Topology, spec *v1alpha1.PosNetworkSpec, _ bool) []any {
	var images []string
	for _, node := range t.Nodes {
		images = append(images, cmp.Or(ptr.Deref(node.Overrides, v1alpha1.Validator{}).Image, spec.Image))
	}

	return []any{t, images, spec.Ledger.Snapshot, spec.Console.Enabled, spec.Template, spec.Storage, spec.Disruption, spec.InheritedMetadata}
}

func (d clusterDriver) newRun(c testCase, _ int, experimentArgs []string) *testreport.Run {
	flags := slices.Concat(d.args, c.settings.args(), experimentArgs)
	switch {
	case len(experimentArgs) == 0: // a single combination is repeated on a temporary network, too
		flags = append(flags, "--runs", "1")
	case d.parallel > 1:
		flags = append(flags, "--parallel", strconv.Itoa(d.parallel))
	}

	replay := "kubectl posnet test " + ReplayArgs(d.files, c.command, flags)
	return &testreport.Run{Test: c.test.DeepCopy(), Driver: testreport.Cluster, Replay: replay}
}

func (d clusterDriver) run(ctx context.Context, c testCase, _ int, r *testreport.Run, p *testreport.Progress) error {
	return d.cluster.Run(ctx, clusterCaseOf(c), r, p)
}

func clusterCaseOf(c testCase) ClusterCase {
	return ClusterCase{Test: c.test, Network: c.network, Snapshot: c.snapshot()}
}
