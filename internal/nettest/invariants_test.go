package nettest

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// accuses gives a witness evidence against dave.
func (f viewFixture) accuses(witness string, height uint64) viewFixture {
	f.Nodes[witness].Status.Equivocators = []message.Equivocator{{Name: "dave", Height: height}}
	return f
}

func (f viewFixture) observeInvariants() viewFixture {
	invariants(f).observe()
	return f
}

func (f viewFixture) stores(name string, pieces int) viewFixture {
	f.Nodes[name].Status.Evidence = pieces
	return f
}

func TestInvariantsViolateTheirOwnChecks(t *testing.T) {
	const ordered = "{equivocate: [dave]}, {}"
	old := func(f viewFixture) { f.Nodes["dave"] = Node{} }
	diverged := func(status metav1.ConditionStatus) viewFixture {
		f := viewOf("")
		f.Network.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDiverged, Status: status, Message: "at 15"}}
		return f
	}

	viewCases[string]{
		{"a healthy network", viewOf("").with(func(f viewFixture) { f.Load = &Load{} }), ""},
		{"the simulator", viewOf("").with(func(f viewFixture) { f.Violation = "a fork" }), "Failed agreement: a fork"},
		{"different blocks", diverged(metav1.ConditionTrue), "Failed agreement: two different blocks at one height: at 15"},
		{"equal blocks", diverged(metav1.ConditionFalse), ""},
		{"responses", viewOf("").with(func(f viewFixture) { f.Ledger.Contradiction = "a balance" }), "Failed agreement: a balance"},
		{"a proposal", viewOf("").rejects("bob", 15, "dave"), "Failed agreement: bob has proposed"},
		{"the load", viewOf("").with(func(f viewFixture) { f.Load = &Load{Error: "lost"} }), "Failed transfers: the test's own load"},

		{"evidence", viewOf("").accuses("bob", 15), "Failed signatures: validators equivocated without an order: dave at height 15"},
		{"the newest evidence", viewOf("").accuses("alice", 14).accuses("bob", 16).accuses("carol", 15), "dave at height 16"},
		{"the only witness with a status", viewOf("").down("alice", "carol").accuses("bob", 15).with(old), "dave at height 15"},
		{"evidence against itself", viewOf("").accuses("dave", 15), ""},
		{"ordered evidence", viewOf(ordered).accuses("bob", 15), ""},
		{"a count without names", viewOf("").stores("bob", 2), "Failed signatures: validators equivocated 2 times"},
		{"a ban", viewOf("").punished("dave", v1alpha1.ValidatorBanned), "Failed signatures: validators were banned"},
		{"an ordered ban", viewOf(ordered).punished("dave", v1alpha1.ValidatorBanned), ""},
	}.expectText(t, func(f viewFixture) string { return viewOutcome(invariants(f).observe()) })
}

func TestInvariantsCountEachEquivocationOnce(t *testing.T) {
	accused := func() viewFixture { return viewOf("{equivocate: [dave]}").accuses("bob", 15).observeInvariants() }

	viewCases[int64]{
		{"the same height", accused(), 1},
		{"a greater height", accused().accuses("bob", 16), 2},
		{"a node stores more pieces", accused().stores("bob", 5).stores("carol", 3), 5},
		{"some precede the test", accused().stores("bob", 5).with(func(f viewFixture) { f.status.Network.Evidence = 2 }), 3},
	}.expect(t, func(f viewFixture) int64 { return f.observeInvariants().status.Network.Equivocations })
}

func TestInvariantsHoldWithEvidence(t *testing.T) {
	const agreement = "Held: so far, the chains of 4 nodes match up to height 20"
	compared := viewOf("").with(func(f viewFixture) { f.Ledger.Matches = 3 }).observeInvariants().observeInvariants()
	restarted := func(n *v1alpha1.TestedNode) { n.Restarts = 2 }

	for _, tt := range []struct {
		fixture     viewFixture
		check, want string
	}{
		{viewOf(""), checkAgreement, agreement},
		{compared, checkAgreement, agreement + ", and so do 6 responses to clients"},
		{viewOf(""), checkSignatures, "Held: so far, no node has new evidence"},
		{viewOf("{equivocate: [dave]}"), checkSignatures, "Held: so far, the nodes have new evidence only against dave"},
		{
			viewOf("").lists("bob", restarted).lists("dave", restarted), checkExits,
			"Held: so far, no node crashed, and the test caused 4 restarts",
		},
	} {
		invariants(tt.fixture).hold("so far, ")

		if c := tt.fixture.check("", tt.check); string(c.Result)+": "+c.Evidence != tt.want {
			t.Errorf("got %s: %s, want %s", c.Result, c.Evidence, tt.want)
		}
	}
}

func TestInvariantsRequireARestartToKeepAllBlocks(t *testing.T) {
	const lost = "Failed agreement: dave has lost blocks in its restart: it had height 30, and now has 29"
	returns := func(from string, height uint64) viewFixture {
		f := viewOf("{}, {}")
		f.row("dave").Step = from
		f.Nodes["dave"].Status.Height = height
		return f
	}
	wiped := func(name string) func(viewFixture) {
		return func(f viewFixture) { f.status.Steps[0].Wiped = []string{name} }
	}

	viewCases[string]{
		{"all blocks", returns(stateStopped, 30).disposable(), ""},
		{"one is lost", returns(stateStopped, 29).disposable(), lost},
		{"after a slow start", returns(stateStarting, 29).disposable(), lost},
		{"without a restart", returns(stateIdle, 29).disposable(), ""},
		{"in a cluster", returns(stateStopped, 29), ""},
		{"after a wipe", returns(stateStopped, 29).disposable().with(wiped("dave")), ""},
		{"after the wipe of another", returns(stateStopped, 29).disposable().with(wiped("bob")), lost},
		{"it is still down", viewOf("{stop: [dave]}").down("dave").disposable(), ""},
	}.expect(t, func(f viewFixture) string { return viewOutcome(invariants(f).findLostBlocks()) })
}
