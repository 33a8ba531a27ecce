package resources

import (
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/genesis"
)

func terms(validators ...genesis.Validator) []spreadTerm {
	return append(spreadByStake(validators), spreadByCount(validators)...)
}

func TestWeights(t *testing.T) {
	got := terms(genesis.Validator{Name: "a", Stake: 2}, genesis.Validator{Name: "b", Stake: 6}, genesis.Validator{Name: "c", Stake: 2})

	want := []spreadTerm{
		{Weight: 60, Names: []string{"b"}},
		{Weight: 20, Names: []string{"a", "c"}},
		{Weight: 33, Names: []string{"a", "b", "c"}, IsRest: true},
		{Weight: 8, IsRest: true, PerZone: true},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}

func TestKubernetesAcceptsAllWeights(t *testing.T) {
	for _, count := range []int{1, 30, 200} {
		for _, term := range terms(slices.Repeat([]genesis.Validator{{Stake: 1}}, count)...) {
			if term.Weight < 1 || term.Weight > 100 {
				t.Errorf("%d validators have a term with the weight %d", count, term.Weight)
			}
		}
	}
}
