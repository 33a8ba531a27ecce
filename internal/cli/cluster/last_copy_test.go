package cluster

import (
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
)

// backfilling returns a chain of 5000 blocks on which only dave has those from 4001 to 4200. Each event sets the oldest
// block of a node at a second.
func backfilling(state string, events ...oldestBlockAt) func(*memoryCluster) {
	return func(m *memoryCluster) {
		m.network.Spec.Disruption.AllowDestructiveTests = true
		m.network.Spec.Storage.KeepBlocks = new(int64(1000))
		m.network.Status.Height = 5000
		for name := range m.pods {
			v := m.validator(name)
			v.Height, v.OldestBlock, v.ExecutedFrom, v.Backfill = 5000, 4201, 4201, state
		}
		m.validator("dave").OldestBlock = 4001

		for _, e := range events {
			m.events[e.second] = func() { m.validator(e.node).OldestBlock = e.block }
		}
	}
}

type oldestBlockAt struct {
	second int
	node   string
	block  int64
}

func TestCommandsKeepTheLastCopy(t *testing.T) {
	const replace, wipe, blocks = "replace net dave", "fault wipe dave", "blocks 4001 to 4200"
	patch := []string{"0s patch"}
	stalled := backfilling("Active")
	fetching := func(deleted int) func(*memoryCluster) {
		return backfilling("Active",
			oldestBlockAt{20, "alice", 4001}, oldestBlockAt{deleted + 1, "dave", 5001}, oldestBlockAt{40, "dave", 4001})
	}

	checkCommands(t, map[string]commandCase{
		"replace waits before and after": {args: replace, prepare: fetching(20), seconds: 40, text: blocks, writes: deletions("20s", "dave")},
		"wipe does, too": {
			args: wipe + " --yes", prepare: fetching(21), seconds: 40, text: "restored", writes: append(patch, deletions("21s", "dave")...),
		},
		"replace stops": {args: replace, prepare: stalled, code: usage.ExitFailed, seconds: 61, text: "--accept-risk"},
		"wipe stops":    {args: wipe, prepare: stalled, code: usage.ExitFailed, seconds: 60, text: "--yes", writes: patch},
		"full volumes":  {args: replace, prepare: backfilling("NoSpace"), code: usage.ExitFailed, seconds: 1, text: blocks},
		"the user accepts that": {
			args: replace + " --accept-risk", prepare: backfilling("NoSpace"), seconds: 2,
			text: "loses " + blocks, writes: deletions("1s", "dave"),
		},
	})
}

func TestCommandsKeepTheLastEvents(t *testing.T) {
	const warning = "Warning: the network loses the events of blocks 4001 to 4200"
	backfilled := func(m *memoryCluster) {
		backfilling("Idle")(m)
		for name := range m.pods {
			v := m.validator(name)
			v.OldestBlock, v.ExecutedFrom = 4001, 4201
		}
		m.validator("dave").ExecutedFrom = 4001
	}

	checkCommands(t, map[string]commandCase{
		"replace refuses": {args: "replace net dave", prepare: backfilled, code: usage.ExitFailed, seconds: 1, text: "--accept-risk"},
		"wipe refuses":    {args: "fault wipe dave", prepare: backfilled, code: usage.ExitFailed, text: "--yes", writes: []string{"0s patch"}},

		"replace": {args: "replace net dave --accept-risk", prepare: backfilled, seconds: 2, text: warning, writes: deletions("1s", "dave")},
		"wipe": {
			args: "fault wipe dave --yes", prepare: backfilled, seconds: 2, text: warning,
			writes: append([]string{"0s patch"}, deletions("1s", "dave")...),
		},
	})
}
