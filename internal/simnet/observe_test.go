package simnet

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestStatusHasBothKindsOfEvidence(t *testing.T) {
	m, err := manifest.Load("../../config/samples/quickstart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	m.Spec.Builder.When = "true"
	n, err := newNetwork(Options{Network: m, Test: nettest.Default(m), Seed: 1})
	if err != nil {
		t.Fatal(err)
	}

	n.orders.Faults = map[string]message.Faults{"bob": {Test: "test", Equivocate: true}}
	if err := n.applyFaults(); err != nil {
		t.Fatal(err)
	}

	hasProposalEvidence := func() bool { return len(n.backend("alice").ProposalEvidence(1)) > 0 }
	for !hasProposalEvidence() {
		if err := n.Advance(time.Second); err != nil || n.Now() > 5*time.Minute {
			t.Fatalf("there is no evidence of proposals after %v: %v", n.Now(), err)
		}
	}

	n.orders.Faults = nil
	if err := n.applyFaults(); err != nil {
		t.Fatal(err)
	}
	if err := n.Advance(2 * time.Second); err != nil { // all nodes receive the evidence
		t.Fatal(err)
	}

	status := n.observe().Network.Status
	if bob := status.ValidatorStatuses[1]; bob.Evidence != status.Evidence {
		t.Errorf("%s has %d of %d pieces of evidence", bob.Name, bob.Evidence, status.Evidence)
	}
}
