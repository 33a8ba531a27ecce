package rpc

import (
	"bytes"
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
)

// Blocks are encoded without their items, which are inserted afterwards. encoding/json would parse each item again,
// which takes longer than the rest together, and would keep buffers of twice the size of the largest response.

// emptyItems is the JSON of a block's items after takeItems. It cannot occur in a string, where quotes are escaped.
const emptyItems = `"items":[]`

// detachItems returns a copy of a result whose blocks have empty items, and the items of each block. Other
// results stay as they are.
func detachItems(result any) (rest any, lists [][]message.Item) {
	switch v := result.(type) {
	case message.Block:
		lists = takeItems(&v, nil)
		return v, lists
	case message.Blocks:
		v.Blocks = slices.Clone(v.Blocks)
		for i := range v.Blocks {
			lists = takeItems(&v.Blocks[i], lists)
		}
		return v, lists
	}

	return result, nil
}

// takeItems moves the items of a block to the end of lists, unless the block omits them.
func takeItems(b *message.Block, lists [][]message.Item) [][]message.Item {
	if b.Items != nil {
		lists = append(lists, b.Items)
		b.Items = []message.Item{}
	}
	return lists
}

// itemsBytes returns the size of the JSON of all items, each with a comma. It encodes them once more, because an
// estimate would leave spare capacity that no quota counts, or make a large response grow by copying.
func itemsBytes(lists [][]message.Item) int {
	var size int
	var scratch []byte
	for _, items := range lists {
		for _, item := range items {
			scratch = item.AppendJSON(scratch[:0])
			size += len(scratch) + 1
		}
	}
	return size
}

// insertItems fills the first occurrences of emptyItems in a text with the lists. It reserves size bytes for them.
func insertItems(text []byte, lists [][]message.Item, size int) []byte {
	out := make([]byte, 0, len(text)+size)
	for _, items := range lists {
		bracket := bytes.Index(text, []byte(emptyItems)) + len(emptyItems) - 1
		out, text = append(out, text[:bracket]...), text[bracket:]

		for i, item := range items {
			if i > 0 {
				out = append(out, ',')
			}
			out = item.AppendJSON(out)
		}
	}
	return append(out, text...)
}
