package index

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain/accountfilter"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// A page ends early when it reaches one of these limits.
const (
	// maxPageBytes limits the encoded records, so that their JSON stays below 2 MiB.
	maxPageBytes = 512 << 10
	// maxReadBytes limits the blocks that are read for them, which takes some tens of milliseconds.
	maxReadBytes = 32 << 20
)

// History returns a page of the records of an account, the newest first. The first page has no cursor.
func (x *Index) History(account types.Account, cursor string, limit int) (message.History, error) {
	status := x.Status()
	start, err := x.pageStart(account, cursor, status)
	if err != nil {
		return message.History{}, err
	}

	found, err := x.find(accountTerm(account), status.From, start, limit+1)
	if err != nil {
		return message.History{}, err
	}

	records, err := x.readRecords(found[:min(limit, len(found))])
	if err != nil {
		return message.History{}, err
	}

	if from := x.Status().From; from > status.From { // pruned meanwhile
		status = message.IndexStatus{From: from, Head: status.Head}
	}
	if cursor != "" && (len(records) == 0 || found[0] != start) {
		if start.height() < status.From {
			return message.History{}, prunedCursorError(start, status.From)
		}
		return message.History{}, errForgedCursor
	}

	page := message.History{Account: account, Exists: len(found) > 0, Records: records, Index: status}
	if len(found) > len(records) {
		page.Next = encodeCursor(x.network, account, found[len(records)])
	}

	return page, nil
}

// pageStart returns the greatest position that a page may contain.
func (x *Index) pageStart(account types.Account, cursor string, status message.IndexStatus) (position, error) {
	if cursor == "" {
		return positionOf(status.Head, maxIndex), nil
	}

	start, err := decodeCursor(x.network, account, cursor)
	if err != nil {
		return 0, err
	}

	switch earliest := x.store.EarliestHeight(); {
	case start.height() < earliest:
		return 0, prunedCursorError(start, earliest)
	case start.height() < status.From:
		return 0, buildingError(status.From)
	case start.height() > status.Head:
		return 0, errdefs.Unavailable.Errorf(
			"the cursor is at block %d, and this node has only reached block %d: try again, or use another node",
			start.height(), status.Head)
	}

	return start, nil
}

func prunedCursorError(p position, earliest uint64) error {
	return errdefs.Missing{Height: p.height()}.Wrap(errdefs.Pruned.Errorf(
		"the cursor is at block %d, which this node has pruned: its oldest is block %d", p.height(), earliest))
}

// readRecords returns the records at the first positions. It stops at a limit, or at a pruned block.
func (x *Index) readRecords(positions []position) ([]message.CommittedRecord, error) {
	records := []message.CommittedRecord{}
	var block *types.SplitBlock
	var pageBytes, readBytes int

	for _, p := range positions {
		isRead := block != nil && block.Header.Height == p.height()
		if pageBytes >= maxPageBytes || !isRead && readBytes >= maxReadBytes {
			break
		}

		if !isRead {
			raw, _, err := x.store.Block(p.height())
			if errors.Is(err, store.ErrNotFound) && p.height() < x.store.EarliestHeight() {
				break
			}
			if err == nil {
				block, err = types.NewSplitBlock(raw)
			}
			if err != nil {
				return nil, fmt.Errorf("cannot read block %d: %w", p.height(), err)
			}
			readBytes += len(raw)
		}

		record, previous, err := block.Record(p.index())
		if err != nil {
			return nil, fmt.Errorf("cannot read block %d: %w: %w", p.height(), err, blockmeta.ErrCorrupt)
		}
		records = append(records, accountfilter.Committed(&block.Header, p.index(), record, previous))
		pageBytes += len(record.Raw())
	}

	return records, nil
}
