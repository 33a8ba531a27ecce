package nettest_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// replayingUntil lets dave get one block of the chain each second from now on, until he gets stuck.
func replayingUntil(p *pollFixture, stuck time.Time) hook {
	begin := p.now

	return func(_ *network, o *nettest.Observation) {
		dave := &o.Network.Status.ValidatorStatuses[3]
		dave.Height = int64(min(o.Time.Sub(begin), stuck.Sub(begin)).Seconds())
		dave.Online = true
		dave.Starting = o.Time.Before(stuck)
		o.Nodes["dave"] = nettest.Node{}
	}
}

func TestNoLimitEndsDuringAReplay(t *testing.T) {
	for name, tt := range map[string]struct {
		steps   string
		prepare func(*pollFixture)
		verdict v1alpha1.Verdict
	}{
		"a wipe": {"{name: a, wipe: [dave], for: 5s}", func(p *pollFixture) {
			p.begin("a")
			p.change = pollWithout("dave")
			p.poll(time.Second)
		}, v1alpha1.VerdictFailed},
		"the final check": {"{name: a, for: 1s}", func(p *pollFixture) { p.begin("a") }, v1alpha1.VerdictFailed},
		"the start":       {"{name: a, for: 1s}", func(p *pollFixture) { p.Status.ObservedGeneration = 0 }, v1alpha1.VerdictError},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: ["+tt.steps+"]")
			p.Status.Height = 100_000
			tt.prepare(p)

			stuck := p.now.Add(20 * time.Minute)
			p.change = replayingUntil(p, stuck)
			p.pollUntil(stuck)
			if p.result.Verdict != "" {
				t.Fatalf("the test has ended during the replay: %q", p.summary())
			}

			for p.result.Verdict == "" && p.now.Before(stuck.Add(6*time.Minute)) {
				p.poll(10 * time.Second)
			}
			if p.result.Verdict != tt.verdict {
				t.Errorf("the node is stuck: %q", p.summary())
			}
		})
	}
}
