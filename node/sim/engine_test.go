package sim

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/p2p"
)

// TestEngineSeeds runs random networks of whole nodes.
func TestEngineSeeds(t *testing.T) {
	total := testSeeds(t, suitetest.Seeds(t, 25, 150), RandomEngineScenario)

	requireEvents(t, map[string]int{
		"record": total.Records, "drop": total.Dropped, "restart in a height": total.Resumed, "fetched block": total.Fetched,
		"equivocation": total.Evidence, "power failure": total.PowerFailures, "state sync": total.StateSyncs,
	})
}

// TestEverySync lets the power of one node fail at each single sync, starting with the creation
// of its data. The write is lost, or stored without the node knowing it.
func TestEverySync(t *testing.T) {
	t.Parallel()
	var total Counts
	syncs := 1
	for ; ; syncs++ {
		s := newEngineScenario(6)
		s.Faults = []Fault{powerFailure(Span{0, 2 * time.Second}, 3, syncs, false)}
		s.HealTime = 2 * time.Second
		r := Run(s, nil)
		if r.Err != nil {
			t.Fatalf("sync %d: %v", syncs, r.Err)
		}
		if total.Add(r.Counts); r.PowerFailures == 0 {
			break // the node does not make so many
		}
	}
	if syncs < 40 || total.Resumed == 0 {
		t.Errorf("the power failed at %d syncs: %v", syncs-1, total)
	}
}

// TestEachForgedField lets one of four validators falsify one field of all its proposals.
func TestEachForgedField(t *testing.T) {
	t.Parallel()
	for _, field := range proposalFields {
		t.Run(field.name, func(t *testing.T) {
			s := newEngineScenario(20)
			if field.name == "Header.Time" {
				s.Heights = 100 // the only field with many valid values
			}
			s.ProposeTimeout = 200 * time.Millisecond
			s.Engines.Clients = 2
			s.Adversaries[3] = fieldForger{field: field.name}

			if r := Run(s, nil); r.Err != nil || r.LateRounds == 0 {
				t.Errorf("%v, %d commits after a failed round", r.Err, r.LateRounds)
			}
		})
	}
}

// TestFullNodeLosesGossip cuts the links of a full node, and then loses the records that it sends over
// the new links. All that it has accepted must still get a result.
func TestFullNodeLosesGossip(t *testing.T) {
	t.Parallel()
	const fullNode = 4

	s := newEngineScenario(20)
	s.addFullNode()
	s.HealTime = 8 * time.Second
	s.Faults = []Fault{{Span{time.Second, 3 * time.Second}, "the full node is cut off", func(w *Simulation, n int) {
		for validator := range fullNode {
			w.net.cut(fullNode, validator, n)
		}
	}}}

	lost := 0
	s.DropMessage = func(w *Simulation, from, _ int, message any) bool {
		if from != fullNode || w.now >= s.HealTime || newRawMessage(message).kind != p2p.KindRecords {
			return false
		}
		lost++
		return true
	}

	if r := Run(s, nil); r.Err != nil || lost == 0 {
		t.Errorf("%v, %d messages with records were lost", r.Err, lost)
	}
}

// newEngineScenario returns a network of four whole nodes without faults.
func newEngineScenario(heights uint64) *Scenario {
	s := faultFree(1, heights, 4, &Engines{Clients: 5, SnapshotInterval: 10})
	s.Interval = 200 * time.Millisecond
	return s
}
