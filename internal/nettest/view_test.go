package nettest

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

// allReport changes the responses of all nodes.
func (f viewFixture) allReport(change func(*message.Status)) viewFixture {
	for _, n := range f.Nodes {
		change(n.Status)
	}
	return f
}

func TestViewConnectedStakeIsThatOfTheLargestGroup(t *testing.T) {
	const second = "{}, {name: later}"
	split := func(s *message.Status) { s.OnlineStake = 50 }
	otherSet := func(s *message.Status) { s.TotalStake = 90 }
	betweenPolls := func(f viewFixture) { f.running = map[string]bool{"bob": true, "carol": true, "dave": true} }

	viewCases[int64]{
		{"all are connected", viewOf(""), 100},
		{"a node that is down does not count", viewOf("").down("alice"), 70},
		{"the largest group need not be the first", viewOf("{partition: [[alice], [dave]]}"), 50},
		{"the nodes know of other broken links", viewOf("").allReport(split), 50},
		{"one node with few links does not decide", viewOf("").reports("dave", split), 100},
		{"a report about other validators does not count", viewOf("").allReport(split).allReport(otherSet), 100},
		{"nodes get ten seconds to reconnect", viewOf(second).begin().advance(10*time.Second, 1).allReport(split), 100},
		{"their reports count after that", viewOf(second).begin().advance(10*time.Second+1, 1).allReport(split), 50},
		{"between two polls, only the processes count", viewOf("").allReport(split).with(betweenPolls), 70},
	}.expect(t, func(f viewFixture) int64 { return f.connectedStake(nil) })
}

func TestViewNamesWhyANodeDoesNotTakePart(t *testing.T) {
	viewCases[string]{
		{"a healthy node", viewOf(""), ""},
		{"no response", viewOf("").down("dave"), "dave does not respond"},
		{"offline", viewOf("").with(func(f viewFixture) { f.Nodes["dave"] = Node{} }), "dave does not vote"},
		{"the slowest node", viewOf("").behind("dave", 2), "dave is 2 blocks behind"},
		{"another node is the slowest", viewOf("").behind("bob", 2), ""},
		{"no new votes", viewOf("").votes(20, 20, 20, 10), "a precommit of dave"},
	}.expectText(t, func(f viewFixture) string { return f.findNodeIssue("dave") })
}

func TestViewRemembersOrderedEquivocators(t *testing.T) {
	viewCases[[]string]{
		{"each once", viewOf("{equivocate: [dave]}, {equivocate: [bob]}, {equivocate: [dave]}, {}"), []string{"bob", "dave"}},
		{"not before their step", viewOf("{}, {name: later, equivocate: [dave]}"), nil},
	}.expect(t, viewFixture.orderedEquivocators)
}

func TestViewGivesPodsMoreTimeToRestart(t *testing.T) {
	viewCases[time.Duration]{
		{"in a cluster", viewOf(""), 5 * time.Minute},
		{"on a network for this test", viewOf("").disposable(), time.Minute},
	}.expect(t, viewFixture.restartTimeout)
}

func TestViewPrefersThePoolsAtTheHeightOfTheAccounts(t *testing.T) {
	polled, ordered := &message.Staking{Head: 9}, &message.Staking{Head: 8}

	if v := newView(nil, nil, Observation{Staking: polled, Ledger: Ledger{Staking: ordered}}); v.Staking != ordered {
		t.Errorf("the view has the pools %+v", v.Staking)
	}
}

// The last block of a jail term can be older than the end of a catch-up.
func TestViewTimeLimitsCountFromTheLatestRestart(t *testing.T) {
	f := viewOf("")
	for _, ago := range []time.Duration{time.Minute, time.Second, time.Hour} {
		f.restartTimeLimits(f.Time.Add(-ago))
	}

	if waited := f.waitedSince(time.Time{}); waited != time.Second {
		t.Errorf("the test has waited for %v", waited)
	}
}
