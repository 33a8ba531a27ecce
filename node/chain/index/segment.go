package index

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain/accountfilter"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Keys in the metadata of the store. Sizes are in bytes.
const (
	rangeKey       = "xr" // -> first height 8 | last height 8 of the stored segments
	segmentPrefix  = "xs" // last height 8 -> first height 8 | the ids of the segment's terms, for its deletion
	postingsPrefix = "xp" // term id | inverted first height 8 -> postings, ascending

	termIDBytes  = 16 // of a hash: too many to find a second term with a given id
	postingBytes = 4  // a position, relative to the start of its segment
)

// A segment is stored when it reaches one of these limits. It contains whole blocks.
const (
	maxSegmentBlocks   = 1 << 10 // read again after a restart
	maxSegmentPostings = 1 << 16 // a query reads those of one account at once: 256 kB
	maxSegmentTerms    = 1 << 13 // keys in one write, for which a commit may have to wait
)

// position is the height of a block and the index of a record in it. Positions sort like the chain.
type position uint64

const (
	indexBits = 16
	maxIndex  = 1<<indexBits - 1

	_ = uint(maxIndex - types.MaxBlockRecords) // does not compile if an index can exceed its bits
)

func positionOf(height uint64, index int) position {
	return position(height<<indexBits | uint64(index))
}

func (p position) height() uint64 { return uint64(p >> indexBits) }

func (p position) index() int { return int(p & maxIndex) }

// term is something that can be looked up.
type term struct {
	kind byte // a types.AccountKind, or a letter
	key  [32]byte
}

// nonEmptyTerm has one posting for each block with a record other than its signers.
var nonEmptyTerm = term{kind: 'n'}

func hashTerm(block types.Hash) term { return term{kind: 'h', key: block} }

func accountTerm(a types.Account) term {
	t := term{kind: byte(a.Kind)}
	copy(t.key[:], a.Bytes())

	return t
}

func (t term) id() []byte {
	hash := types.SumHash([]byte{t.kind}, t.key[:])

	return hash[:termIDBytes]
}

// segment is the index of the blocks from first to last, in memory.
type segment struct {
	first    uint64
	last     uint64 // first-1 if it is empty
	postings map[term][]position
	size     int // number of postings
}

// newSegment returns an empty segment. It can grow up from a height, or down from the one below.
func newSegment(height uint64) *segment {
	return &segment{first: height, last: height - 1, postings: map[term][]position{}}
}

// add adds the block above the last one or below the first one.
func (s *segment) add(b *types.Block) {
	height := b.Header.Height
	s.first = min(s.first, height)
	s.last = max(s.last, height)

	s.post(hashTerm(b.Header.Hash()), positionOf(height, 0))
	if b.VisibleRecords() > 0 {
		s.post(nonEmptyTerm, positionOf(height, 0))
	}

	for i, r := range b.Records {
		first, second := accountfilter.Accounts(r)
		for _, account := range [...]types.Account{first, second} {
			if account.Kind != types.NoAccount {
				s.post(accountTerm(account), positionOf(height, i))
			}
		}
	}
}

func (s *segment) post(t term, p position) {
	s.postings[t] = append(s.postings[t], p)
	s.size++
}

func (s *segment) isFull(maxBlocks uint64) bool {
	return s.last+1-s.first >= maxBlocks || s.size >= maxSegmentPostings || len(s.postings) >= maxSegmentTerms
}

// encode returns the entries of the segment, sorted by key: Pebble inserts those faster.
func (s *segment) encode() []store.Change {
	changes := make([]store.Change, 0, len(s.postings)+2)
	terms := binary.BigEndian.AppendUint64(make([]byte, 0, 8+len(s.postings)*termIDBytes), s.first)

	for t, list := range s.postings {
		if !slices.IsSorted(list) { // the segment grew down, and has no readers
			slices.Sort(list)
		}

		value := make([]byte, 0, len(list)*postingBytes)
		for _, p := range list {
			value = binary.BigEndian.AppendUint32(value, uint32(p-positionOf(s.first, 0)))
		}

		id := t.id()
		terms = append(terms, id...)
		changes = append(changes, store.Change{Key: postingsKey(id, s.first), Value: value})
	}
	slices.SortFunc(changes, compareKeys)

	return append(changes, store.Change{Key: binary.BigEndian.AppendUint64([]byte(segmentPrefix), s.last), Value: terms})
}

func compareKeys(a, b store.Change) int { return bytes.Compare(a.Key, b.Key) }

// postingsKey inverts the height, so that a forward scan finds the newest segment first.
func postingsKey(id []byte, first uint64) []byte {
	key := append(make([]byte, 0, postingsKeyBytes), postingsPrefix...)

	return binary.BigEndian.AppendUint64(append(key, id...), ^first)
}

const postingsKeyBytes = len(postingsPrefix) + termIDBytes + 8

// storedPostings are the positions of one term in one stored segment, ascending.
type storedPostings struct {
	first uint64
	data  []byte
}

func decodePostings(entry store.Change) (storedPostings, error) {
	if len(entry.Key) != postingsKeyBytes || len(entry.Value)%postingBytes != 0 {
		return storedPostings{}, corruptError(entry.Key)
	}

	return storedPostings{first: ^binary.BigEndian.Uint64(entry.Key[postingsKeyBytes-8:]), data: entry.Value}, nil
}

func (s storedPostings) len() int { return len(s.data) / postingBytes }

func (s storedPostings) at(i int) position {
	return positionOf(s.first, 0) + position(binary.BigEndian.Uint32(s.data[i*postingBytes:]))
}

// storedSegment is an entry with segmentPrefix.
type storedSegment store.Change

func (s storedSegment) last() (uint64, error) {
	if len(s.Key) != len(segmentPrefix)+8 || len(s.Value)%termIDBytes != 8 {
		return 0, corruptError(s.Key)
	}

	return binary.BigEndian.Uint64(s.Key[len(segmentPrefix):]), nil
}

// first returns the first height of a segment whose last height is valid.
func (s storedSegment) first() uint64 { return binary.BigEndian.Uint64(s.Value) }

// deletions returns the changes that delete a segment whose last height is valid.
func (s storedSegment) deletions() []store.Change {
	changes := []store.Change{{Key: s.Key}}
	for id := range slices.Chunk(s.Value[8:], termIDBytes) {
		changes = append(changes, store.Change{Key: postingsKey(id, s.first())})
	}
	slices.SortFunc(changes, compareKeys)

	return changes
}

func encodeRange(first, last uint64) store.Change {
	value := binary.BigEndian.AppendUint64(nil, first)

	return store.Change{Key: []byte(rangeKey), Value: binary.BigEndian.AppendUint64(value, last)}
}

func decodeRange(value []byte) (first, last uint64, err error) {
	d := types.NewDecoder(value)
	first = d.Uint64()
	last = d.Uint64()
	if d.Finish() != nil || first == 0 || first > last+1 {
		return 0, 0, corruptError([]byte(rangeKey))
	}

	return first, last, nil
}

func corruptError(key []byte) error {
	return fmt.Errorf("invalid entry %.40x of the index: %w", key, blockmeta.ErrCorrupt)
}
