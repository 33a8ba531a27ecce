package voteaudit

import (
	"maps"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/types"
)

func TestTableAgreesWithAMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var table voteTable
		plain := map[int]types.Hash{}
		blocks := rapid.ByteMax(rapid.Byte().Draw(t, "highest block"))

		for range rapid.IntRange(0, 3*types.MaxValidators).Draw(t, "votes") {
			validator := rapid.IntRange(0, types.MaxValidators-1).Draw(t, "validator")
			want, hasVoted := plain[validator]
			if got, ok := table.get(validator); got != want || ok != hasVoted {
				t.Fatalf("validator %d has %v (%v), want %v (%v)", validator, got, ok, want, hasVoted)
			}

			if !hasVoted {
				plain[validator] = types.Hash{blocks.Draw(t, "block")}
				table.set(validator, plain[validator])
			}
		}

		if got := maps.Collect(table.all); !maps.Equal(got, plain) {
			t.Fatalf("got %v, want %v", got, plain)
		}
	})
}
