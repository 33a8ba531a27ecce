package eventlog

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func TestOrphanDeletions(t *testing.T) {
	chunkAt := func(height uint64) (entry store.Change, deletions []store.Change) {
		entries := blockEntries(&types.Header{Height: height}, []staking.Event{{Kind: staking.EventSlash, Slash: &staking.Slash{}}})
		for _, e := range slices.Concat(entries[1:], entries[:1]) { // the postings, and then the chunk
			deletions = append(deletions, store.Change{Key: e.Key})
		}
		return entries[0], deletions
	}
	fifth, ofFifth := chunkAt(5)
	sixth, ofSixth := chunkAt(6)
	invalidKey := store.Change{Key: []byte(chunkPrefix)}
	invalidSixth := store.Change{Key: sixth.Key}

	for name, tt := range map[string]struct {
		second   store.Change
		earliest uint64
		want     []store.Change
		err      error
	}{
		"both blocks remain":             {second: sixth, earliest: 5},
		"one is pruned":                  {second: sixth, earliest: 6, want: ofFifth},
		"both are pruned":                {second: sixth, earliest: 7, want: slices.Concat(ofFifth, ofSixth)},
		"an invalid key":                 {second: invalidKey, earliest: 6, err: blockmeta.ErrCorrupt},
		"an invalid key is not reached":  {second: invalidKey, earliest: 5},
		"invalid events":                 {second: invalidSixth, earliest: 7, err: blockmeta.ErrCorrupt},
		"invalid events are not reached": {second: invalidSixth, earliest: 6, want: ofFifth},
	} {
		got, err := orphanDeletions([]store.Change{fifth, tt.second}, tt.earliest)
		if !reflect.DeepEqual(got, tt.want) || !errors.Is(err, tt.err) {
			t.Errorf("%s: got %x and %v, want %x", name, got, err, tt.want)
		}
	}
}
