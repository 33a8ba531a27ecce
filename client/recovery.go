package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// recoverSigned handles a signed record that is neither in the pool nor in a block of a node. Other nodes can
// have it, so only a block that uses its nonce settles it.
func (s *submission) recoverSigned(ctx context.Context, c *connection, found message.Record) error {
	nonce := s.pending.Record.Nonce
	balance, err := c.Balance(ctx, types.KeyedAccount(s.signer))
	if err != nil {
		return err
	}

	if balance.Nonce > nonce {
		return s.settle(ctx, c, fmt.Errorf("another record with its nonce %d is in a block", nonce))
	}
	s.pending.Height = max(s.pending.Height, balance.Head)

	if balance.PendingNonce > nonce { // another record with the nonce waits for a block
		return s.awaitBlock(ctx, c, "")
	}

	if s.dropped == nil {
		if err := s.resend(ctx, c, found); err != nil {
			return err
		}
	}

	switch {
	case s.dropped == nil:
		return s.awaitBlock(ctx, c, "the node does not have the record: sending it again")
	case s.options.Key == nil:
		return s.undecidedError()
	}

	return useNonce(ctx, c, NewAccount(*s.options.Key, s.network.ID(), balance.PendingNonce))
}

// recoverUnsigned is like recoverSigned for a record without a nonce. Only its expiry settles it.
func (s *submission) recoverUnsigned(ctx context.Context, c *connection, found message.Record) error {
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}

	canExpire := status.ProtocolVersion > 0
	if age := types.Time(status.HeadTime).Std().Sub(s.pending.Record.Time.Std()); canExpire && age > ledger.UnsignedMaxAge {
		c.observeHeight(status.Height)
		return s.settle(ctx, c, fmt.Errorf("it has expired after %v", ledger.UnsignedMaxAge))
	}

	if err := s.resend(ctx, c, found); err != nil || s.dropped == nil {
		return err
	}
	return s.undecidedError()
}

func (s *submission) undecidedError() error {
	return fmt.Errorf("%w: %w", ErrDroppedByNode, s.dropped)
}

// resend sends the same bytes again. It sets s.dropped if the node has dropped the record, or rejects it.
func (s *submission) resend(ctx context.Context, c *connection, found message.Record) error {
	if found.State == message.Dropped {
		s.dropped = errors.New(found.Reason)
		return nil
	}

	err := c.Merge(ctx, s.pending.Record)
	if !isRejection(err) {
		return err
	}

	if !isNonceError(err) {
		s.dropped = err
	}
	return nil
}

// settle decides about a record that no block above the highest seen one can include. It is dropped only if a
// node with all blocks since it was signed does not have it. The height tracker excludes nodes that lag.
func (s *submission) settle(ctx context.Context, c *connection, cause error) error {
	first := s.pending.Height + 1

	// In this order: the record can be committed, and blocks can be pruned, between two requests.
	found, err := s.lookUp(ctx, c)
	if err != nil || found.State == message.Pooled {
		return err
	}
	if found.State == message.Committed {
		return s.commit(c, found)
	}
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}

	// The status of the connection is older than the lookup. Backfill may have added the block only after the lookup.
	if max(c.status.EarliestHeight, status.EarliestHeight) > first {
		return s.settleElsewhere(ctx, cause)
	}

	if s.isSigned && s.network.options.Verify != nil {
		if err := s.verifyRival(ctx, c); err != nil {
			return err
		}
	}

	if s.isSigned && s.template != nil && s.dropped == nil { // it has only lost a race: sign it again
		s.pending = Pending{}
		s.isExposed = false
		s.gapSince = time.Time{}
		return nil
	}

	cause = cmp.Or(s.dropped, cause)
	s.outcome = Outcome{State: Dropped, ID: s.pending.Record.ID(), Reason: cause.Error()}
	s.err = fmt.Errorf("the record was dropped: %w", cause)

	return nil
}

// settleElsewhere continues settle on a node that has pruned less.
func (s *submission) settleElsewhere(ctx context.Context, cause error) error {
	first := s.pending.Height + 1

	c, err := s.network.nodes.dial(ctx, dialOptions{Options: Options{HeightTracker: &s.network.heights}, block: first})
	if err != nil {
		return err
	}
	defer c.Close()

	if s.isAbandoned(c) {
		return ErrReverted
	}
	if failover.IsFetching(c.status, first) {
		return message.Errorf(message.StatusTooManyRequests, "it may be in the blocks from %d on, which the node is still fetching", first).
			WithReason(message.ReasonBackfilling)
	}
	if oldest := c.status.EarliestHeight; oldest > first {
		return fmt.Errorf("it may be in the pruned blocks %d to %d: only a node that has kept them can tell", first, oldest-1)
	}
	return s.settle(ctx, c, cause)
}

// closeGap replaces a missing record that this one waits for. To sign this one again with the missing nonce
// would pay twice: both records would be valid.
func (s *submission) closeGap(ctx context.Context, c *connection) error {
	balance, err := c.Balance(ctx, types.KeyedAccount(s.signer))
	if err != nil || balance.PendingNonce >= s.pending.Record.Nonce {
		return err
	}

	if s.gapSince.IsZero() {
		s.gapSince = time.Now()
	}
	if time.Since(s.gapSince) < gapTimeout {
		return nil
	}

	return useNonce(ctx, c, NewAccount(*s.options.Key, s.network.ID(), balance.PendingNonce))
}

// useNonce sends the next record of an account, without an effect. A reading is valid on every network, and needs no tokens.
func useNonce(ctx context.Context, c *connection, account *Account) error {
	err := c.Merge(ctx, account.Sign(&types.Record{Type: types.Reading, Sender: account.Address()}))
	if isNonceError(err) {
		return nil // another record serves the purpose
	}
	return err
}

// verifyRival finds the committed record that has taken the nonce, and verifies its inclusion.
func (s *submission) verifyRival(ctx context.Context, c *connection) error {
	for searched := s.pending.Height; ; {
		page, err := c.Blocks(ctx, BlocksArgs{Start: int64(searched)})
		if err != nil {
			return err
		}

		for _, block := range page.Blocks {
			if i := slices.IndexFunc(block.Items, s.isRival); i >= 0 {
				return s.verify(c, block.Items[i].ID(), block.Index)
			}
		}

		if page.Next <= searched {
			return errors.New("the node reports that its nonce is used, but shows no record that uses it")
		}
		searched = page.Next
	}
}

func (s *submission) hasPooledRival(ctx context.Context, c *connection) bool {
	pool, err := c.Pool(ctx, PoolArgs{Limit: message.MaxPool})
	return err == nil && slices.ContainsFunc(pool.Pool, s.isRival)
}

// isRival reports whether the key has signed another record with the same nonce.
func (s *submission) isRival(other message.Item) bool {
	own := s.pending.Record
	if other.Record == nil || other.Nonce != own.Nonce || other.ID() == own.ID() {
		return false
	}

	signer, _ := other.Signer(s.signer)
	return signer == s.signer && types.VerifySignature(signer, other.SignBytes(s.network.ID()), other.Signature)
}
