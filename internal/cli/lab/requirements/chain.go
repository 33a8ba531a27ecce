package requirements

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// checkStart requests the chain from its beginning, its second block, its last block and its end.
func (d *driver) checkStart(ctx context.Context) error {
	if !slices.ContainsFunc(d.ledger.records, (*record).isPacked) {
		return nil
	}

	chain := d.ledger.chain
	for _, skipped := range slices.Compact([]int{0, 1, max(1, len(chain)-1), len(chain)}) {
		position := d.firstBlock + skipped
		page, err := d.client.BlocksFrom(ctx, position)
		if err != nil {
			return err
		}

		if problem := compareTail(page, chain, min(skipped, len(chain))); !problem.IsEmpty() {
			problem = phrase.Of("with start %d, %s", position, problem)
			d.findings.fail(start, finding{problem: problem, exchanges: d.client.Transcript(1)})
			return nil
		}
	}

	d.findings.confirm(start, d.client.Transcript(1))
	return nil
}

// compareTail allows for blocks that were built since the chain was read.
func compareTail(page dialogue.Page, chain [][]dialogue.Item, skipped int) phrase.Text {
	want := chain[skipped:]
	if len(page.Blocks) < len(want) && !(page.IsPaged && len(page.Blocks) > 0) {
		return phrase.Of("the list has %d blocks, expected %d", len(page.Blocks), len(want))
	}

	for i, block := range page.Blocks {
		isSame := func(other []dialogue.Item) bool { return reflect.DeepEqual(block, other) }
		isRepeated := i >= len(want) && len(block) > 0 && slices.ContainsFunc(chain, isSame)

		switch {
		case isRepeated:
			return phrase.Of("the list has %d blocks, expected %d", len(page.Blocks), len(want))
		case i < len(want) && !isSame(want[i]):
			return phrase.Of("the list does not continue the chain after the skipped blocks")
		}
	}
	return phrase.Text{}
}

// checkHashes cannot compute a hash, because the lab prescribes neither the function nor its input. But different
// records have different hashes, so a value can repeat only in the first record of a block, or after equal records.
func (d *driver) checkHashes() {
	blocksWith := map[string]map[int]bool{}
	own := map[int][]*record{}
	for _, r := range filter(d.ledger.records, (*record).isPacked) {
		own[r.block] = append(own[r.block], r)

		if blocksWith[r.prevHash()] == nil {
			blocksWith[r.prevHash()] = map[int]bool{}
		}
		blocksWith[r.prevHash()][r.block] = true
	}
	isUnique := func(r *record) bool { return r.prevHash() != "" && len(blocksWith[r.prevHash()]) == 1 }

	hasOnePerBlock := false
	for block := range len(d.ledger.chain) {
		records := own[block]

		values := map[string]bool{}
		for _, r := range filter(records, isUnique) {
			values[r.prevHash()] = true
		}
		twins := filter(records, func(r *record) bool { return r.hasTwin })
		allowed := 1 + (len(twins)+1)/2

		switch {
		case len(records)-len(values) <= allowed:
		case len(values) == 1 && every(records, isUnique):
			hasOnePerBlock = true
		default:
			problem := phrase.Of("in %d of the %d records of a block, prev_hash is empty or repeats that of another record",
				len(records)-len(values), len(records))
			d.fail(difference{requirement: hash, problem: problem})
		}
	}

	if len(filter(d.ledger.records, isUnique)) > 1 && len(own) > 1 {
		d.confirm(hash)
	}
	if hasOnePerBlock && !d.findings.hasFailed(hash) {
		d.findings.notes = append(d.findings.notes, phrase.Of("all records of a block have the same prev_hash: read the hashing code"))
	}
}

// prevHash returns the value in the block as text; empty: there is none.
func (r *record) prevHash() string {
	if r.inBlock["prev_hash"] == nil {
		return ""
	}
	return fmt.Sprint(r.inBlock["prev_hash"])
}

// checkTimes requires different times for the first record and one that came seconds later.
func (d *driver) checkTimes() {
	seen := filter(d.ledger.records, func(r *record) bool { return r.inPool["t"] != nil })
	if len(seen) == 0 {
		return
	}

	first, last := seen[0], seen[len(seen)-1]
	if last.sentAt.Sub(first.seenAt) > 2*clockTolerance && reflect.DeepEqual(first.inPool["t"], last.inPool["t"]) {
		problem := phrase.Of(`"t" is %s for records that arrived seconds apart`, dialogue.Describe(first.inPool["t"]))
		d.fail(difference{requirement: fields, problem: problem, records: []*record{first, last}})
	}
}
