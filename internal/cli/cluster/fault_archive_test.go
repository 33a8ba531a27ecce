package cluster

import (
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
)

func TestWipeOfArchive(t *testing.T) {
	const args = "fault wipe dave --yes"
	wipe := append([]string{"0s patch"}, deletions("1s", "dave")...)

	// All nodes are archives, and dave has the whole chain until the wipe.
	oldestBlocks := func(ofOthers, afterWipe int64) func(*memoryCluster) {
		return func(m *memoryCluster) {
			m.network.Spec.Disruption.AllowDestructiveTests = true
			m.network.Status.Height = 100
			for name := range m.pods {
				m.validator(name).Height = 100
				m.validator(name).OldestBlock = ofOthers
				m.validator(name).ExecutedFrom = 1
				m.validator(name).Backfill = "NoSpace"
			}

			m.validator("dave").OldestBlock = 1
			m.events[2] = func() {
				for name := range m.pods {
					m.validator(name).OldestBlock = afterWipe
				}
			}
		}
	}

	checkCommands(t, map[string]commandCase{
		"it is restored": {args: args, prepare: oldestBlocks(1, 1), seconds: 2, text: "restored by the others", writes: wipe},
		"the others began later": {
			args: "fault wipe dave", prepare: oldestBlocks(50, 50), code: usage.ExitFailed, text: "blocks 1 to 49", writes: wipe[:1],
		},
		"the user accepts that": {args: args, prepare: oldestBlocks(50, 50), seconds: 2, text: "loses blocks 1 to 49", writes: wipe},
		"no node has the beginning afterwards": {
			args: args, prepare: oldestBlocks(1, 90), code: usage.ExitFailed, seconds: 2, text: "not got blocks 1 to 89 back", writes: wipe,
		},
	})
}
