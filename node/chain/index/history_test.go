package index

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func TestInvalidCursors(t *testing.T) {
	f := &fixture{t: t, db: store.NewMemory().Store}
	for i := range 4 {
		if i == 2 {
			f.open()
		}
		f.commit(transfer(0, 1, i), transfer(2, 3, i))
	}
	f.pruneBlock()
	f.work()
	f.work()

	at := func(height uint64, index int) string {
		return encodeCursor(network, account(0), positionOf(height, index))
	}
	if page, err := f.History(account(0), at(3, 0), 5); err != nil || len(page.Records) != 1 || !page.Index.Building {
		t.Errorf("a valid cursor: %+v, %v", page, err)
	}

	for _, test := range []struct{ cursor, want string }{
		{"<b>", "not issued"},
		{at(3, 0)[2:], "not issued"},
		{at(4, 0)[:16] + at(3, 0)[16:], "not issued"},
		{at(3, 1), "not issued"},
		{at(0, 0), "not issued"},
		{encodeCursor(types.Hash{1}, account(0), positionOf(3, 0)), "another network"},
		{encodeCursor(network, account(1), positionOf(3, 0)), "another account"},
		{at(1, 0), "has pruned: its oldest is block 2"},
		{at(2, 0), "still indexing the blocks below 3"},
		{at(5, 0), "only reached block 4"},
	} {
		if _, err := f.History(account(0), test.cursor, 5); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("cursor %s: got %v, want %q", test.cursor, err, test.want)
		}
	}
}

func FuzzCursor(f *testing.F) {
	f.Add(encodeCursor(network, account(0), positionOf(7, 3)))
	f.Add("00")

	f.Fuzz(func(t *testing.T, cursor string) {
		p, err := decodeCursor(network, account(0), cursor)
		if err == nil && !strings.EqualFold(encodeCursor(network, account(0), p), cursor) {
			t.Errorf("%q is accepted as position %d", cursor, p)
		}
	})
}

func TestPagesAreBoundedInBytes(t *testing.T) {
	f := newFixture(t, store.NewMemory().Store)
	large := types.Record{
		Type: types.Transfer, Sender: types.KeyedAccount(types.PublicKey{1}), Receiver: account(2), Data: make([]byte, 4096),
	}
	for i := range 6 {
		f.commit(append(slices.Repeat([]*types.Record{large.Finalize()}, 1900), transfer(0, 1, i))...)
	}
	f.catchUp()

	if records, pages := f.readAll(account(0), 1000); len(records) != 6 || pages != 2 {
		t.Errorf("small records in large blocks: %d in %d pages", len(records), pages)
	}

	page, err := f.History(account(2), "", 1000)
	if err != nil || len(page.Records) != maxPageBytes/len(large.Raw())+1 || page.Next == "" {
		t.Errorf("large records: %d, next %q, %v", len(page.Records), page.Next, err)
	}
}

// BenchmarkHistoryPage reads pages of 20 records from a chain on disk. Each record of a page is in
// another block of 1,000 records. Reading the blocks takes most of the time. Those of the newest page stay in the
// cache of the store, and so does much of the shorter chain.
func BenchmarkHistoryPage(b *testing.B) {
	const blockRecords = 1000

	for _, total := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("records=", total), func(b *testing.B) {
			data, err := store.Open(b.TempDir(), store.Identity{}, nil)
			if err != nil {
				b.Fatal(err)
			}
			defer data.Close()

			f := &fixture{t: b, db: data.Store}
			blocks := total / blockRecords
			for height := range blocks {
				records := make([]*types.Record, blockRecords)
				for i := range records {
					records[i] = transfer(0, i, height)
					records[i].Sender = types.KeyedAccount(types.PublicKey{byte(i)})
					records[i].Finalize()
				}
				f.commit(records...)
			}

			start := time.Now()
			f.open()
			f.catchUp()
			rate := float64(total) / time.Since(start).Seconds()

			for _, where := range []string{"newest", "anywhere"} {
				b.Run(where, func(b *testing.B) {
					for i := 0; b.Loop(); i++ {
						n := i % blockRecords
						var cursor string
						if where == "anywhere" {
							cursor = encodeCursor(network, account(n), positionOf(uint64(20+i*37%(blocks-20)), n))
						}

						if page, err := f.History(account(n), cursor, 20); err != nil || len(page.Records) != 20 {
							b.Fatalf("%d records, %v", len(page.Records), err)
						}
					}
					b.ReportMetric(rate, "indexed/s")
				})
			}
		})
	}
}
