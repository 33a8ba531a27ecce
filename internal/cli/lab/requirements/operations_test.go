package requirements

import (
	"strings"
	"testing"
	"time"
)

func TestConnectWaitsForAStartingServer(t *testing.T) {
	startingAfter := func(d time.Duration) func(*student) {
		return func(s *student) { s.startsAt = time.Now().Add(d) }
	}
	run := func(b *bench) error { return (&operations{driver: b.driver}).connect(b.ctx) }

	runScenarios(t, run, []scenario{
		{name: "it listens", met: connect, took: "0s"},
		{name: "it starts soon", server: startingAfter(100 * time.Millisecond), met: connect, took: "125ms"},
		{name: "it starts in time", server: startingAfter(5 * time.Second), met: connect},
		{name: "it starts too late", server: startingAfter(6 * time.Second), open: connect,
			err: "no server is at the URL after 5s…(refused)"},
		{name: "the check is interrupted", server: startingAfter(time.Second), err: "context canceled", run: func(b *bench) error {
			b.interrupt()
			return run(b)
		}},
	})
}

func TestPoolIsRequestedTwice(t *testing.T) {
	closeEach := onRequest("", func(_ *student, _ object, correct func() []any) []any { return append(correct(), nil) })

	runScenarios(t, func(b *bench) error { return (&operations{driver: b.driver}).checkPool(b.ctx) }, []scenario{
		{name: "the solution", met: pool},
		{name: "one request per connection", server: closeEach, failed: "pool: the connection ended…"},
		{name: "an error", server: responding(pool, `{"status":501}`), err: "the status is 501…", open: pool},
	})
}

func TestBlocksAreReadToTheEnd(t *testing.T) {
	const (
		whole  = `{"op":"blocks"}`
		status = `{"op":"status"}`
	)
	node := responding("status", `{"status":200,"response":{"network":"demo","networkId":"ab"}}`)

	reading := func(firstBlock int, note string, requests ...string) func(*bench) error {
		return func(b *bench) error {
			err := (&operations{driver: b.driver}).checkBlocks(b.ctx)
			b.expectRequests(requests...)

			if b.firstBlock != firstBlock || b.isNode != (note != "") || len(b.findings.notes) != count(b.isNode) {
				b.t.Fatalf("later reads begin at %d, and the notes are %v", b.firstBlock, b.findings.notes)
			}
			if b.isNode && !strings.Contains(b.findings.notes[0].String(), note) {
				b.t.Errorf("got the note %q", b.findings.notes[0])
			}
			return err
		}
	}

	runScenarios(t, nil, []scenario{
		{name: "no blocks", run: reading(0, "", whole), met: blocks},
		{name: "no pages", server: earlierBlocks(3), run: reading(0, "", whole), met: blocks},
		{name: "pages", server: all(earlierBlocks(3), paging), met: blocks,
			run: reading(3, "", whole, `…"start":2}}`, `…"start":3}}`, status)},
		{name: "a node", server: all(paging, node), run: reading(0, "node of the posnet network demo", whole, status), met: blocks},
	})
}

func TestFirstRecordMustWaitInOnePool(t *testing.T) {
	run := func(b *bench) error {
		o := &operations{driver: b.driver}
		return runAll(b.ctx, o.checkMerge, o.checkPooled)
	}
	poolPerConnection := func(s *student) { s.onConnect = func() { s.pool = s.pool[:0] } }
	forgetOwnRecords := func(s *student) {
		s.onConnect = func() { s.dropFromPool(func(r object) bool { return r["receiver"] != "x" }) }
	}

	runScenarios(t, run, []scenario{
		{name: "it waits", met: "merge pooled fields", sent: "1 at 0s", took: "0s"},
		{name: "it completes a block", server: earlierRecords(2), met: pooled, sent: "2 at 0s"},
		{name: "each record completes one", server: dueAt(1), failed: "pooled: each record goes into a block at once", sent: "3 at 0s"},
		{name: "it is rejected", server: responding(merge, `{"status":400}`), err: "the status is 400…", open: merge},
		{name: "it is lost", server: forgetRecords, err: stalled, failed: "pooled: …", open: "pooled fields"},
		{name: "each connection has a pool", server: poolPerConnection, failed: "pooled: a second connection…", sent: "1 at 0s, 1 at 3s"},
		{name: "other records can explain its absence", server: all(earlierRecords(1), forgetOwnRecords), met: pooled, took: "0s"},
		{name: "a greeting looks like an empty pool", met: pooled, sent: "1 at 0s", took: "250ms", server: func(s *student) {
			isNew := false
			s.onConnect = func() { isNew = len(s.pool) > 0 }
			onRequest(pool, func(_ *student, _ object, correct func() []any) []any {
				if isNew {
					isNew = false
					return []any{`{"status":200,"response":{"pool":[]}}`}
				}
				return correct()
			})(s)
		}},
	})
}

func TestStartIsOptional(t *testing.T) {
	withEmptyArgs := func(response string) func(*student) {
		return all(earlierBlocks(2), onRequest(blocks, func(_ *student, args object, correct func() []any) []any {
			if args != nil && len(args) == 0 {
				return []any{response}
			}
			return correct()
		}))
	}
	run := func(b *bench) error {
		return runAll(b.ctx, b.observe, (&operations{driver: b.driver}).checkOptionalStart)
	}

	runScenarios(t, run, []scenario{
		{name: "all blocks", server: earlierBlocks(2)},
		{name: "the first page", server: all(earlierBlocks(3), paging)},
		{name: "too few blocks", server: withEmptyArgs(`{"status":200,"response":{"blocks":[{"items":[]}]}}`),
			failed: "start: without start, the list has 1 of 2 blocks"},
		{name: "an error", server: withEmptyArgs(`{"status":500}`), err: "the status is 500…"},
		{name: "earlier pages are not read again", server: withEmptyArgs(`{"status":500}`), run: func(b *bench) error {
			b.firstBlock = 1
			return run(b)
		}},
	})
}

func TestMergeIsSentWithoutArgsAndWithoutPool(t *testing.T) {
	run := func(b *bench) error { return (&operations{driver: b.driver}).checkError(b.ctx) }

	runScenarios(t, run, []scenario{
		{name: "both get status 500", met: missing, run: func(b *bench) error {
			defer b.expectRequests(`{"op":"merge"}`, `{"op":"merge","args":{}}`)
			return run(b)
		}},
		{name: "they are accepted", server: responding(merge, `{"status":202}`), err: "the status is 202, expected 500", open: missing},
	})
}
