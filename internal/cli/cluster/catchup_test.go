package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// replaySeconds exceeds the limits of all commands.
const replaySeconds = 700

// daveReplays lets dave execute one block per second of a long chain. He gets stuck after replaySeconds, and never votes.
func daveReplays(m *memoryCluster) {
	m.network.Spec.Disruption.AllowDestructiveTests = true

	for second := 2; second <= replaySeconds; second++ {
		m.events[second] = func() {
			m.validator("alice").Height = 1_000_000
			m.validator("dave").Height = int64(second)
			m.validator("dave").Voting = false
		}
	}
}

func TestNoLimitEndsDuringAReplay(t *testing.T) {
	suitetest.Long(t)

	checkCommands(t, map[string]commandCase{
		"replace": {
			args: "replace net dave --timeout 9500ms", prepare: daveReplays,
			code: usage.ExitUnknown, seconds: replaySeconds + 9, writes: deletions("1s", "dave"),
		},
		"wipe": {
			args: "fault wipe dave --yes", prepare: daveReplays,
			code: usage.ExitUnknown, seconds: replaySeconds + 600, writes: append([]string{"0s patch"}, deletions("1s", "dave")...),
		},
		"restart": {
			args: "restart --timeout 9500ms", prepare: func(m *memoryCluster) { daveReplays(m); m.network.Generation++ },
			code: usage.ExitUnknown, seconds: replaySeconds + 9, writes: []string{"0s patch"},
		},
	})
}

func TestWaitForAVerdictOutlastsAReplay(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memoryCluster) {
		test := testOf("net", "")
		m.tests = []v1alpha1.PosTest{test}
		for second := range 60 {
			m.events[second] = func() {
				m.tests[0].Status.Nodes = []v1alpha1.TestedNode{{Name: "alice", Height: 1000}, {Name: "dave", Height: int64(second)}}
			}
		}
		m.events[60] = func() { m.tests[0].Status.Verdict = v1alpha1.VerdictPassed }

		ctx, cancel := withVerdictTimeout(t.Context(), 10*time.Second)
		defer cancel()

		if err := m.connect().awaitVerdict(ctx, &test, func() error { return nil }); err != nil {
			t.Errorf("%v (%v)", err, context.Cause(ctx))
		}
	})
}
