package requirements

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// isLost reports whether a valid record is nowhere.
func isLost(r *record) bool { return r.fate == mustPack && !r.hasArrived() }

// review compares the fates of records with the assignment, once the server has had its chance to pack them. The
// differences with the fewest records come first, because they are the easiest to understand.
func (l *ledger) review(records []*record) (differences []difference) {
	hasOverdraft := slices.ContainsFunc(records, func(r *record) bool { return r.fate != mustPack && !r.isMint() && !r.isPacked() })
	losesMints := slices.ContainsFunc(records, func(r *record) bool { return r.isMint() && isLost(r) })

	for _, r := range records {
		d := difference{records: []*record{r}}

		switch {
		case r.isPooled:
			d.requirement, d.problem = reviewLeftover(r)
		case r.isMint() && isLost(r):
			d = l.reviewLostMint(r, hasOverdraft)
		case isLost(r) && !losesMints, r.isPacked() && r.fate == mustDrop: // a builder that loses mints loses anything
			d = l.reviewPayment(r)
		case r.isPacked() && slices.ContainsFunc(r.companions, r.isInOtherBlock):
			d = difference{requirement: pack, problem: phrase.Of("the records of one pool are in different blocks"), records: r.companions}
		}

		if !d.problem.IsEmpty() {
			differences = append(differences, d)
		}
	}

	slices.SortStableFunc(differences, func(a, b difference) int { return cmp.Compare(len(a.records), len(b.records)) })
	return differences
}

func (r *record) isInOtherBlock(other *record) bool {
	return other.isPacked() && other.block != r.block
}

func reviewLeftover(r *record) (string, phrase.Text) {
	switch {
	case r.isPacked():
		return emptied, phrase.Of("a record is in a block, and still in the pool")
	case r.fate == mustPack:
		return emptied, phrase.Of("the builder leaves records in the pool")
	case r.subject == extra:
		return extra, phrase.Of("a payment that is in no block is still in the pool")
	}
	return overdraft, phrase.Of("a payment that is in no block is still in the pool")
}

func (l *ledger) reviewLostMint(r *record, hasOverdraft bool) difference {
	d := difference{requirement: pack, problem: phrase.Of("merge has accepted a record, but it is neither in the pool nor in a block")}
	d.records = []*record{r}

	switch {
	case !slices.ContainsFunc(l.records, (*record).isPacked):
		d.requirement = mint
		d.problem = phrase.Of("a record from the account of zeros has left the pool, but is in no block")
	case hasOverdraft:
		d.requirement = overdraft
		d.problem = phrase.Of("the builder has dropped a valid record together with an overdraft")
	case r.hasTwin:
		d.problem = phrase.Of("of two equal records, only one is in a block")
	}
	return d
}

func (l *ledger) reviewPayment(r *record) difference {
	history, received, sent := l.history(r.Sender, r.index)
	account := phrase.Of("its sender had received %d and sent %d", received, sent)

	problem := phrase.Of("a payment of %d is in no block, although %s", r.Amount, account)
	if r.isPacked() {
		problem = phrase.Of("a payment of %d is in a block, although %s", r.Amount, account)
	}

	// The server may have counted a record that it has dropped.
	isDropped := func(other *record) bool {
		return !other.isPacked() && (other.Sender == r.Sender || other.Receiver == r.Sender)
	}
	records := slices.Concat(history, filter(l.records[:r.index], isDropped), []*record{r})
	slices.SortFunc(records, func(a, b *record) int { return cmp.Compare(a.index, b.index) })

	return difference{requirement: r.subject, problem: problem, records: records}
}
