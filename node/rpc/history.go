package rpc

import (
	"context"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Index finds records and blocks. It follows the chain in the background.
type Index interface {
	// Wait returns when the index has the newest block.
	Wait(ctx context.Context) error
	Status() message.IndexStatus
	History(account types.Account, cursor string, limit int) (message.History, error)
	BlockHeight(hash types.Hash) (uint64, error)
	NonEmptyBlocks(height uint64, limit int) ([]uint64, error)
	// AccountBlocks returns the heights in a range whose blocks have records of an account, and the last height that
	// it has searched. That is below from if the index does not have that block.
	AccountBlocks(account types.Account, from, to uint64) (heights []uint64, last uint64, err error)
}

// currentIndex returns the index once it has the newest block, so that a client finds every record that it has
// seen committed. The error can be that of an argument that was read before.
func (q *query) currentIndex() (Index, error) {
	if q.err != nil {
		return nil, q.err
	}

	index := q.server.options.Index
	if index == nil {
		return nil, message.Errorf(message.StatusForbidden, "This node has no index of accounts and blocks")
	}

	ctx, cancel := context.WithTimeout(q.ctx, q.server.options.QueueTimeout)
	defer cancel()

	slots := q.slots
	q.releaseSlot()
	if err := index.Wait(ctx); err != nil {
		return nil, err
	}

	return index, q.acquireSlot(slots, 0)
}

func runHistory(q *query) (any, error) {
	account := q.account("account")
	limit := int(q.integer("limit"))

	var cursor string
	q.text("cursor", func(text []byte) error {
		cursor = string(text)
		return nil
	})

	x, err := q.currentIndex()
	if err != nil {
		return nil, err
	}

	// Even a short page can need many large blocks.
	if err := q.acquireSlot(q.server.listSlots, limit); err != nil {
		return nil, err
	}

	page, err := x.History(account, cursor, limit)
	page.Index = q.server.withBackfill(page.Index)
	if err != nil || page.Exists {
		return page, err
	}

	balance, err := q.server.backend.Balance(q.ctx, account)
	page.Exists = balance.Balance > 0 || balance.Nonce > 0

	return page, err
}

// heightOfHash returns the height of the block that the argument hash names.
func (q *query) heightOfHash() (uint64, error) {
	hash := q.hash("hash")
	if q.values["height"] != nil {
		q.fail("hash", `cannot be combined with "height": pass one of them`)
	}

	x, err := q.currentIndex()
	if err != nil {
		return 0, err
	}

	return x.BlockHeight(hash)
}

// nonEmptyWinners is Backend.Winners for the blocks with records.
func (q *query) nonEmptyWinners(height uint64, limit int) ([]message.Winner, error) {
	backend := q.server.backend
	if height == 0 {
		height = backend.Head()
	} else if err := checkNotPruned(backend, height); err != nil {
		return nil, err
	}

	x, err := q.currentIndex()
	if err != nil {
		return nil, err
	}
	if err := q.useListSlot(limit); err != nil {
		return nil, err
	}

	heights, err := x.NonEmptyBlocks(height, limit)
	if err != nil {
		return nil, err
	}

	winners := []message.Winner{}
	for _, height := range heights {
		winner, err := backend.Winners(q.ctx, height, 1)
		if errdefs.KindOf(err) == errdefs.Pruned {
			break
		}
		if err != nil {
			return nil, err
		}
		winners = append(winners, winner...)
	}

	return winners, nil
}

func checkNotPruned(backend Backend, height uint64) error {
	if earliest := backend.EarliestHeight(); height < earliest {
		return errdefs.PrunedBlock(height, earliest)
	}

	return nil
}
