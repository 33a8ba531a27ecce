package store

import (
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

// FuzzEntry writes an arbitrary entry to the database and reads everything. Errors must be
// readable, and memory must be proportional to the stored data.
func FuzzEntry(f *testing.F) {
	c, err := openDiskStore(vfs.NewMem(), "/chain", true, &sizeBound{}, newFailStop(), testLogger)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = c.Close() })
	commitUpTo(f, c, 5)
	record := testCommit(3).Records[0]
	block := []byte{blockPrefix, 0, 0, 0, 0, 0, 0, 0, 5}
	for _, seed := range [][2][]byte{
		{{basePrefix}, {0, 0, 0, 0, 0, 0, 0, 2, statePrefix}}, {{basePrefix}, {0, 0, 0, 0, 0, 0, 0, 9, altStatePrefix}}, {{basePrefix}, {0, 0, 0, 0, 0, 0, 0, 0, 'x'}}, {{basePrefix}, {1}},
		{block, {0xff, 0xff, 0xff, 0xff}}, {block[:8], {}}, {append(block[:8:8], 7), {0, 0, 0, 1, 'b', 'c'}}, {append([]byte{blockPrefix}, make([]byte, 8)...), {0, 0, 0, 0}},
		{recordKey(nil, recordPrefix, record), {0, 0, 0, 0, 0, 0, 0, 3}}, {recordKey(nil, recordPrefix, record), make([]byte, 13)},
		{{statePrefix}, {}}, {{metaPrefix}, {1}}, {{'z'}, {1}},
	} {
		f.Add(seed[0], seed[1])
	}
	f.Fuzz(func(t *testing.T, key, value []byte) {
		db := c.db.(pebbleDatabase)
		was, there, err := db.get(key)
		if err == nil {
			err = db.Set(key, value, pebble.NoSync)
		}
		if err != nil {
			t.Fatal(err)
		}
		fuzzcheck.CheckAllocation(t, uint64(1<<20+64*len(value)), func() {
			err := c.loadHead()
			fuzzcheck.CheckError(t, err)
			if err == nil {
				_, _, err = c.Block(c.Head())
			}
			_, _, _, unplaced := c.RecordLocation(record)
			for _, err := range []error{
				err, unplaced, c.Blocks(1, func(uint64, []byte, []byte) bool { return true }), c.State(func(_, _ []byte) error { return nil }),
			} {
				fuzzcheck.CheckError(t, err)
			}
		})
		if there {
			err = db.Set(key, was, pebble.NoSync)
		} else {
			err = db.Delete(key, pebble.NoSync)
		}
		if err != nil {
			t.Fatal(err)
		}
	})
}
