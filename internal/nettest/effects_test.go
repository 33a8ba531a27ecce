package nettest_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// effectIgnoredByDave lets dave run without faults, whatever the orders are. He does not vote.
func effectIgnoredByDave(_ *network, o *nettest.Observation) { o.Nodes["dave"] = nettest.Node{} }

// effectUpTo lets dave report that he has withheld messages up to a height.
func effectUpTo(height uint64) hook {
	return func(_ *network, o *nettest.Observation) {
		o.Nodes["dave"].Faults.Withhold = &message.FaultEffect{Proposals: 1, Votes: 3, LastHeight: height}
	}
}

func TestEffectsHaveTimeLimitsBeforeTheStep(t *testing.T) {
	const noEffect = `Error: step "b": the step had no effect: `

	inCluster := func(_ *network, o *nettest.Observation) {
		o.Disposable = false
		o.Network.Spec.Disruption.AllowDestructiveTests = true
	}
	uneditedNetwork := func(_ *network, o *nettest.Observation) {
		o.Network.Generation, o.Network.Status.ObservedGeneration = 1, 1
	}
	keepsData := func(n *network, _ *nettest.Observation) {
		for i := range n.test.Status.Steps {
			n.test.Status.Steps[i].Wiped = nil
		}
	}

	for name, tt := range map[string]struct {
		steps  string
		change hook
		limit  time.Duration
		issue  string
		result string // precedes the issue
	}{
		"a stop":            {"{name: b, stop: [dave]}", effectIgnoredByDave, 30 * time.Second, "dave was not stopped", noEffect},
		"the peer's end":    {"{name: b, disconnect: [dave]}", pollWithout("bob"), 30 * time.Second, "bob does not respond", noEffect},
		"a wipe":            {"{name: b, wipe: [dave]}", keepsData, time.Minute, "the data of dave was not deleted", noEffect},
		"a wipe in cluster": {"{name: b, wipe: [dave]}", pollChanges(keepsData, inCluster), 5 * time.Minute, "the data of dave", noEffect},
		"each of two faults": {
			"{name: b, stop: [alice], disconnect: [dave]}", effectIgnoredByDave,
			30 * time.Second, "dave is not disconnected", noEffect,
		},
		"the start of a stopped node": {
			"{name: a, stop: [dave], for: 1s}, {name: b}", pollWithout("dave"),
			time.Minute, "dave has not started again", `Failed: step "b": `,
		},
		"an earlier edit": {
			"{name: a, apply: {image: new}, for: 1s}, {name: b, apply: {image: old}}", rollout("RolloutBlocked"),
			time.Minute, `the edit of step "a" is not rolled out: it is stuck`, noEffect,
		},
		"an edit that the faults need": {
			"{name: b, apply: {image: new}, censor: [dave]}", uneditedNetwork,
			time.Minute, "the edit of the network was not applied", noEffect,
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: ["+tt.steps+"]")
			p.change = tt.change

			p.request("b")
			p.wantChangeAfter(p.now.Add(tt.limit), "Running: "+tt.issue, tt.result+tt.issue)
		})
	}
}

func TestEffectsHaveTimeLimitsDuringTheStep(t *testing.T) {
	const noEffect = `Error: step "a": the step had no effect: `

	losesLoad := func(_ *network, o *nettest.Observation) { o.Load, o.LoadError = nil, "evicted" }
	rollsOut := pollChanges(rollout("RollingOut"), effectIgnoredByDave)
	crashesAlice := pollChanges(pollWithout("alice"), effectIgnoredByDave)

	for name, tt := range map[string]struct {
		fields string
		change hook
		limit  time.Duration
		issue  string
		result string // precedes the issue
	}{
		"a stop":            {"stop: [dave]", effectIgnoredByDave, 30 * time.Second, "dave was not stopped", noEffect},
		"during a rollout":  {"stop: [dave], apply: {image: new}", rollsOut, 30 * time.Second, "dave was not stopped", noEffect},
		"next to a failure": {"disconnect: [dave]", crashesAlice, 30 * time.Second, "dave is not disconnected", noEffect},
		"a wiped node":      {"wipe: [dave]", pollWithout("dave"), time.Minute, "dave has not started after its data", noEffect},
		"the load":          {"for: 1m", losesLoad, 30 * time.Second, "the load generator does not respond: evicted", `Error: step "a": `},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a, "+tt.fields+"}]")
			p.begin("a")

			p.change = tt.change
			p.wantChangeAfter(p.now.Add(tt.limit), "Running: "+tt.issue, tt.result+tt.issue)
		})
	}
}

func TestEffectsDoNotDependOnOtherNodes(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, stop: [dave]}]")
	p.change = pollWithout("bob")
	p.begin("a")

	p = newPollFixture(t, "steps: [{name: a, disconnect: [dave]}]")
	p.begin("a")
	p.change = pollWithout("bob")
	p.poll(pollInterval)
	p.want(`Running: step "a"`, "a/disconnect Held: both ends of 2 links")
}

func TestEffectsLeaveAStartingNodeToTheFinalCheck(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, stop: [dave], for: 1s}]")
	p.change = pollWithout("dave")

	p.begin("final check")
	p.poll(pollInterval)
	p.want("/recovery Unknown: dave does not respond")
}

func TestEffectOfADisconnectNeedsSilentLinks(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, disconnect: [dave]}]")
	p.request("a")

	p.messages = 1
	p.poll(pollInterval)
	p.want("Running: disconnected validators still exchange messages")

	p.poll(pollInterval)
	if s := p.step(); s.StartTime == nil || s.Messages != 6 {
		t.Errorf("the step started at %v, after %d messages at the ends of 3 links", s.StartTime, s.Messages)
	}
}

func TestSilentLinksStayConfirmedWhenCountersAreMissing(t *testing.T) {
	restartsBob := func(_ *network, o *nettest.Observation) {
		links := o.Nodes["bob"].Faults.Links
		for i := range links {
			links[i].Sent, links[i].Received = 0, 0
		}
	}

	for name, polls := range map[string][]hook{
		"a missed poll":         {pollWithout("bob"), nil},
		"missed polls in turns": {pollWithout("bob"), pollWithout("dave"), pollWithout("alice"), nil},
		"a node that is down":   {pollWithout("bob"), pollWithout("bob")},
		"a restart":             {pollWithout("bob"), restartsBob, restartsBob},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: [{name: a, disconnect: [dave], for: 1m}]")
			p.messages = 1
			p.begin("a")

			for _, p.change = range polls {
				p.poll(pollInterval)
				p.want(`Running: step "a"`)
			}

			p.messages++
			p.poll(pollInterval)
			p.want("Running: disconnected validators still exchange messages")
		})
	}
}

func TestEffectsAreEvidence(t *testing.T) {
	const noTurn = "a/withhold Unknown: dave had nothing to propose or vote on"

	staking := func(state v1alpha1.ValidatorState) hook {
		return func(_ *network, o *nettest.Observation) {
			o.Network.Spec.Staking = &v1alpha1.Staking{}
			o.Network.Status.ValidatorStatuses[3].Staking = v1alpha1.ValidatorStaking{State: state, Slashed: 4}
		}
	}
	accused := func(height uint64) hook {
		return func(_ *network, o *nettest.Observation) {
			o.Nodes["bob"].Status.Equivocators = []message.Equivocator{{Name: "dave", Height: height}}
		}
	}
	active, jailed, banned := staking(v1alpha1.ValidatorActive), staking(v1alpha1.ValidatorJailed), staking(v1alpha1.ValidatorBanned)

	// The step starts at height 5.
	for name, tt := range map[string]struct {
		fault  string
		change hook
		want   string
	}{
		"links":                 {"disconnect: [carol, dave]", nil, "a/disconnect Held: both ends of 4 links"},
		"no link":               {"disconnect: [dave]", pollWithout("dave"), "a/disconnect Unknown"},
		"a stop":                {"stop: [carol, dave]", nil, "a/stop Held: no response from carol, dave"},
		"a restored node":       {"wipe: [dave]", nil, "a/wipe Held: dave started without data and caught up"},
		"a node without blocks": {"wipe: [dave]", effectIgnoredByDave, "a/wipe Unknown: dave does not vote"},

		"withheld in the step":        {"withhold: [dave]", effectUpTo(6), "a/withhold Held: dave: 1 proposal and 3 votes$"},
		"withheld before it":          {"withhold: [dave]", effectUpTo(5), noTurn},
		"one of two has withheld":     {"withhold: [carol, dave]", effectUpTo(0), noTurn},
		"jailed for withholding":      {"withhold: [dave]", pollChanges(effectUpTo(5), jailed), "a/withhold Held"},
		"jailed for something else":   {"withhold: [dave]", pollChanges(effectUpTo(0), jailed), noTurn},
		"evidence in the step":        {"equivocate: [dave]", accused(6), "a/equivocate Held: .*with evidence at height 6"},
		"evidence before it":          {"equivocate: [dave]", accused(5), "a/equivocate Unknown: no other node has evidence against dave"},
		"with staking, a ban":         {"equivocate: [dave]", banned, "a/equivocate Held: dave is banned, and has lost 4 tokens"},
		"with staking, only evidence": {"equivocate: [dave]", pollChanges(accused(6), active), "a/equivocate Unknown: no block has"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: [{name: a, "+tt.fault+"}]")
			p.addBlocks(5)
			p.begin("a")

			p.change = tt.change
			p.poll(pollInterval)
			p.want(tt.want)
		})
	}
}

func TestEffectsCanComeOneAfterTheOther(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, stop: [bob], withhold: [dave]}]")
	p.begin("a")

	p.change = effectUpTo(0)
	p.poll(pollInterval)
	p.want("a/stop Held", "a/withhold Unknown")

	p.change = effectUpTo(1)
	p.poll(pollInterval)
	p.want("a/withhold Held")

	p.change = effectUpTo(0)
	p.poll(pollInterval)
	p.want("a/withhold Held")
}

func TestEffectMustComeWithinTheStep(t *testing.T) {
	probes := func(n *network, o *nettest.Observation) {
		o.Ledger.Probe = nettest.ProbeResult{Order: n.orders.Ledger.Probe, Rule: "drop an overdraft", ProgressTime: o.Time}
	}

	for name, tt := range map[string]struct {
		field  string
		change hook
		want   string
	}{
		"a fault":                {"withhold: [dave]", effectUpTo(0), `Error: step "a": withhold had no effect: dave had nothing`},
		"a probe that advances":  {"probe: dave", probes, "Running: dave must drop an overdraft"},
		"a probe that never ran": {"probe: dave", nil, `Error: step "a": probe had no effect`},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a, for: 5s, "+tt.field+"}]")
			p.begin("a")

			p.change = tt.change
			p.wantChangeAfter(p.now.Add(5*time.Second-time.Millisecond), `Running: step "a"`, tt.want)
		})
	}
}

// After the time of its step, which counts from its start, a wiped node gets a minute and ten propose timeouts to vote.
func TestEffectOfAWipeGetsMoreTime(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, wipe: [dave], for: 5s}]")
	p.Spec.Consensus.ProposeTimeout.Duration = 2 * time.Second
	p.begin("a")

	p.change = pollWithout("dave")
	p.poll(10 * time.Second)
	p.change = effectIgnoredByDave
	p.poll(time.Second)

	p.wantChangeAfter(p.now.Add(85*time.Second), "Running: dave does not vote",
		`Failed: step "a": a wiped node was not restored within 1m20s after the step: dave does not vote`)
}
