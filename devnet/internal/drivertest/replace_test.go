//go:build unix

package drivertest

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/devnet/internal/ports"
	"github.com/posnet/posnet/devnet/internal/supervisor"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/protocol/faultfile"
	"github.com/posnet/posnet/test/await"
)

func TestNewNodesHaveNoFaultOfTheOldChain(t *testing.T) {
	n := startNetwork(t)
	n.must(n.Close())

	o := n.options
	s, err := supervisor.Start(supervisor.Options{Manifest: o.Manifest, Dir: o.Dir, Ports: ports.Config(o.Ports), Programs: o.Programs})
	n.must(err)
	defer s.Close()

	draft, err := checkpoint.NewStore(s.Dir, s.Journal.CommandLines).Begin("saved")
	n.must(err)
	copied, _, err := s.CopyTo(draft)
	n.must(err)
	_, err = draft.Commit(checkpoint.Nodes{Network: copied.ID})
	n.must(err)

	revert := func() error {
		_, err := s.Revert("saved")
		return err
	}
	for i, replace := range []func() error{revert, func() error { return s.Reset(supervisor.NewChain{}) }} {
		n.must(s.SetFaultFile(faultfile.File{Faults: []faultfile.Fault{{Stop: []string{"a"}}}}))
		awaitProcesses(t, s)
		if !n.has("b", faultfile.Name) {
			t.Fatal("the fault is not stored")
		}

		n.must(replace())
		awaitProcesses(t, s)
		if n.has("b", faultfile.Name) {
			t.Errorf("the fault has outlasted replacement %d", i)
		}
	}
}

func awaitProcesses(t *testing.T, s *supervisor.Supervisor) {
	await.NoError(t, "the start of b", func() error {
		if s.State().Nodes[1].PID == 0 {
			return errors.New("it has no process")
		}
		return nil
	})
}
