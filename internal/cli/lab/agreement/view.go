package agreement

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// maxPages limits the requests for one chain. A check makes fewer blocks than one page of a node holds.
const maxPages = 20

// fields are those of a record that the assignment prescribes. A server may add its own.
var fields = []string{"sender", "receiver", "amount", "t", "prev_hash"}

// view is what one server has returned.
type view struct {
	pool  []dialogue.Item
	chain [][]dialogue.Item

	isRead   bool // both responses were readable
	failure  *dialogue.Mistake
	exchange []testreport.Exchange
}

// read returns the view of a server, without the blocks before the given one.
func read(ctx context.Context, client *dialogue.Client, firstBlock int) view {
	v := view{isRead: true}
	var err error
	if v.pool, err = client.Pool(ctx); err == nil {
		v.chain, err = readChain(ctx, client, firstBlock)
	}

	if m, ok := errors.AsType[*dialogue.Mistake](err); ok {
		return view{failure: m, exchange: client.Transcript(1)}
	}
	return v
}

func readChain(ctx context.Context, client *dialogue.Client, start int) (chain [][]dialogue.Item, err error) {
	for range maxPages {
		page, err := readPage(ctx, client, start)
		chain = append(chain, page.Blocks...)
		if err != nil || !page.IsPaged || len(page.Blocks) == 0 {
			return chain, err
		}
		start = page.Next
	}

	return nil, &dialogue.Mistake{Cause: dialogue.Malformed, Problem: phrase.Of("the chain has more than %d pages", maxPages)}
}

func readPage(ctx context.Context, client *dialogue.Client, start int) (dialogue.Page, error) {
	if start == 0 {
		return client.Chain(ctx)
	}
	return client.BlocksFrom(ctx, start)
}

// differingField returns the first prescribed field in which two records differ.
func differingField(a, b dialogue.Item) (name string, ok bool) {
	for _, name := range fields {
		if !reflect.DeepEqual(a[name], b[name]) {
			return name, true
		}
	}

	return "", false
}

func areEqual(a, b []dialogue.Item) bool {
	return slices.EqualFunc(a, b, func(x, y dialogue.Item) bool {
		_, differs := differingField(x, y)
		return !differs
	})
}

// isUnchanged ignores the order of the pool, which can be that of a set.
func (v view) isUnchanged(earlier view) bool {
	return v.isRead == earlier.isRead &&
		slices.Equal(receivers(v.pool), receivers(earlier.pool)) && slices.EqualFunc(v.chain, earlier.chain, areEqual)
}

func receivers(items []dialogue.Item) []string {
	all := make([]string, len(items))
	for i, item := range items {
		all[i] = receiverOf(item)
	}

	slices.Sort(all)
	return all
}

// receiverOf identifies a record of the check, because each has its own receiver.
func receiverOf(item dialogue.Item) string {
	receiver, _ := item["receiver"].(string)
	return receiver
}

// copies returns the items that show a record.
func copies(r *record, items []dialogue.Item) (found []dialogue.Item) {
	for _, item := range items {
		if receiverOf(item) == r.Receiver {
			found = append(found, item)
		}
	}

	return found
}

func (v view) packed() []dialogue.Item { return slices.Concat(v.chain...) }

func (v view) shows(r *record) bool { return len(copies(r, v.pool))+len(copies(r, v.packed())) > 0 }

// isAgreed reports whether all servers have the same block at a position.
func isAgreed(views []view, position int) bool {
	return !slices.ContainsFunc(views, func(v view) bool {
		return position >= len(v.chain) || !areEqual(v.chain[position], views[0].chain[position])
	})
}

// firstDifference returns the position of the first block that is not the same on all servers.
func firstDifference(views []view) (position int, ok bool) {
	for isAgreed(views, position) {
		position++
	}

	return position, slices.ContainsFunc(views, func(v view) bool { return len(v.chain) > position })
}
