package supervisor

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/node/store"
)

// checkChain returns an error if the start of a node could begin a second chain. It precedes each start, and may be called
// concurrently with a change. It reads heights only after a loss of data.
func (s *Supervisor) checkChain() error {
	processes := s.State().Processes

	var found []lifecycle.Storage
	for _, p := range processes {
		found = append(found, s.findStorage(p.Name))
	}
	if !slices.Contains(found, lifecycle.DataLost) {
		return nil
	}

	for i, p := range processes {
		if found[i] == lifecycle.UnknownBlocks && !slices.Contains(found, lifecycle.HasBlocks) {
			found[i] = s.findBlocks(p)
		}
	}

	hadBlocks := s.Dir.HadBlocks()
	switch {
	case lifecycle.IsChainLost(found, hadBlocks):
		return s.lostChainError()
	case slices.Contains(found, lifecycle.HasBlocks) && !hadBlocks:
		return s.Dir.SetHadBlocks()
	}
	return nil
}

func (s *Supervisor) findStorage(name string) lifecycle.Storage {
	switch {
	case !s.Dir.LacksData(name):
		return lifecycle.UnknownBlocks
	case s.Dir.HasStarted(name):
		return lifecycle.DataLost
	}
	return lifecycle.NeverStarted
}

func (s *Supervisor) findBlocks(p ProcessState) lifecycle.Storage {
	switch height, err := s.readHeight(p); {
	case err != nil:
		return lifecycle.UnknownBlocks
	case height == 0:
		return lifecycle.NoBlocks
	}
	return lifecycle.HasBlocks
}

// readHeight opens only the store of a stopped validator, because its lock would make a start fail.
func (s *Supervisor) readHeight(p ProcessState) (uint64, error) {
	if p.IsSupervised {
		status, err := admin.LastStatus(context.Background(), p.Address)
		return status.Height, err
	}

	data, err := store.OpenReadOnly(s.Dir.DataPath(p.Name), nil)
	if err != nil {
		return 0, err
	}
	defer data.Close()

	return data.Head(), nil
}

// lostChainError names the checkpoints first, because a reset deletes them, and they may be the last copy.
func (s *Supervisor) lostChainError() error {
	lines := s.Journal.CommandLines
	remedy := "restore the data directories in " + s.Dir.Path()

	switch names := checkpoint.Names(s.Dir.Path()); {
	case len(names) == 1:
		remedy = "go back to the checkpoint with " + lines.Command("revert", names[0])
	case len(names) > 1:
		revert := lines.Command("revert", "NAME")
		list := lines.Command("checkpoint", "list")
		remedy = fmt.Sprintf("go back to a checkpoint with %s (%s lists them)", revert, list)
	}

	return fmt.Errorf("%w: %s, or start a new chain with %s", lifecycle.ErrChainLost, remedy, lines.InDir("reset", s.Name))
}
