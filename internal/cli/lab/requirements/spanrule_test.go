package requirements

import (
	"context"
	"testing"
	"time"
)

// runSpanScenarios uses the recommended span for those that have none of their own.
func runSpanScenarios(t *testing.T, run func(*bench) error, scenarios []scenario) {
	for i := range scenarios {
		if scenarios[i].span == 0 {
			scenarios[i].span = recommendedSpan
		}
	}
	runScenarios(t, run, scenarios)
}

// playing returns a run of steps of the span rule.
func playing(steps ...func(*spanRule, context.Context) error) func(*bench) error {
	return func(b *bench) error {
		s := newSpanRule(b.driver)
		for _, step := range steps {
			if err := step(s, b.ctx); err != nil {
				return err
			}
		}
		return nil
	}
}

// dueByAge builds a block once the oldest record has waited, which is a mistake.
func dueByAge(age time.Duration) func(*student) {
	return all(lookingEvery(110*time.Millisecond), dueIf(func(s *student) bool {
		return seconds(time.Now())-s.pool[0]["t"].(float64) >= age.Seconds()
	}))
}

func TestSpanRuleAsksForFourBlocks(t *testing.T) {
	run := func(b *bench) error {
		b.sendSamples("a")
		return newSpanRule(b.driver).play(b.ctx)
	}

	runSpanScenarios(t, run, []scenario{{
		name: "the solution", met: "build mint clear batch wait pack trigger items pay overdraft balance extra",
		sent: "10 at 0s, 1 at 11s, … at 13s, 1 at 21.3s, … at 27s, 1 at 31.5s, 2 at 38s, 1 at 49s", took: "49s",
	}})
}

func TestBeginningOfTheSpanRule(t *testing.T) {
	untilFirstPayment := func(b *bench) error {
		accept := b.student.accept
		b.student.accept = func(records []object) int {
			if records[0]["sender"] != zeros {
				b.interrupt()
			}
			return accept(records)
		}

		b.must(b.observe(b.ctx))
		return newSpanRule(b.driver).play(b.ctx)
	}

	runSpanScenarios(t, untilFirstPayment, []scenario{
		{name: "earlier records are flushed first", server: all(earlierRecords(1), loseBlocks),
			sent: "1 at 0s, 1 at 11s", err: stalled, failed: "mint: …"},
		{name: "a far too short span skips the waits", server: dueByAge(3600 * time.Millisecond),
			sent: "9 at 0s, 1 at 3.75s", err: "…canceled", failed: "wait: …"},
		{name: "an earlier finding alone does not", earlier: wait, sent: "9 at 0s, 1 at 11s, 2 at 13s", err: "…canceled"},
		{name: "nor does over half of the span", span: 4 * time.Second, server: dueByAge(2600 * time.Millisecond),
			sent: "9 at 0s, … at 3.55s", err: "…canceled", failed: "wait: …"},
	})
}

func TestEarlyRecordMustNotStartTheBuilder(t *testing.T) {
	run := func(b *bench) error { return newSpanRule(b.driver).probeEarly(b.ctx, b.sendSamples("a")[0]) }

	runSpanScenarios(t, run, []scenario{
		{name: "it comes 1.7 seconds early", sent: "1 at 0s, 1 at 8.3s", met: wait, took: "14s"},
		{name: "or 15 % of a long span", span: 20 * time.Second, sent: "1 at 0s, 1 at 17s", met: wait, took: "24s"},
		{name: "the span is too short", server: spanOf(0.8), failed: "wait: …arrived within 8.3s", open: wait},
		{name: "the builder comes before it", server: dueByAge(time.Second), sent: "1 at 0s", failed: "wait: …within 0s", open: wait},
		{name: "the age counts", server: dueByAge(recommendedSpan), failed: "wait: …within 8.3s", open: wait},
	})
}

func TestEarlyBlockCountsOnlyIfItIsSurelyWrong(t *testing.T) {
	holding := func(apart time.Duration, prepare func(oldest *record)) func(*bench) error {
		return func(b *bench) error {
			oldest := b.sendSamples("a")[0]
			time.Sleep(apart)
			b.sendSamples("b")
			prepare(oldest)

			taken, err := newSpanRule(b.driver).hold(b.ctx, oldest, time.Minute)
			if !taken {
				b.t.Error("the block is not noticed")
			}
			return err
		}
	}
	nothing := func(*record) {}

	runSpanScenarios(t, nil, []scenario{
		{name: "a second early", server: dueAt(2), run: holding(9*time.Second, nothing), failed: "wait: …within 9s"},
		{name: "less than a second early", server: dueAt(2), run: holding(9001*time.Millisecond, nothing), doubt: "…too slowly…"},
		{name: "the record is judged already", server: dueAt(2), run: holding(0, func(r *record) { r.isReviewed = true })},
		{name: "a leftover is older", server: dueAt(2), run: holding(0, func(r *record) { r.wasLeft = true })},
	})
}

func TestThirdBlockHasARecordInBetween(t *testing.T) {
	halfway := func(s *spanRule, ctx context.Context) error { return s.playBlock(ctx, s.probeHalfway) }
	lastTwo := dueIf(func(s *student) bool { return s.apart(len(s.pool)-2) >= s.span.Seconds() })

	runSpanScenarios(t, playing(halfway), []scenario{
		{name: "the solution", sent: "1 at 0s, 1 at 4.5s, 1 at 11s", met: "trigger pack"},
		{name: "the builder comes before it", server: dueByAge(time.Second), sent: "1 at 0s", failed: "wait: …", open: trigger},
		{name: "the last two records count", server: lastTwo, run: playing(halfway, halfway),
			sent: "1 at 0s, 1 at 4.5s, 1 at 11s, 2 at 24s, 1 at 35s", failed: "trigger: …are 11s apart…"},
	})
}

func TestSpoiledEarlyRecordIsRepeated(t *testing.T) {
	sharedEarlyBlocks := func(s *student) {
		dueAt(2)(s)

		store := s.store
		s.store = func(items []object) { store(append(items, object{"receiver": "another client"})) }
	}

	runSpanScenarios(t, playing((*spanRule).repeatEarly), []scenario{
		{name: "until it shows the rule", sent: "1 at 0s, 1 at 8.3s, 1 at 14s", met: wait},
		{name: "at most twice", server: sharedEarlyBlocks, sent: "1 at 0s, 2 at 8.3s, 1 at 16.6s", doubt: "another client…"},
		{name: "not after a failure", earlier: wait, took: "0s"},
		{name: "first in the third block", run: playing((*spanRule).playThirdBlock), sent: "… at 0s, 1 at 8.3s, 1 at 14s", met: wait},
	})
}

func TestTwoRecordsASpanApartMakeABlock(t *testing.T) {
	finishAnother := func(s *spanRule, ctx context.Context) error {
		if _, err := s.sendFiller(ctx); err != nil {
			return err
		}
		return s.finish(ctx, build)
	}

	runSpanScenarios(t, playing((*spanRule).playPair), []scenario{
		{name: "the solution", sent: "1 at 0s, 1 at 11s", met: "build pack"},
		{name: "the span begins on arrival", server: mergingAfter(900 * time.Millisecond), sent: "1 at 0s, 1 at 12s", met: build},
		{name: "a span of a minute", span: time.Minute, sent: "1 at 0s, 1 at 1m1s", met: build},
		{name: "a longer one skips them", span: time.Minute + 1, took: "0s"},
		{name: "so does a late builder", earlier: build, took: "0s"},
		{name: "and an early one", earlier: wait, took: "0s"},

		{name: "an early builder may split them", earlier: wait, run: playing(finishAnother), met: build, open: pack},
		{name: "an early block needs no second record", server: dueByAge(time.Second), run: playing(finishAnother), sent: "1 at 0s"},
		{name: "the block is lost", server: loseBlocks, met: build, err: stalled, failed: "mint: …"},
		{name: "the records are lost", server: forgetRecords, run: playing(finishAnother), sent: "1 at 0s, 1 at 3s", open: build},
		{name: "the check adapts to a longer span", server: spanOf(1.2), run: playing((*spanRule).playPair, finishAnother),
			sent: "1 at 0s, 1 at 11s, 2 at 24s, 1 at 48s", failed: "build: …are 11s apart…"},
		{name: "a last record comes a whole span later", span: 20 * time.Second, server: noBuilder,
			sent: "1 at 0s, 1 at 21s, 1 at 42s", err: stalled, failed: "build: …are 21s apart…", took: "46s"},
	})
}

func TestStallIsBlamedOnTheLastStage(t *testing.T) {
	play := func(s *spanRule, ctx context.Context) error {
		return s.playBlock(ctx, s.probeHalfway, stage{overdraft, []*record{samples()["overdraft"]}})
	}

	runSpanScenarios(t, playing(play), []scenario{
		{name: "no block ever comes", server: noBuilder, err: stalled, failed: "overdraft: …has not packed them", open: trigger},
	})
}
