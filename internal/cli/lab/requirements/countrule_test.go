package requirements

import (
	"testing"
	"time"
)

func TestFirstBlockIsBuiltRecordByRecord(t *testing.T) {
	run := func(b *bench) error {
		b.sendSamples("a")
		return newCountRule(b.driver).checkThreshold(b.ctx)
	}
	emptyBlock := func(s *student) { s.later(1100*time.Millisecond, func() { s.store([]object{}) }) }

	runScenarios(t, run, []scenario{
		{name: "the solution", sent: "2 at 0s, 1 at 4s", met: "build wait pack mint", took: "4s"},
		{name: "an earlier record is flushed first", server: earlierRecords(1), sent: "4 at 0s, 1 at 4s", met: "build wait"},
		{name: "two records make a block", server: dueAt(2), failed: "wait: …fewer than three records", open: wait},
		{name: "an empty block comes", server: emptyBlock, failed: "wait: the chain has grown…", open: wait},
		{name: "a node may build one", server: emptyBlock, met: wait, run: func(b *bench) error {
			b.isNode = true
			return run(b)
		}},
		{name: "another client completes the pool", doubt: "another client…", open: wait, server: func(s *student) {
			s.later(1100*time.Millisecond, func() { all(earlierRecords(1), (*student).buildIfDue)(s) })
		}},
		{name: "four records are needed", server: dueAt(4), sent: "2 at 0s, 1 at 4s, 1 at 17s",
			failed: "build: a block is due…", met: mint},
		{name: "the search ends at six records", server: noBuilder, sent: "2 at 0s, 1 at 4s, 1 at 17s, 1 at 21s, 1 at 25s",
			err: stalled, failed: "build: a block is due…", open: build, took: "29s"},
		{name: "a lost pair shows no builder", server: replacePool, earlier: "pooled mint wait", err: stalled, open: build},
	})
}

func TestTwoRecordsAlsoWaitAfterTheFirstBlock(t *testing.T) {
	run := func(b *bench) error { return newCountRule(b.driver).fund(b.ctx) }

	runScenarios(t, run, []scenario{
		{name: "the solution", sent: "5 at 0s, 1 at 4s", met: "batch wait"},
		{name: "two records make the second block", failed: "wait: …fewer than three records",
			server: dueIf(func(s *student) bool { return len(s.pool) >= 3-len(s.chain) })},
		{name: "the rule has failed already", earlier: wait, sent: "6 at 0s", open: wait},
		{name: "a leftover can complete the pool", open: wait, took: "0s", run: func(b *bench) error {
			r := b.sendSamples("a b c")[0]
			r.isReviewed = true
			r.wasLeft = true

			return run(b)
		}},
	})
}

func TestBuilderMustTakeAnOverfullPool(t *testing.T) {
	run := func(b *bench) error { return newCountRule(b.driver).overfill(b.ctx) }
	mergeFour := func(b *bench) error {
		b.must(newCountRule(b.driver).mergeMany(b.ctx, 4))
		return b.review(b.ctx, b.ledger.records)
	}
	periodic := lookingEvery(1900 * time.Millisecond)

	runScenarios(t, run, []scenario{
		{name: "four and seven records", sent: "11 at 0s", met: trigger},
		{name: "merge takes only one record", earlier: batch, open: trigger},
		{name: "exactly three are needed", server: dueIf(func(s *student) bool { return len(s.pool) == 3 }),
			sent: "4 at 0s", err: stalled, failed: "trigger: a block is due…", open: trigger, took: "14s"},
		{name: "one record is taken", server: taking(func(pool []object) (_, _ []object) { return pool[:1], pool[1:] }),
			err: stalled, failed: "clear: the builder leaves records in the pool", took: "13s"},

		// Only records that have rested in the pool must be in one block.
		{name: "the builder comes later", server: periodic, run: mergeFour, met: pack, took: "2s"},
		{name: "the builder comes at once", run: mergeFour, open: pack},
		{name: "the builder is at work", server: miningFor(1900 * time.Millisecond), run: mergeFour, open: pack, took: "2s"},
		{name: "another node builds", server: periodic, open: pack, run: func(b *bench) error {
			b.isNode = true
			return mergeFour(b)
		}},
	})
}

func TestStateOfTheCountedPool(t *testing.T) {
	for _, test := range []struct {
		name, script, earlier           string
		hasRoom, isOneShort, isFinished bool
	}{
		{"one record", "send a; a", "", true, false, true},
		{"two records", "send a b; a b", "", true, true, true},
		{"two records after a block", "send a b c; b c [a]", "", true, true, true},
		{"three records", "send a b c; a b c", "", false, false, false},
		{"two records and a foreign one", "send a b; foreign a b", "", false, false, false},
		{"a third record is on its way", "send a b c; a b", "", true, false, false},
		{"the builder may be at work on them", "send a b; a b; bind b", "", true, false, true},
		{"a leftover can complete the pool", "send a; a; review a; send b c; a b c", "", true, false, true},
		{"the builder has another rule", "send a b; a b", wait, true, false, true},
	} {
		m := replay(test.script)
		m.findings.failEarlier(test.earlier)
		c := newCountRule(m.driver)

		hasRoom, isOneShort, isFinished := c.hasRoom(), c.isOneShort(m.ledger.waiting()), c.isFinished()
		if hasRoom != test.hasRoom || isOneShort != test.isOneShort || isFinished != test.isFinished {
			t.Errorf("got %v, %v and %v, want %+v", hasRoom, isOneShort, isFinished, test)
		}
	}
}

func TestAddWaitsForRoomAndForMints(t *testing.T) {
	adding := func(names string) func(*bench) error {
		return func(b *bench) error {
			b.subject = pay
			b.must(b.observe(b.ctx))

			for _, r := range (&model{named: samples()}).records(names) {
				if err := newCountRule(b.driver).add(b.ctx, r); err != nil {
					return err
				}
			}
			return nil
		}
	}
	late := mergingAfter(900 * time.Millisecond)

	runScenarios(t, nil, []scenario{
		{name: "a full pool", server: lookingEvery(1900 * time.Millisecond), run: adding("a b c d"), sent: "3 at 0s, 1 at 2s"},
		{name: "a late mint", server: late, run: adding("a"), took: "1s"},
		{name: "a payment may be dropped unseen", server: late, run: adding("payment"), took: "0s"},
		{name: "a rejected mint", server: responding(merge, `{"status":400}`), run: adding("a"), failed: "pay: …", took: "0s"},
		{name: "a stall after the first block is final", server: dueIf(func(s *student) bool { return len(s.chain) == 0 }),
			run: adding("a b c d payment"), sent: "4 at 0s", err: stalled, failed: "pay: a block is due…", took: "13s"},
		{name: "only other records fill the pool", server: earlierRecords(3), run: adding("a"), err: "other records stay…", took: "13s"},
	})
}

func TestSettleAddsMintsUntilAllIsDecided(t *testing.T) {
	settling := func(names string) func(*bench) error {
		return func(b *bench) error {
			b.sendSamples(names)
			return newCountRule(b.driver).settle(b.ctx)
		}
	}

	runScenarios(t, settling("a"), []scenario{
		{name: "nothing waits", run: settling("a b c"), sent: "3 at 0s", met: mint},
		{name: "one record waits", sent: "3 at 0s", met: "mint pack"},
		{name: "an overdraft is rejected", server: rejectOverdrafts, run: settling("overdraft a"), sent: "4 at 0s"},
		{name: "a bound record stays", failed: "clear: the builder leaves records…", sent: "3 at 0s",
			server: taking(func(pool []object) (_, _ []object) { return pool[:2], pool[2:] })},
		{name: "it gives up after two pools", server: forgetRecords, err: stalled, failed: "mint: …",
			sent: "2 at 0s, 1 at 3s, 1 at 6s, 1 at 9s, 1 at 12s, 1 at 15s"},
	})
}

func TestCountRuleConfirmsTheSolution(t *testing.T) {
	runScenarios(t, nil, []scenario{{
		name: "all stages", met: "build mint clear batch wait pack trigger items pay overdraft balance extra", took: "8s",
		run: func(b *bench) error { return newCountRule(b.driver).play(b.ctx) },
	}})
}
