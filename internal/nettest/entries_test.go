package nettest_test

import (
	"maps"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// An entry of its own can have a name like that of a replica.
func addReplicas(spec *v1alpha1.PosNetworkSpec) {
	spec.Validators[0].Replicas = new(int32(3))
	spec.Validators = append(spec.Validators, v1alpha1.Validator{Name: "alice-7", Stake: 1})
}

func TestEntryKeepsTheWinsOfARemovedReplica(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, for: 1m}]")
	p.begin("a")

	addReplicas(&p.Spec)
	for _, winner := range []string{"alice", "alice-1", "alice-2", "alice-2", "alice-7", "bob", "bob"} {
		p.addBlock(time.Millisecond, nettest.Block{Winner: winner})
	}
	p.poll(time.Second)

	p.Spec.Validators[0].Replicas = nil
	p.poll(time.Second)

	want := map[string]int64{"alice": 4, "alice-7": 1, "bob": 2, "carol": 0, "dave": 0}
	if got, _ := p.values[nettest.WonByEntry].(map[string]int64); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestWinsByEntryHaveNoReplicas(t *testing.T) {
	for name, isValid := range map[string]bool{"alice": true, "alice-7": true, "alice-1": false, "nobody": false} {
		n := newNetwork(t, `steps: [{name: a, until: "wonByEntry['`+name+`'] > 0"}]`)
		addReplicas(&n.Spec)

		test, errs := nettest.New(n.test)
		if len(errs) > 0 {
			t.Fatal(errs)
		}
		if err := test.CheckNetwork(&n.Spec); (err == nil) != isValid {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}
