package requirements

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// stage is a part of the sequence that tests one requirement. Its records fit in one block, and may take several.
type stage struct {
	subject string
	records []*record
}

func (d *driver) paymentStage() stage   { return stage{pay, d.sequence.payments()} }
func (d *driver) overdraftStage() stage { return stage{overdraft, d.sequence.overdrafts()} }
func (d *driver) transferStage() stage  { return stage{balance, d.sequence.transfers()} }
func (d *driver) extraStage() stage     { return stage{extra, d.sequence.doubleSpend()} }

func (d *driver) auditStage() stage {
	return stage{balance, d.sequence.audit(count(d.findings.hasFailed(pay)))}
}

// conclude confirms the subject of a stage whose records are reviewed. A server that drops every payment has not shown
// that it detects an overdraft.
func (d *driver) conclude(s stage) {
	isPaid := func(r *record) bool { return r.isPacked() && !r.isMint() && r.fate != mustDrop }
	isOverdraft := func(r *record) bool { return r.fate == mustDrop }

	isShown := false
	switch s.subject {
	case pay:
		isShown = slices.ContainsFunc(s.records, isPaid)
	case overdraft:
		isShown = slices.ContainsFunc(d.ledger.records, isPaid)
	case balance:
		isShown = slices.ContainsFunc(s.records, isPaid) && slices.ContainsFunc(s.records, isOverdraft)
	case extra:
		isShown = d.reviewDoubleSpend(s.records)
	}

	if isShown {
		d.confirm(s.subject)
	}
}

// reviewDoubleSpend reports whether the two payments competed for one block.
func (d *driver) reviewDoubleSpend(records []*record) bool {
	if len(records) == 0 {
		return false
	}

	found := difference{requirement: extra, records: records}
	switch len(filter(records, (*record).isPacked)) {
	case 0:
		found.problem = phrase.Of("an account with %d tokens could not pay %d even once", doubleBalance, doubleAmount)
		d.fail(found)
	case 2:
		found.problem = phrase.Of("an account with %d tokens has paid %d twice", doubleBalance, doubleAmount)
		d.fail(found)
	}

	// The first payment must still have waited when the second one was sent.
	return records[0].inPool != nil || records[0].seenAt.After(records[1].sentAt) || records[1].isPacked()
}

// sendTogether tests the requirement batch. If the server takes only some of the records, it gets the others one by one.
func (d *driver) sendTogether(ctx context.Context, records []*record) error {
	d.subject = batch
	if err := d.send(ctx, records...); err != nil {
		return err
	}
	if err := d.expectArrival(ctx, batch, records...); err != nil {
		return err
	}
	d.confirm(batch)

	for _, lost := range filter(records, func(r *record) bool { return !r.hasArrived() }) {
		if err := d.send(ctx, lost.replacement()); err != nil {
			return err
		}
	}
	return nil
}

// checkResponseCount runs after the sequence, so that this mistake in batch hides no other requirement.
func (d *driver) checkResponseCount() {
	if example, found := d.client.RepeatedResponse(); found {
		d.findings.fail(batch, finding{
			problem:   phrase.Of("a merge of several records got more than one response"),
			hint:      phrase.Of("Respond once, after the loop over the records."),
			exchanges: example,
		})
	}
}

// replacement returns a record that takes over from a lost one. The lost one can then match no item.
func (r *record) replacement() *record {
	next := newRecord(r.Sender, r.Receiver, r.Amount, mustPack, r.subject)
	r.Receiver = ""

	return next
}

// sendTwins sends the same record twice.
func (d *driver) sendTwins(ctx context.Context) ([]*record, error) {
	d.subject = pooled

	twins := d.sequence.fundTwin()
	for _, r := range twins {
		if err := d.send(ctx, r); err != nil {
			return nil, err
		}
	}
	return twins, d.expectArrival(ctx, pooled, twins...)
}

// equalFillers returns two equal mints for one merge, or none if the pool may have lost an equal record already.
func (d *driver) equalFillers() []*record {
	if d.findings.hasFailed(pooled) {
		return nil
	}
	return withTwin(d.sequence.filler())
}
