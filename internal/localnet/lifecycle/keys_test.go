package lifecycle

import (
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestHasNewKeys(t *testing.T) {
	for name, tt := range map[string]struct {
		stored *genesis.Genesis
		files  Files
		want   bool
	}{
		"new network":                   {nil, Files{}, true},
		"interrupted creation":          {nil, Files{HasKeys: true}, true},
		"new validator":                 {&genesis.Genesis{}, Files{}, true},
		"intact validator":              {&genesis.Genesis{}, Files{HasKeys: true, HasData: true}, false},
		"validator that lost its votes": {&genesis.Genesis{}, Files{HasKeys: true}, false},
	} {
		if got := HasNewKeys(tt.stored, tt.files); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestSplitLost(t *testing.T) {
	members := []Files{
		{Name: "complete", HasKeys: true, HasData: true},
		{Name: "wiped", HasKeys: true},
		{Name: "only-data", HasData: true},
		{Name: "empty"},
		{Name: "leaving", HasKeys: true},
		{Name: "leaving-only-data", HasData: true},
	}

	intact, lost := SplitLost(members, []string{"complete", "wiped", "only-data", "empty"})
	if want := []string{"complete", "wiped", "only-data", "leaving"}; !slices.Equal(intact, want) {
		t.Errorf("%q are intact, want %q", intact, want)
	}
	if want := []string{"empty", "leaving-only-data"}; !slices.Equal(lost, want) {
		t.Errorf("%q are lost, want %q", lost, want)
	}
}

func TestIsPlanned(t *testing.T) {
	plan := []topology.Node{{Keys: topology.Keys{Sign: types.PublicKey{1}, VRF: types.PublicKey{2}}}}

	if !IsPlanned(types.PublicKey{1}, plan) || IsPlanned(types.PublicKey{2}, plan) {
		t.Error("the signing key does not decide")
	}
}

func TestStakesOf(t *testing.T) {
	set := message.Validators{Validators: []message.Validator{
		{Name: "a", EffectiveStake: 1, Stake: 2}, {Name: "b", EffectiveStake: 5}, {Name: "b", Stake: 6},
	}}
	want := Stakes{Network: types.Hash{1}, Effective: map[string]uint64{"a": 1, "b": 5}, Upcoming: map[string]uint64{"a": 2, "b": 6}}

	if got := StakesOf(types.Hash{1}, set); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// The absent validator has 10 tokens. The others are a quorum with 21, and none with 20.
func TestContinuesWithout(t *testing.T) {
	stakes := func(others uint64) map[string]uint64 { return map[string]uint64{"absent": 10, "a": 1, "b": others - 1} }
	manifest := func(others uint64) []topology.Validator {
		return []topology.Validator{{Name: "absent", Stake: 10}, {Name: "a", Stake: others}}
	}

	for name, tt := range map[string]struct {
		effective, upcoming uint64
		manifest            []topology.Validator
		want                bool
	}{
		"always a quorum":              {21, 21, manifest(21), true},
		"none now":                     {20, 21, manifest(21), false},
		"none after the next block":    {21, 20, manifest(21), false},
		"none with the last manifest":  {21, 21, manifest(20), false},
		"the last manifest is unknown": {21, 21, nil, true},
	} {
		s := Stakes{Effective: stakes(tt.effective), Upcoming: stakes(tt.upcoming)}
		if got := s.ContinuesWithout([]string{"absent"}, tt.manifest); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
