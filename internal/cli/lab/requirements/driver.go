package requirements

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

const (
	// pollInterval keeps the log of a server readable that prints each request.
	pollInterval = 250 * time.Millisecond
	// slowPollInterval replaces it once a wait has lasted longer than a builder takes.
	slowPollInterval = 2 * time.Second
	// maxPages limits the memory for a server that sends pages forever. The blocks of a check fit on one.
	maxPages = 20
)

// errStalled means that the builder does not run. A finding has the details.
var errStalled = errors.New("the builder does not run")

// driver sends records to a server, waits for their effects, and turns differences from the model into findings.
type driver struct {
	options  Options
	client   *dialogue.Client
	ledger   *ledger
	findings *findings
	sequence *sequence

	subject    string // the requirement that is to blame if the server now fails to respond or to build
	firstBlock int    // of the chain in the model; earlier pages are not read again
	isNode     bool   // the server is a posnet node
}

// fail adds a finding, with the merges of the records that show it and the latest view of the server.
func (d *driver) fail(diff difference) {
	var exchanges []testreport.Exchange
	for _, r := range diff.records {
		exchanges = append(exchanges, r.exchange)
	}
	exchanges = append(slices.Compact(exchanges), d.client.Transcript(2)...)

	d.findings.fail(diff.requirement, finding{problem: diff.problem, hint: diff.hint, exchanges: exchanges})
}

func (d *driver) confirm(names ...string) {
	for _, name := range names {
		d.findings.confirm(name, d.client.Transcript(3))
	}
}

// merge sends records in one request.
func (d *driver) merge(ctx context.Context, records ...*record) error {
	var list []dialogue.Record
	for _, r := range records {
		d.ledger.add(r, time.Now())
		list = append(list, r.Record)
	}

	err := d.client.Merge(ctx, list...)
	for _, r := range records {
		r.isRejected = err != nil
		r.exchange = testreport.Exchange{Request: r.String()}
		if last := d.client.Transcript(1); len(last) > 0 {
			r.exchange = last[0]
		}
	}
	return err
}

// send merges records, and looks at the server. It continues after an error if the server still responds.
func (d *driver) send(ctx context.Context, records ...*record) error {
	err := d.merge(ctx, records...)

	m, _ := errors.AsType[*dialogue.Mistake](err)
	if err != nil && (ctx.Err() != nil || m.Cause == dialogue.Unanswered || m.Cause == dialogue.NotListening) {
		return err
	}

	r := records[0]
	observeErr := d.observe(ctx)
	if err == nil {
		return observeErr
	}

	// Whether a payment was rightly rejected is a matter of its fate. An exception is no rejection.
	isException := m.Status >= http.StatusInternalServerError && (r.fate != mayPack || r.isPooled)
	isKept := r.subject == pay && r.hasArrived()
	if isException && r.fate == mustDrop {
		m.Problem = phrase.Of("the status is %d, expected %d", m.Status, http.StatusBadRequest)
	}

	if r.isMint() || m.Cause != dialogue.ErrorStatus || isException || isKept {
		d.findings.fail(d.subject, findingOf(m, []testreport.Exchange{r.exchange}))
		for _, r := range records {
			r.fate = mayPack
		}
	}
	return observeErr
}

// observe reads the pool first. A record that moves meanwhile is then seen twice, and does not seem to be lost.
func (d *driver) observe(ctx context.Context) error {
	pool, err := d.client.Pool(ctx)
	if err != nil {
		return err
	}
	chain, err := d.readChain(ctx)
	if err != nil {
		return err
	}

	for _, diff := range d.ledger.observe(pool, chain, time.Now()) {
		d.fail(diff)
	}
	return nil
}

// readChain returns the blocks from firstBlock. A server without pages always gets a request without start, so that a
// mistake in that argument fails only its own requirement.
func (d *driver) readChain(ctx context.Context) (chain [][]dialogue.Item, err error) {
	for range maxPages {
		page, err := d.readPage(ctx, d.firstBlock+len(chain))
		if err != nil {
			return nil, err
		}

		chain = append(chain, page.Blocks...)
		if len(page.Blocks) == 0 || page.Next != d.firstBlock+len(chain) {
			return chain, nil
		}
	}
	return nil, inconclusiveError{phrase.Of("the chain grows too fast: stop other clients, and restart the server")}
}

func (d *driver) readPage(ctx context.Context, start int) (dialogue.Page, error) {
	if start == 0 {
		return d.client.Chain(ctx)
	}
	return d.client.BlocksFrom(ctx, start)
}

// watch observes the server until isDone, and reports whether that happened. It gives up only after an observation
// that began after the deadline, so a pause of this process cannot hide an effect.
func (d *driver) watch(ctx context.Context, what string, deadline time.Time, isDone func() bool) (bool, error) {
	begin := time.Now()

	for isLast := false; !isDone(); {
		if isLast {
			return false, nil
		}

		interval := pollInterval
		if time.Since(begin) > builderInterval+clockTolerance {
			interval = slowPollInterval
		}

		left := max(0, time.Until(deadline))
		d.options.OnWait(what, left)
		if !pause.For(ctx, min(interval, left)) {
			return false, ctx.Err()
		}

		isLast = !time.Now().Before(deadline)
		if err := d.observe(ctx); err != nil {
			return false, err
		}
	}
	return true, nil
}

// effectTimeout is how long the check waits for an effect that is due.
func (d *driver) effectTimeout() time.Duration { return builderInterval + d.options.Timeout }

func (d *driver) await(ctx context.Context, what string, limit time.Duration, isDone func() bool) (bool, error) {
	return d.watch(ctx, "waiting for "+what, time.Now().Add(limit), isDone)
}

// expectArrival waits until valid records are in the pool or in a block. Status 202 does not promise that they are.
// No block is due yet, so the builder cannot be at work on them.
func (d *driver) expectArrival(ctx context.Context, name string, records ...*record) error {
	isMissing := func(r *record) bool { return isLost(r) && !r.isReviewed }

	limit := d.effectTimeout()
	if d.findings.hasFailed(name) || d.findings.hasFailed(pooled) {
		limit = 0
	}
	if _, err := d.await(ctx, "the records", limit, func() bool { return !slices.ContainsFunc(records, isMissing) }); err != nil {
		return err
	}

	for _, r := range filter(records, isMissing) {
		r.isReviewed = true
		d.fail(d.explainAbsence(name, r, records))
	}

	for _, r := range filter(records, func(r *record) bool { return r.isPooled && !r.isPacked() }) {
		if value := r.inPool["prev_hash"]; value != nil {
			problem := phrase.Of("%q is %s, expected %v", "prev_hash", dialogue.Describe(value), "null")
			d.fail(difference{requirement: fields, problem: problem, records: []*record{r}})
		}
	}
	return nil
}

func (d *driver) explainAbsence(name string, r *record, sent []*record) difference {
	switch {
	case r.inPool != nil:
		return difference{
			requirement: pooled, records: sent,
			problem: phrase.Of("a record has disappeared from the pool, although no block was due"),
			hint:    phrase.Of("Do not replace the pool in merge: append the new records to it."),
		}
	case r.hasTwin:
		return difference{requirement: name, records: sent, problem: phrase.Of("of two equal records, only one is in the pool")}
	}

	problem := phrase.Of("merge has accepted a record, but it is neither in the pool nor in a block")
	return difference{requirement: name, records: []*record{r}, problem: problem}
}

// review judges records that the builder has had its chance to pack. The parts of a server can lag behind each other,
// so a difference counts only if it lasts.
func (d *driver) review(ctx context.Context, records []*record) error {
	records = filter(records, func(r *record) bool { return !r.isReviewed })

	for _, diff := range d.ledger.review(records) {
		r := diff.records[len(diff.records)-1]

		limit := builderInterval
		if r.isPooled {
			limit = d.effectTimeout()
		}
		if isFinal := r.isPacked() && !r.isPooled; isFinal || d.findings.hasFailed(diff.requirement) {
			continue
		}

		isRight := func() bool { return len(d.ledger.review(records)) == 0 }
		if _, err := d.await(ctx, "the pool and the blocks to agree", limit, isRight); err != nil {
			return err
		}
		break
	}

	for _, diff := range d.ledger.review(records) {
		d.fail(diff)
	}
	for _, r := range records {
		r.isReviewed = true
		r.wasLeft = r.isPooled
	}

	if slices.ContainsFunc(records, (*record).isPacked) {
		d.confirm(mint, emptied, items)
	}
	if slices.ContainsFunc(records, func(r *record) bool { return r.isPacked() && len(r.companions) > 1 }) {
		d.confirm(pack)
	}

	if d.findings.hasFailed(mint) { // no account will ever have tokens
		return errStalled
	}
	return nil
}

// failToBuild reports that a block is overdue. If the builder has taken the records, they are lost instead.
func (d *driver) failToBuild(ctx context.Context, name string) error {
	if waiting := d.ledger.waiting(); len(waiting) > 0 {
		problem := phrase.Of("a block is due, but the builder has not packed the records (waited %v)", d.effectTimeout())
		d.fail(difference{requirement: name, problem: problem, records: []*record{waiting[0], waiting[len(waiting)-1]}})
		return errStalled
	}

	if d.ledger.foreignPooled > 0 {
		return inconclusiveError{phrase.Of("other records stay in the pool: stop other clients, and restart the server")}
	}
	return d.review(ctx, d.ledger.records)
}

// failEarly reports that the builder has taken a record before a block was due, unless another client may be the cause.
func (d *driver) failEarly(problem phrase.Text, records ...*record) {
	if slices.ContainsFunc(records, d.ledger.sharesBlockWithForeign) {
		d.findings.doubts[wait] = phrase.Of("another client has sent records: stop it, and repeat the check")
		return
	}
	d.fail(difference{requirement: wait, problem: problem, records: records})
}
