package requirements

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/testreport"
)

func requestsOf(exchanges []testreport.Exchange) string {
	var list []string
	for _, e := range exchanges {
		list = append(list, e.Request)
	}
	return lines(list...)
}

func TestFindingShowsItsMergesAndTheLatestView(t *testing.T) {
	runScenarios(t, nil, []scenario{{
		name: "two records of one merge, and one of another", failed: "pack: ",
		run: func(b *bench) error {
			named := samples()
			b.must(b.send(b.ctx, named["a"], named["b"]))
			b.sendSamples("c d")
			b.fail(difference{requirement: pack, records: b.ledger.records[:3]})

			want := lines("…merge…ada…bob…", "…merge…cy…", `{"op":"pool"}`, `{"op":"blocks"}`)
			expectText(b.t, "exchanges", requestsOf(b.findings.failed[pack].exchanges), want)
			return nil
		},
	}})
}

func TestOnlyAPaymentMayBeRejected(t *testing.T) {
	const dropped, kept = false, true

	var scenarios []scenario
	for _, test := range []struct {
		record string
		status int
		isKept bool
		failed string
	}{
		{"a", 400, dropped, "the status is 400, expected 202"},
		{"payment", 400, dropped, ""}, // the review judges its fate
		{"payment", 400, kept, "the status is 400, expected 202"},
		{"payment", 500, dropped, "the status is 500, expected 202"},
		{"overdraft", 400, dropped, ""},
		{"overdraft", 499, kept, ""},
		{"overdraft", 500, dropped, "the status is 500, expected 400"},
		{"first", 500, dropped, ""},
		{"first", 500, kept, "the status is 500, expected 202"},
	} {
		s := scenario{name: fmt.Sprintf("%s gets %d, kept=%v", test.record, test.status, test.isKept)}
		if test.failed != "" {
			s.failed = "pay: " + test.failed
		}

		s.server = func(s *student) {
			s.accept = func(records []object) int {
				s.pool = records[:count(test.isKept)]
				return test.status
			}
		}
		s.run = func(b *bench) error {
			b.subject = pay
			r := b.sendSamples(test.record)[0]

			want := samples()[test.record].fate
			if test.failed != "" { // one mistake must not cause a second finding
				want = mayPack
			}
			if r.fate != want || !r.isRejected {
				b.t.Errorf("got %+v, want a rejected record with the fate %v", r, want)
			}
			return nil
		}
		scenarios = append(scenarios, s)
	}
	runScenarios(t, nil, scenarios)
}

func TestSendContinuesWhileTheServerResponds(t *testing.T) {
	send := func(b *bench) error {
		b.subject = overdraft
		return b.send(b.ctx, samples()["overdraft"])
	}

	runScenarios(t, send, []scenario{
		{name: "the response is unreadable", server: responding(merge, "Hi"), failed: "overdraft: the response is not JSON…"},
		{name: "the connection ends", server: responding(merge, nil), failed: "overdraft: the connection ended…"},
		{name: "the server hangs", server: responding(merge), err: "no complete response…"},
		{name: "the server is gone", server: func(s *student) { s.hasCrashed = true }, err: "…no longer accepts connections"},
		{name: "the pool fails", server: responding(pool, `{"status":500}`), err: "the status is 500…"},
		{name: "the chain fails", server: responding(blocks, `{"status":500}`), err: "the status is 500…"},
		{name: "the check is interrupted", err: "…canceled", run: func(b *bench) error {
			b.interrupt()
			return send(b)
		}},
	})
}

func TestChainIsReadPageByPage(t *testing.T) {
	reading := func(firstBlock, wantBlocks int, wantRequests ...string) func(*bench) error {
		return func(b *bench) error {
			b.firstBlock = firstBlock
			chain, err := b.readChain(b.ctx)

			if len(chain) != wantBlocks {
				b.t.Errorf("got %d blocks, want %d", len(chain), wantBlocks)
			}
			if len(wantRequests) > 0 {
				b.expectRequests(wantRequests...)
			}
			return err
		}
	}

	runScenarios(t, nil, []scenario{
		{name: "no blocks", run: reading(0, 0, `{"op":"blocks"}`)},
		{name: "no pages", server: earlierBlocks(3), run: reading(0, 3, `{"op":"blocks"}`)},
		{name: "pages", server: all(earlierBlocks(4), paging), run: reading(1, 3, `…"start":1}}`, `…"start":3}}`, `…"start":4}}`)},
		{name: "too many pages", server: all(earlierBlocks(2*maxPages), paging), run: reading(0, 0), err: "the chain grows too fast…"},
	})
}

func TestWatchPollsUntilItsDeadline(t *testing.T) {
	waiting := func(limit time.Duration, want string) func(*bench) error {
		return func(b *bench) error {
			var progress []string
			b.options.OnWait = func(_ string, left time.Duration) { progress = append(progress, left.String()) }

			isDone, err := b.await(b.ctx, "nothing", limit, func() bool { return false })
			if isDone {
				b.t.Error("the wait has succeeded")
			}
			expectText(b.t, "time left before each observation", strings.Join(progress, " "), want)

			return err
		}
	}
	slowHost := func(s *student) { s.latency += time.Second }

	runScenarios(t, nil, []scenario{
		{name: "it slows down after four seconds", run: waiting(7*time.Second, "7s 6.75s … 3s 2.75s 750ms"), took: "7s"},
		{name: "it looks once after the deadline", run: waiting(-time.Second, "0s"), took: "0s"},
		{name: "the last look begins after the deadline", server: slowHost, run: waiting(time.Second, "1s 0s")},
		{name: "the server fails", server: responding(pool, nil), run: waiting(time.Minute, "1m0s"), err: "the connection ended…"},
		{name: "the check is interrupted", err: "context canceled", took: "100ms", run: func(b *bench) error {
			b.student.later(100*time.Millisecond, b.interrupt)
			return waiting(time.Minute, "1m0s")(b)
		}},
	})
}

func TestAcceptedRecordsMustArrive(t *testing.T) {
	expecting := func(names string) func(*bench) error {
		return func(b *bench) error {
			records := b.sendSamples(names)
			b.must(b.expectArrival(b.ctx, batch, records...))

			return b.expectArrival(b.ctx, trigger, records...) // a loss is reported only once
		}
	}
	placeholder := replacing(pool, `"prev_hash":null`, `"prev_hash":""`)
	keepPool := taking(func(pool []object) (_, _ []object) { return pool, pool })

	runScenarios(t, expecting("a"), []scenario{
		{name: "at once", took: "0s"},
		{name: "later", server: mergingAfter(900 * time.Millisecond), took: "1s"},
		{name: "never", server: forgetRecords, failed: "batch: …neither in the pool nor in a block", took: "13s"},
		{name: "never, as before", server: forgetRecords, earlier: batch, took: "0s"},
		{name: "never, like a single record", server: forgetRecords, earlier: pooled, failed: "batch: …", took: "0s"},
		{name: "only until the next one", server: replacePool, run: expecting("a b"), failed: "pooled: a record has disappeared…"},
		{name: "with a hash", server: placeholder, failed: `fields: "prev_hash" is the string "", expected null`},
		{name: "with the hash of its block", server: all(placeholder, dueAt(1), keepPool)},
	})
}

func TestDifferenceCountsOnlyIfItLasts(t *testing.T) {
	reviewing := func(names string) func(*bench) error {
		return func(b *bench) error { return b.review(b.ctx, b.sendSamples(names)) }
	}
	keeping := func(size int) func(*student) {
		return taking(func(pool []object) (_, _ []object) { return pool[:size], nil })
	}
	noBalances := paysIf(func(_, _ float64) bool { return true })

	runScenarios(t, reviewing("a b c"), []scenario{
		{name: "all are packed", met: "mint clear items", open: pack, took: "0s"},
		{name: "they were one pool", met: pack, run: func(b *bench) error {
			bind(b.sendSamples("a b c")[:2]...)
			return b.review(b.ctx, b.ledger.records)
		}},
		{name: "only one was bound", open: pack, run: func(b *bench) error {
			bind(b.sendSamples("a b c")[0])
			return b.review(b.ctx, b.ledger.records)
		}},
		{name: "the block comes later", server: miningFor(900 * time.Millisecond), met: mint, took: "1s"},
		{name: "two records are lost", server: keeping(1), failed: "pack: …", took: "3s"},
		{name: "records are lost again", server: keeping(1), earlier: pack, took: "0s"},
		{name: "no mint is packed", server: loseBlocks, failed: "mint: …", open: "mint clear items", err: stalled, took: "3s"},
		{name: "a block is final", server: noBalances, run: reviewing("overdraft b c"), failed: "overdraft: …", took: "0s"},
		{name: "a final difference hides no other", server: all(noBalances, keeping(2)), run: reviewing("overdraft b c"),
			failed: lines("pack: …", "overdraft: …"), took: "3s"},
		{name: "a record stays in the pool", failed: "clear: …", took: "13s", run: func(b *bench) error {
			records := b.sendSamples("a")
			b.must(b.review(b.ctx, records))

			if !b.ledger.hasLeftovers() || len(b.ledger.waiting()) > 0 {
				b.t.Error("the record is no leftover")
			}
			return nil
		}},
	})
}

func TestOverdueBlockIsExplained(t *testing.T) {
	overdue := func(names string) func(*bench) error {
		return func(b *bench) error {
			b.sendSamples(names)
			b.must(b.observe(b.ctx))

			return b.failToBuild(b.ctx, trigger)
		}
	}

	runScenarios(t, overdue("a b c"), []scenario{
		{name: "the records wait", server: noBuilder, err: stalled, failed: "trigger: a block is due…(waited 13s)",
			run: func(b *bench) error {
				err := overdue("a b c")(b)
				expectText(b.t, "merges", requestsOf(b.findings.failed[trigger].exchanges[:2]), lines("…ada…", "…cy…"))

				return err
			}},
		{name: "the records are gone", server: loseBlocks, err: stalled, failed: "mint: …"},
		{name: "only other records wait", server: earlierRecords(1), run: overdue(""), err: "other records stay in the pool…"},
	})
}
