package rollout

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Package converge tests the rules. This test covers the conversion of arguments and results.
func TestDeprecatedFunctions(t *testing.T) {
	large, small := NewStakeRange("a", 100, 90), NewStakeRange("b", 10)
	if b := NewBudget([]StakeRange{large, small}); !slices.Equal(b.Critical, []string{"a"}) || b.MaxUnavailable != 1 {
		t.Errorf("the budget is %+v", b)
	}

	n := Network{Validators: []Validator{
		{StakeRange: large, Online: true, Pod: PodOld},
		{StakeRange: small, Online: true, Pod: PodOld},
	}}
	if s := NextStep(n); !slices.Equal(s.Apply, []string{"b"}) {
		t.Errorf("the step is %+v", s)
	}

	n.OrphanedStake = 40
	if s := NextStep(n); len(s.Apply) > 0 || !strings.Contains(s.BlockedReason, "Waiting for more validators") {
		t.Errorf("with orphaned stake, the step is %+v", s)
	}

	key := types.PublicKey{1}
	changes := NewChanges(Stakes{
		Chain:   message.Validators{Validators: []message.Validator{{Name: "a", Key: key, Stake: 1, EffectiveStake: 1}}},
		Desired: []genesis.Validator{{Name: "a", Key: key, Stake: 2}},
		Online:  map[types.PublicKey]bool{key: true},
	})
	if len(changes.Send) != 1 || changes.Send[0].Stake != 2 {
		t.Errorf("the changes are %+v", changes)
	}
}
