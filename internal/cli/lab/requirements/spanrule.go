package requirements

import (
	"context"
	"errors"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// earlyMargin is at least how much less than the span lies between two records that must not start the builder. It is more than
// clockTolerance to allow for a delay, and less than a fifth of the recommended 10 seconds.
const earlyMargin = 1700 * time.Millisecond

// maxShortSpan is the longest span with which the check asks for a fourth block.
const maxShortSpan = time.Minute

// spanRule plays the sequence to the builder of the homework. Each block takes a span, so it asks for few:
//
//	block  records                        timing
//	1      mints                          the last record comes just after the span
//	2      payments and overdrafts        one comes just before the span, and the last one well after it
//	3      the audit of the balances      one comes halfway, and the last one just after the span
//	4      only two mints                 the second one comes just after the span
type spanRule struct {
	*driver
	gap time.Duration // after which a record starts the builder; longer if the builder turns out to need more
}

func newSpanRule(d *driver) *spanRule {
	return &spanRule{driver: d, gap: d.options.Span + clockTolerance}
}

func (s *spanRule) play(ctx context.Context) error {
	s.subject = build
	if s.ledger.foreignPooled > 0 {
		if err := s.finish(ctx, build); err != nil {
			return err
		}
	}

	oldest, err := s.fund(ctx)
	if err != nil {
		return err
	}

	s.subject = build

	// A builder that still counts the records, or needs far too little time, can show its payments without waiting.
	taken, err := s.hold(ctx, oldest, min(s.options.Span/2, builderInterval+clockTolerance))
	if err != nil {
		return err
	}
	if taken && s.findings.hasFailed(wait) {
		s.subject = wait
		c := newCountRule(s.driver)
		return runAll(ctx, c.settle, c.playPayments)
	}

	if err := s.finishFrom(ctx, oldest, build); err != nil {
		return err
	}
	return runAll(ctx, s.playSecondBlock, s.playThirdBlock, s.repeatEarly, s.playPair)
}

// fund returns the oldest record in the pool.
func (s *spanRule) fund(ctx context.Context) (*record, error) {
	mints := []*record{s.sequence.fundPart(), s.sequence.fundShort(), s.sequence.fundTwice()}
	oldest := append(s.ledger.waiting(), mints...)[0]

	for _, r := range mints {
		if err := s.send(ctx, r); err != nil {
			return nil, err
		}
	}
	if err := s.expectArrival(ctx, pooled, append([]*record{oldest}, mints...)...); err != nil {
		return nil, err
	}
	if _, err := s.sendTwins(ctx); err != nil {
		return nil, err
	}
	return oldest, s.sendTogether(ctx, append(s.sequence.fundTogether(), s.equalFillers()...))
}

func (s *spanRule) playSecondBlock(ctx context.Context) error {
	// With an empty pool, time must not count. A builder that measures from its last block then comes too early.
	if _, err := s.watch(ctx, "leaving the pool empty", time.Now().Add(s.options.Span/5), func() bool { return false }); err != nil {
		return err
	}

	return s.playBlock(ctx, s.probeEarly, s.paymentStage(), s.transferStage(), s.overdraftStage())
}

func (s *spanRule) playThirdBlock(ctx context.Context) error {
	timing := s.probeHalfway
	if s.isSpoiled() {
		timing = s.probeEarly
	}

	return s.playBlock(ctx, timing, s.extraStage(), s.auditStage())
}

// repeatEarly asks for further blocks only on a busy host.
func (s *spanRule) repeatEarly(ctx context.Context) error {
	for attempt := 1; attempt < maxAttempts && s.isSpoiled(); attempt++ {
		if err := s.playBlock(ctx, s.probeEarly); err != nil {
			return err
		}
	}
	return nil
}

// playPair detects a builder that still needs three records.
func (s *spanRule) playPair(ctx context.Context) error {
	if s.options.Span > maxShortSpan || s.findings.hasFailed(build) || s.findings.hasFailed(wait) {
		return nil
	}

	s.subject = build
	oldest, err := s.sendFiller(ctx)
	if err != nil {
		return err
	}
	return s.finishFrom(ctx, oldest, build)
}

// isSpoiled reports whether each early record so far was delayed, so that its block may have been correct.
func (s *spanRule) isSpoiled() bool {
	return !s.findings.isConfirmed(wait) && !s.findings.hasFailed(wait)
}

// playBlock sends the records of stages at once. A mint comes first, because only that surely begins the span.
func (s *spanRule) playBlock(ctx context.Context, timing func(context.Context, *record) error, stages ...stage) error {
	s.subject = build
	oldest, err := s.sendFiller(ctx)
	if err != nil {
		return err
	}

	for _, st := range stages {
		s.subject = st.subject
		for _, r := range st.records {
			if err := s.send(ctx, r); err != nil {
				return err
			}
		}
	}

	if err := timing(ctx, oldest); err != nil {
		return err
	}
	if err := s.finishFrom(ctx, oldest, trigger); err != nil {
		return err
	}

	for _, st := range stages {
		s.conclude(st)
	}
	return nil
}

func (s *spanRule) sendFiller(ctx context.Context) (*record, error) {
	r := s.sequence.filler()
	if err := s.send(ctx, r); err != nil {
		return nil, err
	}

	_, err := s.await(ctx, "the records", builderInterval, r.hasArrived)
	return r, err
}

// probeEarly detects a span that is too short. It then waits for longer than the span, which detects a builder that
// looks at the age of the oldest record.
func (s *spanRule) probeEarly(ctx context.Context, oldest *record) error {
	span := s.options.Span
	if taken, err := s.hold(ctx, oldest, min(span-earlyMargin, span*85/100)); err != nil || taken {
		return err
	}
	if _, err := s.sendFiller(ctx); err != nil {
		return err
	}

	taken, err := s.hold(ctx, oldest, span+builderInterval+clockTolerance)
	if err == nil && !taken {
		s.confirm(wait)
	}
	return err
}

// probeHalfway detects a builder that compares the newest record with the previous one.
func (s *spanRule) probeHalfway(ctx context.Context, oldest *record) error {
	if s.findings.hasFailed(trigger) {
		return nil
	}
	if taken, err := s.hold(ctx, oldest, s.gap/2-clockTolerance); err != nil || taken {
		return err
	}

	_, err := s.sendFiller(ctx)
	return err
}

// hold sends nothing until some time after the arrival of the oldest record, and reports whether the builder took it.
func (s *spanRule) hold(ctx context.Context, oldest *record, d time.Duration) (bool, error) {
	taken, err := s.watch(ctx, "letting the span pass", oldest.arrivedBy().Add(d), oldest.isTaken)
	if err != nil || !taken || oldest.isReviewed || s.ledger.hasLeftovers() {
		return taken, err
	}

	newest := s.ledger.records[len(s.ledger.records)-1]
	if apart := newest.arrivedBy().Sub(oldest.sentAt); apart+clockTolerance > s.options.Span {
		s.findings.doubts[wait] = phrase.Of("the server responds too slowly for this span: use a longer one")
	} else {
		s.failEarly(phrase.Of("the builder took records that arrived within %v", apart.Round(100*time.Millisecond)), oldest, newest)
	}
	return true, nil
}

// arrivedBy returns a time by which a record has reached the pool, if it ever did.
func (r *record) arrivedBy() time.Time {
	if r.seenAt.IsZero() {
		return time.Now()
	}
	return r.seenAt
}

// finishFrom judges an early block, and then finishes the pool.
func (s *spanRule) finishFrom(ctx context.Context, oldest *record, subject string) error {
	if _, err := s.hold(ctx, oldest, s.gap); err != nil {
		return err
	}
	return s.finish(ctx, subject)
}

// finish makes a block due, and reviews the records. subject is the requirement that the timing of the block tests.
func (s *spanRule) finish(ctx context.Context, subject string) error {
	if !s.ledger.isSettled() {
		if err := s.triggerBlock(ctx, subject); err != nil {
			return err
		}
	}

	return s.review(ctx, filter(s.ledger.records, s.ledger.isDecided))
}

func (s *spanRule) triggerBlock(ctx context.Context, subject string) error {
	if len(s.ledger.waiting()) == 0 { // an early block has left only records that the server does not show
		if _, err := s.sendFiller(ctx); err != nil {
			return err
		}
	}

	waiting := s.ledger.waiting()
	if len(waiting) == 0 {
		return nil
	}
	oldest := waiting[0]
	if taken, err := s.watch(ctx, "letting the span pass", oldest.seenAt.Add(s.gap), oldest.isTaken); err != nil || taken {
		return err
	}

	last := s.sequence.filler()
	if !s.findings.hasFailed(wait) && !s.ledger.hasLeftovers() {
		bind(append(s.ledger.waiting(), last)...)
	}
	if err := s.send(ctx, last); err != nil {
		return err
	}

	isBuilt := func() bool { return s.ledger.isDecided(oldest) }
	built, err := s.await(ctx, "a block", s.effectTimeout(), isBuilt)
	switch {
	case err != nil:
		return err
	case built:
		s.confirm(subject)
		return nil
	case oldest.isTaken():
		s.confirm(subject)
		return s.review(ctx, s.ledger.records)
	}
	return s.retry(ctx, subject, oldest, last)
}

// retry sends a record a whole gap after the one that should have started the builder. If a block then comes, the rule
// is wrong. Otherwise the builder may have failed on one of the payments.
func (s *spanRule) retry(ctx context.Context, subject string, oldest, last *record) error {
	if _, err := s.watch(ctx, "letting the span pass", last.sentAt.Add(s.gap), oldest.isTaken); err != nil {
		return err
	}

	apart := last.sentAt.Sub(oldest.seenAt).Round(100 * time.Millisecond)
	found := finding{
		problem:   phrase.Of("the oldest and the newest record are %v apart, but the builder has not packed them", apart),
		exchanges: append([]testreport.Exchange{oldest.exchange, last.exchange}, s.client.Transcript(2)...),
	}

	next := s.sequence.filler()
	err := s.send(ctx, next)
	built := false
	if err == nil {
		built, err = s.await(ctx, "a block", builderInterval+clockTolerance, oldest.isPacked)
	}

	if !built {
		s.findings.fail(s.subject, found) // that of the last stage, or build if the block has only mints
		return errors.Join(err, errStalled)
	}

	s.findings.fail(subject, found)
	if subject == build {
		s.gap = next.sentAt.Sub(oldest.seenAt)
	}
	return nil
}
