package nettest_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
)

// script is what a chain does, whenever a test looks at it. Its blocks are numbered from 1.
type script []nettest.Block

// newScript has a block every 100 ms from the second second on, and one pause of 700 ms before block 31. Dave is
// slashed and jailed by block 20, returns with block 21, and is removed by block 40.
func newScript() (s script) {
	at := start.Add(time.Second)
	for height := uint64(1); height <= 600; height++ {
		at = at.Add(100 * time.Millisecond)
		if height == 31 {
			at = at.Add(600 * time.Millisecond)
		}
		s = append(s, nettest.Block{Height: height, Time: at, Winner: "alice", HasEvents: true})
	}

	weight := func(previous, next uint64) message.ChainEvent {
		changes := []message.WeightChange{{Name: "dave", Previous: previous, Weight: next}}
		return message.ChainEvent{Kind: message.EventWeights, Weights: changes}
	}
	s[9].Round, s[9].Missed = 1, []string{"bob"}
	s[19].Events = []message.ChainEvent{
		{Kind: message.EventSlash, Name: "dave", Amount: 2}, {Kind: message.EventJail, Name: "dave"}, weight(20, 0),
	}
	s[20].Events = []message.ChainEvent{{Kind: message.EventReturn, Name: "dave"}, weight(0, 18)}
	s[39].Events = []message.ChainEvent{{Kind: message.EventRemoval, Name: "dave"}}

	return s
}

// observe returns the blocks from the ordered height on, and one that was committed after the observation. The
// lists of the nodes stay those of the genesis, as if they could not be read again.
func (s script) observe(n *network, o *nettest.Observation) {
	report(n, o)
	o.ReadsBlocks = true
	o.Staking = &message.Staking{}

	height := 0
	for height < len(s)-1 && !s[height].Time.After(o.Time) {
		height++
	}
	o.Ledger.Blocks = s[max(1, n.orders.Ledger.Blocks)-1 : height+1]

	o.Network.Status.Height = int64(height)
	for i := range o.Network.Status.ValidatorStatuses {
		o.Network.Status.ValidatorStatuses[i].Height = int64(height)
	}

	restart := start.Add(2250 * time.Millisecond)
	if n.test.Spec.Steps[0].Apply != nil && restart.Before(o.Time) {
		o.Transitions = map[string][]nettest.Transition{
			"alice": {{Time: restart}, {Time: restart.Add(time.Microsecond), IsStart: true}},
		}
	}
}

// The step starts after one second. From then on, neither the times of the observations nor restarts of the runner
// change a result.
func TestResultFollowsFromTheHistory(t *testing.T) {
	suitetest.Long(t)

	seed := suitetest.Seed(t)
	rng := rand.New(rand.NewPCG(seed, 0))

	for spec, want := range map[string]string{
		`until: "height == 7"`:                        "Passed.*true after 700ms: height = 7",
		`until: "jailed.dave"`:                        "Passed.*true after 2s: jailed.dave = true",
		`until: "missed.bob == 1 && won.alice == 10"`: "Passed.*true after 1s",
		`until: "height == 11", for: 1050ms`:          "Failed.*at height 10, height = 10",
		`until: "height == 5", after: "blocks == 5"`:  "Passed.*true at the end: blocks = 5",
		`for: 1550ms, after: "blocks == 14"`:          `Failed.*after "blocks == 14" is false at height 15`,

		`always: "height < 11", for: 1050ms`:                  "Passed.*never false in 1.05s",
		`always: "height < 11", until: "maxRound == 1"`:       "Passed.*never false in 1s",
		`always: "stake.dave > 0"`:                            "Failed.*false at height 21.*jailed for downtime: dave at height 20",
		`always: "slashed.dave == 2 || height < 20", for: 6s`: "Passed.*slashed.dave = 2",
		`always: "lag == 0 && !jailed.dave"`: "Failed.*false at height 20: jailed.dave = true.*" +
			"\njailed.dave changed from false to true at height 20; .*jailed for downtime: dave at height 20\n",
		`always: "burned == 0 || lag > 0"`:                     "Failed.*a slash for downtime burned 2 tokens of dave at height 20",
		`until: "banned.dave", for: 3s`:                        "Failed.*\nbanned.dave stayed false",
		`until: "height == 0"`:                                 "Passed.*true after 0s",
		`always: "heights.alice <= height", for: 1050ms`:       "Passed",
		`always: "maxBlockTime <= duration('700ms')", for: 5s`: "Passed.*maxBlockTime = 700ms",
		`always: "1 + 1 == 3"`:                                 "Failed.*no cause is known",
		`always: "burned == 0"`:                                "Failed.*agreement: until the test ended",

		`apply: {image: new}, always: "onlineStake > 0.9"`: "Failed.*onlineStake = 0.7.*from 1 to 0.7.*alice stopped",

		`until: "height == 5"}]` + "\n" + `always: "won.bob == 0" #`:  "Passed.*always: never false",
		`until: "height == 19"}]` + "\n" + `always: "!jailed.dave" #`: "Failed.*spec.always.*is false at height 20",
	} {
		for _, longest := range []time.Duration{50 * time.Millisecond, 3 * time.Second, 3 * time.Second} {
			got := runScript(t, "steps: [{name: a, "+spec+"}]", func() time.Duration {
				return time.Millisecond * time.Duration(1+rng.Int64N(longest.Milliseconds()))
			})

			if !hasInOrder(got, strings.Split(want, ".*")) {
				t.Errorf("%s, with observations up to %v apart: want %q, got\n%s", spec, longest, want, got)
			}
		}
	}
}

func runScript(t *testing.T, spec string, interval func() time.Duration) string {
	t.Helper()

	n := newNetwork(t, spec)
	n.Spec.Staking = &v1alpha1.Staking{}
	n.interval = 0
	n.restart = true
	n.observe = newScript().observe

	n.advance(t)
	n.advance(t)
	for status := &n.test.Status; status.Verdict == "" && status.Step != "final check"; {
		n.now = n.now.Add(interval() - 500*time.Millisecond)
		n.advance(t)
	}

	text := n.run(t) + "\n" + n.test.Status.Cause
	for _, c := range n.test.Status.Checks {
		text += fmt.Sprintf("\n%s: %s", c.Name, c.Evidence)
	}
	checkReport(t, &n.test.Status)

	return text
}

func hasInOrder(text string, parts []string) bool {
	for _, part := range parts {
		var isFound bool
		if _, text, isFound = strings.Cut(text, part); !isFound {
			return false
		}
	}
	return true
}

// A faulty head can name any validator in its blocks.
func TestInventedNamesDoNotGrowTheStatus(t *testing.T) {
	s := newScript()
	for i := range s {
		name := fmt.Sprint("invented-", i)
		s[i].Winner, s[i].Missed = name, []string{name}
		s[i].Events = []message.ChainEvent{
			{Kind: message.EventSlash, Name: name, Amount: 1}, {Kind: message.EventJail, Name: name},
			{Kind: message.EventWeights, Weights: []message.WeightChange{{Name: name, Weight: 1}}},
		}
	}

	n := newNetwork(t, `steps: [{name: a, for: 1m}]`)
	n.interval = 0
	n.observe = s.observe
	for range 40 {
		n.advance(t)
	}

	status := n.test.Status
	events := len(status.Events)
	status.Events = nil
	text, err := json.Marshal(status)
	if err != nil || status.Network.Height < 150 || events != 100 || strings.Contains(string(text), "invented") {
		t.Errorf("the status has %d events and %s (%v)", events, text, err)
	}
}

// An edit that halts the chain must not pass on a block from before it was rolled out.
func TestBlockBeforeTheEndOfAnEditIsNoLiveness(t *testing.T) {
	n := newNetwork(t, `steps: [{name: a, apply: {image: new}, for: 1s}]`)
	n.interval = 500 * time.Millisecond
	n.observe = func(n *network, o *nettest.Observation) {
		report(n, o)
		if n.now.Sub(start) < 10*time.Second {
			rollout("RollingOut")(n, o)
		} else {
			n.interval = 0
		}
	}

	if got := n.run(t); !strings.Contains(got, "is due, but was not committed") {
		t.Error(got)
	}
}

func TestWaitingTestWithoutAStoredNetwork(t *testing.T) {
	n := newNetwork(t, `steps: [{name: a, for: 1s}]`)
	n.test.Status.StartTime = &metav1.MicroTime{Time: start}

	if got := n.run(t); !strings.HasPrefix(got, "Passed") {
		t.Error(got)
	}
}
