package admission

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

func TestGossipIsCombinedOnlyUnderLoad(t *testing.T) {
	suitetest.Long(t)

	const records = 1000

	for name, c := range map[string]struct {
		interval time.Duration
		slack    time.Duration
		combines bool
	}{
		"load":           {interval: time.Millisecond, slack: time.Hour, combines: true},
		"no load":        {interval: time.Second / promptGossipRate, slack: time.Hour},
		"a block is due": {interval: time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, f *fixture) {
				var messages atomic.Int64
				f.Gossip = func([]byte) { messages.Add(1) }
				f.CombineGossip(c.slack)

				for nonce := range uint64(records) {
					if err := f.submit(f.transfer("alice", 1, nonce)); err != nil {
						t.Fatal(err)
					}
					time.Sleep(c.interval)
				}

				if n := messages.Load(); c.combines && n > records/10 || !c.combines && n != records {
					t.Errorf("%d messages for %d records", n, records)
				}
			})
		})
	}
}

// Each record is sent once, in order and in time.
func TestOutboxProperties(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { rapid.SyncTest(t, checkOutbox) })
}

func checkOutbox(t *rapid.T) {
	var due time.Time
	var added uint64
	var sent atomic.Uint64

	o := newOutbox(clock.System{}, func(message []byte) {
		records, err := types.DecodeRecords(message)
		if err != nil {
			t.Error(err)
		}

		for _, r := range records {
			if place, waited := sent.Add(1), time.Since(r.Time.Std()); r.Amount != place || waited > maxGossipDelay {
				t.Errorf("record %d is sent in place %d after %v", r.Amount, place, waited)
			}
		}
	}, func([]*types.Record) {})
	expectWaiting := func(most uint64) {
		synctest.Wait()
		if waiting := added - sent.Load(); waiting > most {
			t.Fatalf("%d records wait, want at most %d", waiting, most)
		}
	}

	t.Repeat(map[string]func(*rapid.T){
		"add": func(t *rapid.T) {
			for range rapid.IntRange(1, maxGossipRecords/4).Draw(t, "requests") {
				added++
				r := mint(added)
				r.Time = types.TimeOf(time.Now())
				o.add([]*types.Record{r.Finalize()})
			}
			expectWaiting(maxGossipRecords)
		},
		"sleep": func(t *rapid.T) { time.Sleep(time.Duration(rapid.IntRange(1, 100).Draw(t, "ms")) * time.Millisecond) },
		"slack": func(t *rapid.T) {
			slack := time.Duration(rapid.IntRange(0, 200).Draw(t, "ms")) * time.Millisecond
			due = time.Now().Add(slack)
			o.setSlack(slack)
		},
		"": func(*rapid.T) {
			if !time.Now().Before(due) {
				expectWaiting(0)
			}
		},
	})

	time.Sleep(maxGossipDelay)
	expectWaiting(0)
}
