package test

import (
	"context"
	"fmt"
	"io"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// laptop is what the simulator and processes have in common.
type laptop struct {
	files []string // for the command that repeats a run
	dirs  *testDirs
	errs  io.Writer

	isRandom bool
	seed     uint64 // the first one
}

func (laptop) check(c testCase) error {
	if name := c.network.Spec.Ledger.Snapshot; name != "" && c.snapshot() == nil {
		return fmt.Errorf("network %s: spec.ledger.snapshot is %s, but no file contains this snapshot: add its file with -f",
			c.network.Name, name)
	}
	if err := plan.CheckTest(c.test, c.network); err != nil {
		return err
	}
	return checkPrograms(c)
}

func (laptop) prepare(context.Context, []experiment.Factor, [][]variant) error { return nil }

// inputs removes from a topology what both drivers ignore, and adds the fields that they read from the spec.
func (laptop) inputs(t *topology.Topology, spec *v1alpha1.PosNetworkSpec, hasEdits bool) []any {
	if hasEdits {
		return []any{t, spec.Ledger.Snapshot, spec.Disruption, spec.Paused, spec.Hibernate}
	}

	for i := range t.Nodes {
		t.Nodes[i].Overrides = nil // only a leaving node reads them again
	}
	return []any{t, spec.Ledger.Snapshot}
}

// seedArgs returns the flags of a run that depends on a seed.
func (l laptop) seedArgs(seed string) []string {
	if l.isRandom {
		return []string{"--random", "--seed", seed}
	}
	return []string{"--seed", seed}
}
