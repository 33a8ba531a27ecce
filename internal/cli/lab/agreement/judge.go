package agreement

import (
	"reflect"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// This file decides what is wrong with the views of the servers. It uses no clock and no connection.

// mistake is a difference between the servers and the assignment.
type mistake struct {
	problem  phrase.Text
	hint     phrase.Text // empty: that of the step
	exchange []testreport.Exchange
	records  []*record // which the report marks
}

func (m *mistake) Error() string { return m.problem.String() }

func (m *mistake) about(records ...*record) *mistake {
	m.records = records
	return m
}

// record is a record of the check. Its name is its amount, so that students find it in their logs.
type record struct {
	dialogue.Record
	name   string
	server int // to which it was sent

	lossHint phrase.Text // names the causes that the way in which it was sent suggests

	isAccepted bool
	isRefused  bool    // with status 503. After status 400, a server may keep a part of the request.
	rival      *record // pays the same tokens; nil: this is a mint
}

// ledger has what the check knows about the records of the servers.
type ledger struct {
	records    []*record // since the servers were last all started
	firstBlock int       // the number of earlier blocks, which no view has
}

// tally counts the requests with one payment. Only the step with equal payments has more than one.
type tally struct{ sent, accepted, refused int }

func (l *ledger) count(payment *record) (t tally) {
	for _, r := range l.records {
		if r.Record != payment.Record {
			continue
		}

		t.sent++
		if r.isAccepted {
			t.accepted++
		}
		if r.isRefused {
			t.refused++
		}
	}

	return t
}

// recordsOf returns the records of the check that some items show.
func (l *ledger) recordsOf(items []dialogue.Item) []*record {
	return slices.DeleteFunc(slices.Clone(l.records), func(r *record) bool { return len(copies(r, items)) == 0 })
}

func (l *ledger) nameOf(item dialogue.Item) string {
	if i := slices.IndexFunc(l.records, func(r *record) bool { return r.Receiver == receiverOf(item) }); i >= 0 {
		return l.records[i].name
	}
	return "?"
}

// maxNames limits a list of records. A server that repeats them can have thousands.
const maxNames = 12

func (l *ledger) namesOf(items []dialogue.Item) []string {
	names := []string{}
	for _, item := range items[:min(len(items), maxNames)] {
		names = append(names, l.nameOf(item))
	}

	if len(items) > maxNames {
		names = append(names, "…")
	}
	return names
}

func (l *ledger) list(items []dialogue.Item) string {
	return "[" + strings.Join(l.namesOf(items), " ") + "]"
}

func findUnreadable(views []view) *mistake {
	for server, v := range views {
		if v.failure != nil {
			return &mistake{problem: phrase.Of("server %d: %v", server, v.failure.Problem), hint: v.failure.Hint, exchange: v.exchange}
		}
	}

	return nil
}

// judgePools requires each record once in each pool, as it is in that of its first server.
func judgePools(views []view, records []*record) *mistake {
	for _, r := range records {
		if m := judgePooled(views, r); m != nil {
			return m.about(r)
		}
	}

	return nil
}

func judgePooled(views []view, r *record) *mistake {
	original := copies(r, views[r.server].pool)

	for server, v := range views {
		switch shown := copies(r, v.pool); {
		case len(shown)+len(copies(r, v.packed())) > 1:
			return &mistake{problem: phrase.Of("server %d has %s more than once", server, r.name), hint: duplicateHint()}
		case len(shown) == 0 && v.shows(r):
			problem := phrase.Of("server %d has built a block with %s, although only two records were sent", server, r.name)
			return &mistake{problem: problem, hint: duplicateHint()}
		case len(shown) == 0:
			return &mistake{problem: phrase.Of("the pool of server %d lacks %s", server, r.name)}
		case !r.Compare(shown[0]).IsEmpty():
			return &mistake{problem: phrase.Of("%s on server %d: %v", r.name, server, r.Compare(shown[0])), hint: unchangedHint()}
		case len(original) > 0 && !reflect.DeepEqual(shown[0]["t"], original[0]["t"]):
			return differentField(r.name, "t", r.server, original[0], server, shown[0])
		}
	}

	return nil
}

// judgeSpread requires only that a record has reached each server. Other requirements have marked in which form.
func judgeSpread(views []view, r *record) *mistake {
	if server := slices.IndexFunc(views, func(v view) bool { return !v.shows(r) }); server >= 0 {
		return (&mistake{problem: phrase.Of("the pool of server %d lacks %s", server, r.name)}).about(r)
	}
	return nil
}

// judgeBlock requires that each server has the records in one block. These blocks may still differ.
func judgeBlock(views []view, records []*record) *mistake {
	hasAll := func(block []dialogue.Item) bool {
		return !slices.ContainsFunc(records, func(r *record) bool { return len(copies(r, block)) == 0 })
	}

	for server, v := range views {
		if !slices.ContainsFunc(v.chain, hasAll) {
			return &mistake{problem: phrase.Of("server %d has no block with %s", server, describe(records)), records: records}
		}
	}
	return nil
}

// judgeChains requires equal chains. It names the first difference.
func (l *ledger) judgeChains(views []view) *mistake {
	position, differs := firstDifference(views)
	if !differs {
		return nil
	}

	a := slices.IndexFunc(views, func(v view) bool { return len(v.chain) > position })
	first := views[a].chain[position]
	b := slices.IndexFunc(views, func(v view) bool { return len(v.chain) <= position || !areEqual(v.chain[position], first) })

	number := l.firstBlock + position
	if len(views[b].chain) <= position {
		return &mistake{problem: phrase.Of("server %d lacks block %d, which server %d has", b, number, a)}
	}

	second := views[b].chain[position]
	if slices.EqualFunc(first, second, func(x, y dialogue.Item) bool { return receiverOf(x) == receiverOf(y) }) {
		for i := range first {
			if field, ok := differingField(first[i], second[i]); ok {
				return differentField(l.nameOf(first[i]), field, a, first[i], b, second[i]).about(l.recordsOf(first[i : i+1])...)
			}
		}
	}
	return &mistake{problem: phrase.Of("block %d is %s on server %d, but %s on server %d", number, l.list(first), a, l.list(second), b)}
}

func differentField(name, field string, a int, first dialogue.Item, b int, second dialogue.Item) *mistake {
	problem := phrase.Of("%q of %s is %v on server %d, but %v on server %d",
		field, name, dialogue.Describe(first[field]), a, dialogue.Describe(second[field]), b)

	return &mistake{problem: problem, hint: unchangedHint()}
}

// judgeSettled requires one chain with each accepted record, and empty pools. Of two rival payments, the chain has one.
// It leaves duplicates to findDuplicate.
func (l *ledger) judgeSettled(views []view) *mistake {
	if m := l.judgeChains(views); m != nil {
		return m
	}

	packed := views[0].packed()
	for _, r := range l.records {
		if m := l.judgePacked(r, packed); m != nil {
			return m
		}
	}

	for server, v := range views {
		if len(v.pool) > 0 {
			problem := phrase.Of("the pool of server %d keeps %s", server, l.list(v.pool))
			return &mistake{problem: problem, hint: cleaningHint(), records: l.recordsOf(v.pool)}
		}
	}

	return l.findLoss(packed)
}

// judgePacked requires that the chain has a record only as it was sent, and only if it may.
func (l *ledger) judgePacked(r *record, packed []dialogue.Item) *mistake {
	shown := copies(r, packed)
	requests := l.count(r)

	switch {
	case len(shown) == 0:
	case !r.Compare(shown[0]).IsEmpty():
		return &mistake{problem: phrase.Of("%s in the chain: %v", r.name, r.Compare(shown[0])), hint: unchangedHint(), records: []*record{r}}
	case r.isRefused && len(shown) > requests.sent-requests.refused:
		hint := phrase.Of("Respond with 503 only if you do not keep the records, and no peer has got them.")
		return &mistake{problem: phrase.Of("server %d has refused %s, but the chain has it", r.server, r.name), hint: hint, records: []*record{r}}
	case r.rival != nil && len(copies(r.rival, packed)) > 0:
		hint := phrase.Of("Check each payment when you build a block, also one from a peer. Count the new block's earlier records, too.")
		return &mistake{problem: phrase.Of("the chain has both %s and %s", r.name, r.rival.name), hint: hint, records: []*record{r, r.rival}}
	}
	return nil
}

// findLoss returns an accepted record that the chain lacks, although the pools are empty.
func (l *ledger) findLoss(packed []dialogue.Item) *mistake {
	for _, r := range l.records {
		inChain := len(copies(r, packed))
		accepted := l.count(r).accepted
		hasYielded := r.rival != nil && len(copies(r.rival, packed)) > 0
		if !r.isAccepted || inChain >= accepted || hasYielded {
			continue
		}

		problem := phrase.Of("server %d has accepted %s, but no chain and no pool has it", r.server, r.name)
		if inChain > 0 {
			problem = phrase.Of("the servers have accepted %s %d times, but the chain has only %d of these records", r.name, accepted, inChain)
		}
		return &mistake{problem: problem, hint: r.lossHint, records: []*record{r}}
	}

	return nil
}

// judgeRestart requires that all servers still have the chain from before a restart.
func (l *ledger) judgeRestart(views []view, earlier [][]dialogue.Item) *mistake {
	for server, v := range views {
		if len(v.chain) < len(earlier) {
			return &mistake{problem: phrase.Of("server %d has %d of the %d blocks from before the restart", server, len(v.chain), len(earlier))}
		}
		if !slices.EqualFunc(v.chain[:len(earlier)], earlier, areEqual) {
			return &mistake{problem: phrase.Of("server %d has other blocks than before the restart", server)}
		}
	}

	return l.judgeChains(views)
}

// findCrossing returns a record that another server shows than the one that got it.
func findCrossing(views []view, records []*record) (r *record, server int, ok bool) {
	for _, r := range records {
		for server, v := range views {
			if server != r.server && v.shows(r) {
				return r, server, true
			}
		}
	}

	return nil, 0, false
}

func describe(records []*record) string {
	var names []string
	for _, r := range records {
		names = append(names, r.name)
	}

	return strings.Join(names, " ")
}

func duplicateHint() phrase.Text {
	return phrase.Of("Ignore a record that you already have, and do not pass it on again.")
}

func unchangedHint() phrase.Text {
	return phrase.Of("Pass records and blocks on unchanged. Only the server that gets a record from a client sets its t.")
}

func cleaningHint() phrase.Text {
	return phrase.Of("After each new block, remove the records that the chain contains, and those that their sender cannot pay. " +
		"Build a block whenever three remain.")
}

// lossHint names a cause for each design, because the check cannot tell a follower from a server that builds late.
func lossHint() phrase.Text {
	return phrase.Of("With the longest chain, return the records of an abandoned block to the pool. " +
		"With a leader, respond with 202 only if the leader has the record, or if you keep it and send it again.")
}
