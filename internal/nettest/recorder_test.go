package nettest_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// recorderSample returns that of the last observation.
func recorderSample(p *pollFixture) v1alpha1.TestSample {
	return p.result.Timeline[len(p.result.Timeline)-1]
}

// The blocks of an observation are in the report even if it ends the test.
func TestRecorderCountsTheBlocksOfAStep(t *testing.T) {
	for _, violation := range []string{"", "a fork"} {
		p := newPollFixture(t, "steps: [{name: a}]")
		p.request("a")
		p.addBlock(0, nettest.Block{Winner: "carol", Round: 5, Missed: []string{"dave"}})
		p.begin("a")

		p.addBlock(time.Second, nettest.Block{Winner: "alice"})
		p.addBlock(4*time.Second, nettest.Block{Winner: "bob", Round: 2, Missed: []string{"carol", "stranger"}})
		p.addBlock(5*time.Second, nettest.Block{Round: 1})
		p.change = func(_ *network, o *nettest.Observation) { o.Violation = violation }
		p.poll(6 * time.Second)

		s := p.step()
		won := map[string]int64{"alice": 1, "bob": 1, "carol": 0, "dave": 0}
		if !maps.Equal(s.Won, won) || !maps.Equal(s.Missed, map[string]int64{"carol": 1}) || s.MaxRound != 2 {
			t.Errorf("the step has the winners %v, the missed turns %v and round %d", s.Won, s.Missed, s.MaxRound)
		}
		if s.Duration.Duration != 6*time.Second || s.MaxBlockTime.Duration != 3*time.Second {
			t.Errorf("the step has taken %v, with a pause of %v", s.Duration, s.MaxBlockTime)
		}

		sample := recorderSample(p)
		if sample.Height != 4 || sample.FailedRounds != 3 || len(sample.Won) != 2 || !sample.Time.Time.Equal(p.now) {
			t.Errorf("the sample is %+v", sample)
		}
	}
}

func TestRecorderCountsAFailedRoundOnce(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.begin("a")

	p.change = allNodes(func(n nettest.Node) { n.Status.Round = 2 })
	for _, want := range []int64{2, 0} {
		p.poll(time.Second)
		if got := recorderSample(p).FailedRounds; got != want || p.step().MaxRound != 2 {
			t.Errorf("%d rounds have failed, want %d; the highest is %d", got, want, p.step().MaxRound)
		}
	}

	p.change = nil
	p.addBlock(0, nettest.Block{Round: 3})
	p.poll(time.Second)
	if got := recorderSample(p).FailedRounds; got != 1 {
		t.Errorf("with the block, %d more rounds have failed, want 1", got)
	}
}

func TestRecorderSeesOutagesBetweenObservations(t *testing.T) {
	type outage struct {
		node     string
		from, to int // in seconds
	}

	for name, tt := range map[string]struct {
		outages   []outage
		reachable uint64 // the stake that the nodes report at the end
		offline   []string
		connected int64
	}{
		"none":                     {nil, 100, nil, 100},
		"one after the other":      {[]outage{{"dave", 1, 2}, {"alice", 3, 4}}, 100, []string{"dave", "alice"}, 70},
		"at the same time":         {[]outage{{"dave", 1, 3}, {"alice", 2, 4}}, 100, []string{"dave", "alice"}, 50},
		"links that stayed broken": {[]outage{{"dave", 1, 2}}, 57, []string{"dave"}, 57},
	} {
		p := newPollFixture(t, "steps: [{name: a}]")
		p.begin("a")

		transitions := map[string][]nettest.Transition{}
		for _, o := range tt.outages {
			transitions[o.node] = []nettest.Transition{
				{Time: p.now.Add(time.Duration(o.from) * time.Second)},
				{Time: p.now.Add(time.Duration(o.to) * time.Second), IsStart: true},
			}
		}
		p.change = pollChanges(
			allNodes(func(n nettest.Node) { n.Status.OnlineStake = tt.reachable }),
			func(_ *network, o *nettest.Observation) { o.Transitions = transitions },
		)
		p.poll(20 * time.Second)

		if s := recorderSample(p); !slices.Equal(s.Offline, tt.offline) || s.ConnectedStake != tt.connected || s.TotalStake != 100 {
			t.Errorf("%s: %v were offline, and %d of %d stake was connected", name, s.Offline, s.ConnectedStake, s.TotalStake)
		}
	}
}

func TestRecorderDoesNotListARemovedNodeAsOffline(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.begin("a")

	p.Spec.Validators = p.Spec.Validators[:3]
	p.change = pollWithout("carol", "dave")
	p.poll(time.Second)

	if got := recorderSample(p).Offline; !slices.Equal(got, []string{"carol"}) {
		t.Errorf("the nodes that are offline are %v", got)
	}
}
