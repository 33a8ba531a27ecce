package eventlog

import (
	"iter"
	"slices"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// chunkWork is the cost of reading and decoding a chunk, in lookups.
const chunkWork = 5

// reader looks up the chunks for one query, and counts its work. After the first error it finds nothing.
type reader struct {
	store store.Store
	work  int // in lookups
	err   error
}

// chunks iterates over the chunks from low to high that have one of the terms.
func (r *reader) chunks(terms []term, low, high chunkID, descending bool) iter.Seq[chunkID] {
	return func(yield func(chunkID) bool) {
		seek, nearest := r.first, slices.Min[[]chunkID]
		if descending {
			seek, nearest = r.last, slices.Max[[]chunkID]
		}

		next := make([]chunkID, len(terms)) // of each term; 0: none
		for i, t := range terms {
			next[i] = seek(t, low, high)
		}

		for {
			found := slices.DeleteFunc(slices.Clone(next), func(id chunkID) bool { return id == 0 })
			if len(found) == 0 || !yield(nearest(found)) {
				return
			}

			id := nearest(found)
			if descending {
				high = id - 1
			} else {
				low = id + 1
			}

			for i, t := range terms {
				if next[i] == id {
					next[i] = seek(t, low, high)
				}
			}
		}
	}
}

// first returns the first chunk from low to high that has a term, or 0. No chunk has that id.
func (r *reader) first(t term, low, high chunkID) chunkID {
	if r.err != nil || low > high {
		return 0
	}
	r.work++

	var entries []store.Change
	entries, r.err = r.store.MetaRange([]byte(t.prefix()), low.key(""), 1)
	if len(entries) == 0 || r.err != nil {
		return 0
	}

	var id chunkID
	if id, r.err = idOf(t.prefix(), entries[0].Key); id > high {
		return 0
	}
	return id
}

// last is like first for the last chunk. The store reads only forward, so it bisects.
func (r *reader) last(t term, low, high chunkID) (last chunkID) {
	for next := r.first(t, low, high); next != 0; next = r.first(t, last+1, high) {
		last = next

		middle := last + (high-last)/2 + 1
		if later := r.first(t, middle, high); later != 0 {
			last = later
		} else {
			high = middle - 1
		}
	}

	return last
}

// chunk returns a chunk, which is empty if it was deleted meanwhile. The status of the log then shows that.
func (r *reader) chunk(id chunkID) (c chunk) {
	if r.err != nil {
		return c
	}
	r.work += chunkWork

	value, ok, err := r.store.Meta(id.key(chunkPrefix))
	if err == nil && ok {
		c, err = decodeChunk(id, value)
	}
	r.err = err

	return c
}

// delegationAt returns a delegation as it was at a position.
func (r *reader) delegationAt(p position, owner, validator types.PublicKey, head Head) staking.Position {
	terms := []term{delegationTerm(owner, validator)}

	for id := range r.chunks(terms, p.chunk(), positionOf(head.Height, maxIndex).chunk(), false) {
		for i, e := range r.chunk(id).events {
			if id.position(i) > p && e.Account == owner && e.Validator == validator {
				return e.Before
			}
		}
	}

	return head.Staking.Position(owner, validator)
}
