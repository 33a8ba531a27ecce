package requirements

import (
	"reflect"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// ledger is the model of a server: the records that the check has sent, and where the server shows them. It follows the
// server even where that is wrong, so that a mistake does not spoil all later comparisons.
type ledger struct {
	records  []*record
	accounts map[string]bool // of the records, except zeros

	foreignPooled int               // the records of other clients in the pool
	chain         [][]dialogue.Item // from the first block that the check reads
}

// difference is a finding of the model, with the records that show it.
type difference struct {
	requirement   string
	problem, hint phrase.Text
	records       []*record
}

func (l *ledger) add(r *record, now time.Time) {
	for _, other := range l.records {
		if other.Record == r.Record {
			other.hasTwin, r.hasTwin = true, true
		}
	}

	r.index = len(l.records)
	r.sentAt = now
	l.records = append(l.records, r)

	l.accounts[r.Sender], l.accounts[r.Receiver] = true, true
	delete(l.accounts, zeros)
}

// isForeign reports whether an item names no account of this check.
func (l *ledger) isForeign(item dialogue.Item) bool {
	for _, value := range item {
		if text, ok := value.(string); ok && l.accounts[text] {
			return false
		}
	}
	return true
}

// identify returns the record that is most like an item. Among equal records, it takes the first one with the highest rank.
func (l *ledger) identify(item dialogue.Item, rank func(*record) int) *record {
	const maxRank = 3

	receiver, _ := item["receiver"].(string)
	candidates := filter(l.records, func(r *record) bool { return r.Receiver == receiver && r.Compare(item).IsEmpty() })
	if candidates == nil {
		candidates = l.records
	}

	score := func(r *record) int { return r.Likeness(item)*(maxRank+1) + rank(r) }
	return slices.MaxFunc(candidates, func(a, b *record) int { return score(a) - score(b) })
}

// observe takes in the pool, and the chain that was read after it. It returns what differs from earlier observations.
func (l *ledger) observe(pool []dialogue.Item, chain [][]dialogue.Item, now time.Time) []difference {
	l.chain = chain
	differences := slices.Concat(l.observeChain(), l.observePool(pool))

	for _, r := range l.records {
		if r.seenAt.IsZero() && r.hasArrived() {
			r.seenAt = now
		}
	}
	return differences
}

// placement is an item with the position of its block.
type placement struct {
	item  dialogue.Item
	block int
}

func (l *ledger) observeChain() (differences []difference) {
	placements := map[*record][]placement{}
	isUnplaced := func(r *record) int { return count(placements[r] == nil) }

	for block, items := range l.chain {
		for _, item := range items {
			if !l.isForeign(item) {
				r := l.identify(item, isUnplaced)
				placements[r] = append(placements[r], placement{item, block})
			}
		}
	}

	earlier := filter(l.records, (*record).isPacked)
	for _, r := range l.records {
		name, problem := r.compare(placements[r])
		if !problem.IsEmpty() {
			differences = append(differences, difference{requirement: name, problem: problem, records: []*record{r}})
		}

		if placements[r] == nil {
			continue
		}
		if r.block = placements[r][0].block; r.isPacked() {
			continue
		}
		r.inBlock = placements[r][0].item

		isJoined := func(old *record) bool { return placements[old] != nil && placements[old][0].block == r.block }
		if slices.ContainsFunc(earlier, isJoined) {
			problem := phrase.Of("a record was added to a block that existed already")
			differences = append(differences, difference{requirement: items, problem: problem, records: []*record{r}})
		}
	}
	return differences
}

// compare returns what is wrong with the places of a record in the chain, and the requirement that this violates.
func (r *record) compare(found []placement) (string, phrase.Text) {
	switch {
	case found == nil && r.isPacked():
		return items, phrase.Of("a record of an earlier block is no longer in the chain")
	case found == nil:
		return "", phrase.Text{}
	case !r.Compare(found[0].item).IsEmpty():
		return items, r.Compare(found[0].item)
	case len(found) > 1:
		return pack, phrase.Of("a record is in the chain %d times", len(found))
	case r.isPacked() && r.block != found[0].block:
		return start, phrase.Of("a block has moved from position %d to %d", r.block, found[0].block)
	case r.hasTwin:
		return "", phrase.Text{}
	case r.isPacked() && !reflect.DeepEqual(r.inBlock, found[0].item):
		return items, phrase.Of("a record of an earlier block has changed")
	case r.inPool != nil && !reflect.DeepEqual(r.inPool["t"], found[0].item["t"]):
		return items, phrase.Of(`"t" was %s in the pool, and is %s in the block`,
			dialogue.Describe(r.inPool["t"]), dialogue.Describe(found[0].item["t"]))
	}
	return "", phrase.Text{}
}

func (l *ledger) observePool(pool []dialogue.Item) (differences []difference) {
	for _, r := range l.records {
		r.isPooled = false
	}
	l.foreignPooled = 0

	rank := func(r *record) int { return 2*count(!r.isPooled) + count(!r.isPacked()) }
	for _, item := range pool {
		if l.isForeign(item) {
			l.foreignPooled++
			continue
		}

		r := l.identify(item, rank)
		if name, problem := r.comparePooled(item); !problem.IsEmpty() {
			differences = append(differences, difference{requirement: name, problem: problem, records: []*record{r}})
		}

		r.isPooled = true
		if r.inPool == nil {
			r.inPool, r.successor = item, len(l.records)
		}
	}
	return differences
}

func (r *record) comparePooled(item dialogue.Item) (string, phrase.Text) {
	switch {
	case !r.Compare(item).IsEmpty():
		return fields, r.Compare(item)
	case r.isPooled:
		return pooled, phrase.Of("a record is in the pool twice")
	case r.inPool != nil && !r.hasTwin && !reflect.DeepEqual(r.inPool["t"], item["t"]):
		return fields, phrase.Of(`"t" of a record has changed while it waited`)
	}
	return "", phrase.Text{}
}

// isDue reports whether a block that the server has built should have taken a record, if it did not.
func (l *ledger) isDue(r *record) bool {
	if slices.ContainsFunc(r.companions, (*record).isPacked) {
		return true
	}

	// A record may be added to the pool after its response, so only what was sent after it showed there comes later.
	next := r.index + 1
	if r.isPooled {
		next = r.successor
	}
	return slices.ContainsFunc(l.records[next:], (*record).isPacked)
}

// isDecided reports whether the server has had its chance to pack a record.
func (l *ledger) isDecided(r *record) bool {
	isRefused := r.isRejected && !r.isPooled

	return r.isReviewed || r.isPacked() || isRefused || l.isDue(r)
}

// waiting returns the records in the pool that still wait for their block.
func (l *ledger) waiting() []*record {
	return filter(l.records, func(r *record) bool { return r.isPooled && !l.isDecided(r) })
}

// hasLeftovers reports whether the builder has left records in the pool. They make its next blocks come early.
func (l *ledger) hasLeftovers() bool {
	return slices.ContainsFunc(l.records, func(r *record) bool { return r.wasLeft })
}

// isSettled reports whether no record waits for a block.
func (l *ledger) isSettled() bool { return l.foreignPooled == 0 && every(l.records, l.isDecided) }

// sharesBlockWithForeign reports whether the block of a record also has a record of another client.
func (l *ledger) sharesBlockWithForeign(r *record) bool {
	return r.isPacked() && r.block < len(l.chain) && slices.ContainsFunc(l.chain[r.block], l.isForeign)
}

// history returns the packed records of an account before the record with an index, and their sums.
func (l *ledger) history(account string, before int) (records []*record, received, sent int) {
	for _, r := range filter(l.records[:before], (*record).isPacked) {
		if r.Sender == account || r.Receiver == account {
			records = append(records, r)
		}
		received += r.Amount * count(r.Receiver == account)
		sent += r.Amount * count(r.Sender == account)
	}
	return records, received, sent
}

func (l *ledger) balance(account string) int {
	_, received, sent := l.history(account, len(l.records))
	return received - sent
}

// count returns 1 for true, and 0 for false.
func count(holds bool) int {
	if holds {
		return 1
	}
	return 0
}
