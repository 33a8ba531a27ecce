package nettest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// outageBetween returns a test whose second step has just been requested, at height 20.
func outageBetween(first, second string) viewFixture {
	return viewOf("{" + first + "}, {name: later, " + second + "}").begin().requested()
}

// requested takes back the start of the current step: the nodes have not confirmed its faults.
func (f viewFixture) requested() viewFixture {
	f.span().StartTime = nil
	return f
}

func (f viewFixture) guarded() viewFixture {
	outageGuard(f).begin()
	return f
}

func TestOutageWaitsOnlyIfOneNodeReturnsAndAnotherLeaves(t *testing.T) {
	const none, dave = " spares ", "dave spares alice bob carol"

	viewCases[string]{
		{"the first step", viewOf("{stop: [dave]}"), none},
		{"none returns", outageBetween("censor: [bob]", "stop: [dave]"), none},
		{"an outage continues", outageBetween("stop: [dave]", "stop: [dave], withhold: [carol]"), none},
		{"none leaves", outageBetween("stop: [dave]", "censor: [bob]"), none},
		{"stop, then disconnect", outageBetween("stop: [dave]", "disconnect: [carol]"), dave},
		{"withhold, then wipe", outageBetween("withhold: [dave]", "wipe: [carol]"), dave},
		{"the smaller group returns", outageBetween("partition: [[alice]]", "stop: [dave]"), "alice spares bob carol dave"},
		{"the remaining 67 are a quorum", outageBetween("stop: [dave]", "disconnect: [alice]").stakes(33, 24), dave},
		{"a halt begins at once", outageBetween("stop: [dave]", "disconnect: [alice]").stakes(34, 23), none},
		{"unless it stops other nodes", outageBetween("stop: [dave]", "stop: [alice, bob]"), dave},
	}.expect(t, func(f viewFixture) string {
		seen := f.guarded().status.Network
		return strings.Join(seen.Returning, " ") + " spares " + strings.Join(seen.Spared, " ")
	})
}

func TestOutageWaitsUntilTheNodeVotesWithAQuorum(t *testing.T) {
	waiting := func() viewFixture { return outageBetween("stop: [dave]", "stop: [carol]").disposable().guarded() }
	halting := func() viewFixture { return outageBetween("stop: [dave]", "stop: [alice, bob]").guarded() }
	abstains := func(s *message.Status) { s.Voting = false }

	viewCases[bool]{
		{"it has returned", waiting(), false},
		{"it is down", waiting().down("dave"), true},
		{"it does not vote", waiting().reports("dave", abstains), true},
		{"it lacks a block", waiting().lists("dave", func(n *v1alpha1.TestedNode) { n.Height = 19 }), true},
		{"it lacks peers", waiting().reports("dave", func(s *message.Status) { s.OnlineStake = 66 }), true},
		{"it was removed", waiting().down("dave").lists("dave", func(n *v1alpha1.TestedNode) { n.Step = stateRemoved }), false},
		{"before a halt, a response is enough", halting().reports("dave", abstains), false},
		{"just before the time limit", waiting().down("dave").advance(time.Minute-1, 0), true},
		{"at the time limit", waiting().down("dave").advance(time.Minute, 0), false},
	}.expect(t, func(f viewFixture) bool {
		return outageGuard(f).await() == "dave has not returned from the previous step"
	})
}

func TestOutageOfTheNextStepFollowsTheReturn(t *testing.T) {
	f := outageBetween("stop: [dave]", "stop: [carol]").guarded().advance(time.Second, 0)
	guard := outageGuard(f)
	stopped := func() []string { return f.test.Orders(f.status, f.Network).Stop }

	guard.release()
	if len(stopped()) > 0 {
		t.Errorf("%v must stop before dave has returned", stopped())
	}

	if guard.await() == "" || len(stopped()) > 0 || !f.span().ConfirmTime.Equal(f.now()) {
		t.Errorf("the observation of the return stops %v, with the step %+v", stopped(), f.span())
	}

	guard.release()
	if got := guard.await(); got != "" || !slices.Equal(stopped(), []string{"carol"}) {
		t.Errorf("after the return, %v must stop, and the step waits for %q", stopped(), got)
	}
}

func TestOutageOfAWipedNodeLastsUntilItsStepStarts(t *testing.T) {
	viewCases[[]string]{
		{"before the start", viewOf("{wipe: [dave]}").requested(), []string{"dave"}},
		{"after it", viewOf("{wipe: [dave], stop: [bob]}"), []string{"bob"}},
	}.expect(t, func(f viewFixture) []string { return f.test.Orders(f.status, f.Network).Stop })
}

func TestOutageFencesAStoppedNodeNextToFaultsOfLinks(t *testing.T) {
	viewCases[bool]{
		{"no links change", viewOf("{censor: [bob]}, {stop: [dave]}"), false},
		{"in the previous step", viewOf("{delay: {by: 1s}}, {stop: [dave]}"), true},
		{"in this step", viewOf("{stop: [dave], delay: {by: 1s}}"), true},
		{"in the next step", viewOf("{stop: [dave]}, {name: later, delay: {by: 1s}}"), true},
		{"two steps earlier", viewOf("{delay: {by: 1s}}, {}, {stop: [dave]}"), false},
	}.expect(t, func(f viewFixture) bool {
		return slices.Contains(f.test.Orders(f.status, f.Network).Faults["alice"].Disconnect, "dave")
	})
}

func TestOutageWaitKeepsTheFaultsOfThePreviousStep(t *testing.T) {
	f := outageBetween("stop: [dave], delay: {by: 1s}", "stop: [carol], delay: {by: 2s}").guarded()

	delays := f.test.Orders(f.status, f.Network).Faults["alice"].Delay
	if delays["bob"] != time.Second || delays["dave"] != 2*time.Second {
		t.Errorf("alice has the delays %v", delays)
	}
}
