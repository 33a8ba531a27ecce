package nettest_test

import (
	"maps"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

func TestNodeTableFollowsANode(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, for: 2s}, {name: b, stop: [dave], for: 1s}, {name: c}]")
	p.addBlocks(5)
	p.Status.ValidatorStatuses[3].Staking.OwnStake = 18

	staking := p.Status.ValidatorStatuses[3].Staking
	want := func(dave v1alpha1.TestedNode) {
		t.Helper()
		p.poll(pollInterval)

		dave.Name, dave.Height, dave.Round = "dave", 5, 1
		if got := p.result.Nodes[3]; got != dave {
			t.Errorf("the node is %+v, want %+v", got, dave)
		}
	}

	p.change = inFlightAt("dave", 5, 1, "prevote")
	want(v1alpha1.TestedNode{Stake: 20, Staking: staking, Responds: true, Step: "prevote", Peers: 3})

	p.change = effectIgnoredByDave
	want(v1alpha1.TestedNode{Stake: 20, Staking: staking, Responds: true})

	p.change = pollWithout("dave")
	want(v1alpha1.TestedNode{Stake: 20, Staking: staking, Step: "unreachable"})

	p.request("b")
	want(v1alpha1.TestedNode{Stake: 20, Staking: staking, Step: "stopped"})

	p.request("c")
	want(v1alpha1.TestedNode{Stake: 20, Staking: staking, Step: "starting"})
	want(v1alpha1.TestedNode{Stake: 20, Staking: staking, Step: "starting"})

	p.Spec.Validators = p.Spec.Validators[:3]
	want(v1alpha1.TestedNode{Step: "removed"})
}

func TestNodeTableKnowsThatAWipedNodeHasNoBlocks(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, wipe: [dave]}]")
	p.addBlocks(5)
	p.begin("a")

	if dave := p.result.Nodes[3]; dave.Height != 0 || dave.Step != "stopped" {
		t.Errorf("the node is %+v", dave)
	}
}

// The chain grows from height 5 to 8 between two observations.
func TestNodeLag(t *testing.T) {
	const calm = "for: 1m"
	at := func(name string, height int64) hook { return inFlightAt(name, height, 0, "idle") }

	for name, tt := range map[string]struct {
		fields string
		change hook
		want   int64
	}{
		"all have the newest block":     {calm, nil, 0},
		"polled before the new blocks":  {calm, at("dave", 5), 0},
		"behind the last observation":   {calm, at("dave", 3), 2},
		"the slowest counts":            {calm, pollChanges(at("alice", 4), at("bob", 2), at("dave", 3)), 3},
		"cut off from the newest block": {"disconnect: [carol, dave]", nil, 3},
		"no response":                   {calm, pollWithout("dave"), 1},
		"no response, and behind":       {calm, pollChanges(pollWithout("dave"), at("dave", 1)), 4},
		"stopped by the step":           {"stop: [dave]", at("dave", 1), 0},
	} {
		p := newPollFixture(t, "steps: [{name: a, "+tt.fields+"}]")
		p.addBlocks(5)
		p.begin("a")

		for range 3 {
			p.addBlock(0, nettest.Block{})
		}
		p.change = tt.change
		p.poll(pollInterval)

		if got := p.values["lag"]; got != tt.want {
			t.Errorf("%s: lag is %v, want %d", name, got, tt.want)
		}
	}
}

func TestEachStepKeepsItsStakes(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, for: 2s}, {name: b, for: 2s}, {name: c, for: 2s}]")
	dave := &p.Status.ValidatorStatuses[3]

	p.begin("b")
	dave.EffectiveStake = 21
	p.begin("c")
	dave.EffectiveStake = 22
	p.finish()

	for i, ofDave := range []int64{20, 21, 22, 22} { // the last step is posnet's own
		want := map[string]int64{"alice": 30, "bob": 27, "carol": 23, "dave": ofDave}
		if got := p.result.Steps[i].Stake; !maps.Equal(got, want) {
			t.Errorf("step %d has the stakes %v, want %v", i, got, want)
		}
	}
}
