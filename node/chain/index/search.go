package index

import (
	"sort"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// maxSegmentsPerRead limits the postings that a search has in memory: at most 15 MB.
const maxSegmentsPerRead = 32

// search collects positions from high down to low, both inclusive.
type search struct {
	low   position
	high  position
	limit int
	found []position
}

// collect adds the matching postings of the segment that begins at a height, and continues below it.
func (s *search) collect(first uint64, count int, at func(int) position) {
	end := sort.Search(count, func(i int) bool { return at(i) > s.high })
	for i := end - 1; i >= 0 && at(i) >= s.low && len(s.found) < s.limit; i-- {
		s.found = append(s.found, at(i))
	}

	s.high = min(s.high, positionOf(max(first, 1), 0)-1)
}

// find returns the positions of a term from high down to the block from, at most limit.
func (x *Index) find(t term, from uint64, high position, limit int) ([]position, error) {
	s := search{low: positionOf(from, 0), high: high, limit: limit}

	x.mu.RLock()
	list := x.newest.postings[t]
	s.collect(x.newest.first, len(list), func(i int) position { return list[i] })
	x.mu.RUnlock()

	// One segment suffices for a busy account, whose postings are long.
	for count := 1; len(s.found) < limit && s.high >= s.low; count = min(2*count, maxSegmentsPerRead) {
		key := postingsKey(t.id(), s.high.height())
		entries, err := x.store.MetaRange(key[:len(key)-8], key[len(key)-8:], count)
		if err != nil {
			return nil, err
		}

		for _, entry := range entries {
			postings, err := decodePostings(entry)
			if err != nil {
				return nil, err
			}
			s.collect(postings.first, postings.len(), postings.at)
		}

		if len(entries) < count {
			break
		}
	}

	return s.found, nil
}

// AccountBlocks returns the heights of the blocks with records of an account, the newest first. It searches from one
// height up to another or to the end of the index, and returns the last height that it has searched. That is below
// from if the index does not have that block.
func (x *Index) AccountBlocks(account types.Account, from, to uint64) (heights []uint64, last uint64, err error) {
	status := x.Status()
	if from < status.From {
		return nil, 0, nil
	}

	last = min(to, status.Head)
	for height := last; height >= from; {
		found, err := x.find(accountTerm(account), from, positionOf(height, maxIndex), 1)
		if err != nil {
			return nil, 0, err
		}
		if len(found) == 0 {
			break
		}

		heights = append(heights, found[0].height())
		height = found[0].height() - 1
	}

	if from < x.Status().From { // pruned meanwhile
		return nil, 0, nil
	}
	return heights, last, nil
}

// BlockHeight returns the height of the block with a hash.
func (x *Index) BlockHeight(hash types.Hash) (uint64, error) {
	status := x.Status()
	found, err := x.find(hashTerm(hash), status.From, positionOf(status.Head, 0), 1)

	switch {
	case err != nil:
		return 0, err
	case len(found) > 0:
		return found[0].height(), nil
	case status.Complete:
		return 0, errdefs.NotFound.Errorf("there is no block with hash %s: the newest has height %d", hash, status.Head)
	}

	older := "has pruned older ones"
	if status.Building {
		older = "is still indexing older ones: try again later"
	}
	err = errdefs.NotFound.Errorf("no block from height %d on has hash %s, and this node %s", status.From, hash, older)
	return 0, errdefs.Missing{Height: status.From - 1}.Wrap(err)
}

// NonEmptyBlocks returns the heights of the blocks with records up to a height, the newest first, at most limit.
func (x *Index) NonEmptyBlocks(height uint64, limit int) ([]uint64, error) {
	status := x.Status()
	found, err := x.find(nonEmptyTerm, status.From, positionOf(min(height, status.Head), 0), limit)
	if err != nil {
		return nil, err
	}
	if len(found) < limit && status.Building { // a short list would look like the end of the chain
		return nil, buildingError(status.From)
	}

	heights := make([]uint64, len(found))
	for i, p := range found {
		heights[i] = p.height()
	}

	return heights, nil
}

func buildingError(from uint64) error {
	return errdefs.Unavailable.Errorf("this node is still indexing the blocks below %d: try again, or use another node",
		from)
}
