package chain

import (
	"testing"

	"github.com/posnet/posnet/node/chain/equivocation"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func conflictingVotes(validator, round int) types.Evidence {
	first := types.Vote{Kind: types.Prevote, Height: 1, Round: uint32(round), Validator: types.PublicKey{byte(validator), byte(validator >> 8)}}
	second := first
	second.Block[0] = 1
	return types.Evidence{First: first, Second: second}
}

// A validator that equivocates often leaves room for the evidence against others.
func TestEvidenceLimits(t *testing.T) {
	db := store.NewMemory().Store
	pool, err := OpenEvidencePool(db)
	if err != nil {
		t.Fatal(err)
	}
	add := func(validator, round int) bool {
		added, err := pool.Add(conflictingVotes(validator, round))
		if err != nil {
			t.Fatal(err)
		}
		return added
	}
	if !add(1, 0) || add(1, 0) {
		t.Error("evidence must be added once")
	}
	for round := range 100 {
		add(1, round)
	}
	if pool.Len() != equivocation.MaxPerValidator || !add(2, 0) {
		t.Errorf("%d pieces of one validator", pool.Len())
	}
	if newest := pool.Newest(1); len(newest) != 1 || newest[0].First.Validator[0] != 2 {
		t.Errorf("the newest is %+v", newest)
	}
	for validator := range 1000 {
		for round := range 3 {
			add(validator, round)
		}
	}
	if pool.Len() != equivocation.MaxStored {
		t.Errorf("%d pieces in all", pool.Len())
	}
	again, err := OpenEvidencePool(db)
	if err != nil || again.Len() != equivocation.MaxStored || add(1, 0) {
		t.Errorf("%d pieces after a restart, %v", again.Len(), err)
	}
}

func TestNewerEvidenceReplacesTheOldest(t *testing.T) {
	db := store.NewMemory().Store
	add := func(validator int, height uint64, round int, want bool) *EvidencePool {
		t.Helper()
		pool, err := OpenEvidencePool(db)
		if err != nil {
			t.Fatal(err)
		}

		e := conflictingVotes(validator, round)
		e.First.Height = height
		e.Second.Height = height
		if added, err := pool.Add(e); added != want || err != nil {
			t.Fatalf("height %d, round %d: added is %v (%v)", height, round, added, err)
		}
		return pool
	}

	add(2, 1, 0, true)
	for height := uint64(1); height <= 30; height++ {
		add(1, height, 0, true)
	}
	add(1, 30, 1, false)
	list := add(1, 5, 0, false).Newest(100)

	if len(list) != 11 || list[0].First.Height != 30 || list[9].First.Height != 21 || list[10].First.Validator[0] != 2 {
		t.Errorf("the evidence is %+v", list)
	}
}
