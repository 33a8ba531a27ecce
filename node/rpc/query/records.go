package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// PoolSize returns the number of ready records and their encoded size, as builder rules use them.
func (r *Reader) PoolSize() message.PoolSize {
	s := r.config.Pool.Stats()
	return message.PoolSize{Records: s.Size, Bytes: s.Bytes}
}

// Pool returns the oldest records of the pool, at most limit, and their total number. Those that wait
// for a lower nonce come last.
func (r *Reader) Pool(_ context.Context, limit int) ([]*types.Record, int, error) {
	view, err := r.view()
	if err != nil {
		return nil, 0, err
	}
	defer view.Close()
	s := r.config.Pool.Stats()
	return r.config.Pool.Oldest(limit), s.Size + s.Queued, nil
}

// Balance returns the state of an account.
func (r *Reader) Balance(_ context.Context, account types.Account) (message.Balance, error) {
	view, err := r.view()
	if err != nil {
		return message.Balance{}, err
	}
	defer view.Close()
	a := view.Account(account)
	b := message.Balance{Account: account, Balance: a.Balance, Nonce: a.Nonce, PendingNonce: a.Nonce, Head: view.Head().Height}
	if key, ok := account.Key(); ok {
		b.PendingNonce = r.nextNonce(key)
		b.Queued = r.config.Pool.QueuedOf(key)
	}
	return b, nil
}

// nextNonce returns the nonce for the next record of a signer. The caller has a view open.
func (r *Reader) nextNonce(key types.PublicKey) uint64 {
	return r.config.Pool.NextNonce(key, r.config.Chain.AccountNonce(key))
}

// Record returns a record and its state.
func (r *Reader) Record(_ context.Context, id types.Hash) (message.Record, error) {
	found, err := r.recordState(id)
	if err != nil || found.State != message.Committed {
		return found, err
	}
	item, err := r.config.Chain.BlockRecord(found.Height, int(found.Index)) // without a view: it may have to read the disk
	if err != nil {
		return message.Record{}, err
	}
	header, err := r.config.Chain.BlockHeader(found.Height)
	if err != nil {
		return message.Record{}, err
	}

	found.Record, found.Time = &item, message.Timestamp(header.Time)
	return found, nil
}

// recordState returns the state of a record after the newest block. The record itself is missing if it
// is in a block.
func (r *Reader) recordState(id types.Hash) (message.Record, error) {
	view, err := r.view()
	if err != nil {
		return message.Record{}, err
	}
	defer view.Close()
	found := message.Record{ID: id, Head: view.Head().Height}
	if pooled, ok := r.config.Pool.Get(id); ok {
		found.State, found.Record = message.Pooled, &message.Item{Record: pooled.Record()}
		found.ReasonCode, found.Reason = r.waitReason(view, pooled.Record())
		return found, nil
	}
	earliest := r.EarliestHeight() // backfill can lower it after the lookup
	height, index, ok, err := view.RecordLocation(id)
	if err != nil {
		return message.Record{}, err
	}
	if ok {
		found.State, found.Height, found.Index = message.Committed, height, index
		return found, nil
	}
	if pending := view.PendingRecord(id); pending != nil {
		found.State, found.Record = message.Pooled, &message.Item{Record: pending}
		return found, nil
	}
	if cause := r.config.Pool.DropError(id); cause != nil {
		found.State = message.Dropped
		found.ReasonCode, found.Reason = dropReasonCode(cause), cause.Error()
		return found, nil
	}
	if earliest = max(earliest, r.EarliestHeight()); earliest > 1 {
		const format = "record %s is neither in the pool nor in block %d or a newer one, and this node has pruned older blocks"
		return message.Record{}, errdefs.Missing{Height: earliest - 1}.Wrap(errdefs.NotFound.Errorf(format, id, earliest))
	}
	return message.Record{}, errdefs.NotFound.Errorf(
		"record %s is neither in the pool nor in a block, and this node does not remember dropping it: "+
			"its newest block is %d", id, found.Head)
}

func dropReasonCode(err error) message.ErrorReason {
	switch {
	case errors.Is(err, pool.ErrNonceUsed):
		return message.ReasonNonceConflict
	case errors.Is(err, pool.ErrNonceGap), errors.As(err, new(*ledger.NonceGapError)):
		return message.ReasonNonceGap
	}

	return cmp.Or(errdefs.RecordReason(err), message.ReasonRejected)
}

// waitReason returns why the next block may not include a record of the pool, or "".
func (r *Reader) waitReason(view chain.View, record *types.Record) (code message.ErrorReason, text string) {
	key, signed := record.Signer(r.config.Genesis.Authority)
	if signed {
		if next := r.nextNonce(key); record.Nonce > next {
			return message.ReasonNonceGap,
				fmt.Sprintf("nonce is %d: the record waits for one of its signer with nonce %d", record.Nonce, next)
		}
	}

	spends := record.Type == types.Transfer && !record.IsMint() || record.Type == types.Delegate
	if balance := view.Account(record.Sender).Balance; spends && balance < record.Amount {
		return message.ReasonInsufficientFunds,
			fmt.Sprintf("amount is %d: the sender has %d after block %d", record.Amount, balance, view.Head().Height)
	}

	if limit := r.config.Genesis.Params.MaxUnsignedPerSecond; !signed && r.config.Pool.UnsignedBacklog(limit) > 0 {
		return message.ReasonRateLimited, fmt.Sprintf(
			"more unsigned records wait than the network's limit of %d per second (ledger.maxUnsignedPerSecond)", limit)
	}

	return "", ""
}

// RecordStatuses returns the states of records that the node has accepted.
func (r *Reader) RecordStatuses(records []*types.Record) ([]message.RecordStatus, error) {
	out := make([]message.RecordStatus, len(records))
	for i, record := range records {
		found, err := r.recordState(record.ID())
		if err != nil {
			return nil, err
		}
		out[i] = message.RecordStatus{
			ID: found.ID, State: found.State, Reason: found.Reason,
			ReasonCode: found.ReasonCode,
		}
	}
	return out, nil
}
