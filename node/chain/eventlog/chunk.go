package eventlog

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Keys in the metadata of the store. Integers have 8 bytes, and are big-endian.
const (
	// Prefix begins all keys of the log.
	Prefix = "y"

	chunkPrefix   = Prefix + "c" // + chunk id: the time of the block, and events
	postingPrefix = Prefix + "p" // + term + chunk id: empty; an event of the chunk has the term
	rangeKey      = Prefix + "r" // the first and last of the newest blocks that were stored with their events
	filledKey     = Prefix + "f" // the blocks up to this height have got their events by re-execution
	floorKey      = Prefix + "l" // the blocks below this height have come from peers without their events
	attemptsKey   = Prefix + "a" // the number of consecutive starts that began a re-execution and did not finish it
)

const (
	// indexBits suffices for the events of a block: 3 for each of 50,000 records, and 9 for each of as many settlements.
	indexBits = 20
	maxIndex  = 1<<indexBits - 1
	maxHeight = 1<<(64-indexBits) - 2

	// chunkEvents is the number of events in a full chunk. A lookup decodes them all, which takes some microseconds.
	chunkEvents = 64
	// minEventBytes is less than any encoded event.
	minEventBytes = 128
)

// position orders all events of a chain: a height, and the index of an event in its block.
type position uint64

func positionOf(height uint64, index int) position {
	return position(height<<indexBits | uint64(index))
}

func (p position) height() uint64 { return uint64(p >> indexBits) }

func (p position) index() uint32 { return uint32(p & maxIndex) }

func (p position) chunk() chunkID { return chunkID(p / chunkEvents) }

// chunkID orders the chunks of a chain.
type chunkID uint64

func (id chunkID) position(offset int) position { return position(id)*chunkEvents + position(offset) }

func (id chunkID) key(prefix string) []byte {
	return binary.BigEndian.AppendUint64([]byte(prefix), uint64(id))
}

// idOf returns the id at the end of a key with a prefix.
func idOf(prefix string, key []byte) (chunkID, error) {
	if len(key) != len(prefix)+8 {
		return 0, fmt.Errorf("invalid key %.80x of events: %w", key, blockmeta.ErrCorrupt)
	}

	return chunkID(binary.BigEndian.Uint64(key[len(prefix):])), nil
}

// chunk is consecutive events of one block.
type chunk struct {
	id     chunkID
	time   types.Time
	events []staking.Event
}

func (c *chunk) encode() []byte {
	e := types.NewEncoder("", 12+2*minEventBytes*len(c.events))
	e.Uint64(uint64(c.time))
	e.Uint32(uint32(len(c.events)))
	for i := range c.events {
		c.events[i].Encode(e)
	}

	return e.Data()
}

func decodeChunk(id chunkID, value []byte) (chunk, error) {
	d := types.NewDecoder(value)
	c := chunk{id: id, time: types.Time(d.Uint64())}
	c.events = make([]staking.Event, d.Count(minEventBytes, chunkEvents))
	for i := range c.events {
		c.events[i].Decode(d)
	}

	if err := d.Finish(); err != nil {
		return chunk{}, fmt.Errorf("cannot read the events of block %d: %w: %w",
			id.position(0).height(), err, blockmeta.ErrCorrupt)
	}
	return c, nil
}

// postings returns the keys by which queries find the chunk, sorted.
func (c *chunk) postings() (keys [][]byte) {
	terms := map[term]bool{}
	for i := range c.events {
		addTerms(terms, &c.events[i])
	}

	for _, t := range slices.Sorted(maps.Keys(terms)) {
		keys = append(keys, c.id.key(t.prefix()))
	}
	return keys
}

// blockEntries returns the entries for the events of a block. A reward has none, because every block can have one.
func blockEntries(h *types.Header, events []staking.Event) (entries []store.Change) {
	c := chunk{id: positionOf(h.Height, 0).chunk(), time: h.Time}

	for i := range events {
		if events[i].Kind != staking.EventReward {
			c.events = append(c.events, events[i])
		}
		if len(c.events) == 0 || len(c.events) < chunkEvents && i < len(events)-1 {
			continue
		}

		entries = append(entries, store.Change{Key: c.id.key(chunkPrefix), Value: c.encode()})
		for _, key := range c.postings() {
			entries = append(entries, store.Change{Key: key, Value: []byte{}})
		}

		c.id++
		c.events = c.events[:0]
	}

	return entries
}

// forEachChunk calls visit with the encoded chunks of a height.
func forEachChunk(db store.Store, height uint64, visit func(id chunkID, value []byte) error) error {
	for id := positionOf(height, 0).chunk(); ; id++ {
		value, ok, err := db.Meta(id.key(chunkPrefix))
		if err == nil && ok {
			err = visit(id, value)
		}
		if err != nil || !ok {
			return err
		}
	}
}

// Deletions returns the changes that delete the events of a block.
func Deletions(db store.Store, height uint64) (deletions []store.Change, err error) {
	err = forEachChunk(db, height, func(id chunkID, value []byte) error {
		changes, err := chunkDeletions(id, value)
		deletions = append(deletions, changes...)
		return err
	})

	return deletions, err
}

func chunkDeletions(id chunkID, value []byte) (deletions []store.Change, err error) {
	c, err := decodeChunk(id, value)
	for _, key := range append(c.postings(), id.key(chunkPrefix)) {
		deletions = append(deletions, store.Change{Key: key})
	}

	return deletions, err
}

// StoredSize returns the approximate bytes that the events of a block take in the store.
func StoredSize(db store.Store, height uint64) (bytes uint64, err error) {
	err = forEachChunk(db, height, func(_ chunkID, value []byte) error {
		bytes += 2 * uint64(len(value)) // the postings take about as much as the chunk
		return nil
	})

	return bytes, err
}
