package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// OutcomeState says whether a record is in the chain.
type OutcomeState string

// The states of an outcome.
const (
	// Committed means that the record is in a block, which is final.
	Committed OutcomeState = "committed"
	// Dropped means that no block will include the record, so it is safe to send a new one. Either no node has
	// accepted it, or a block has used its nonce for another record, or it has expired.
	Dropped OutcomeState = "dropped"
	// Unknown means that the record may be in a block, now or later. Use Resolve: a new record could pay twice.
	Unknown OutcomeState = "unknown"
	// Pooled means that a node has accepted the record. Only Submit reports it. Use Resolve to wait for the block.
	Pooled OutcomeState = "pooled"
)

// ErrDroppedByNode is in the error of an Unknown outcome if a node has dropped the record, and no block has
// canceled it.
var ErrDroppedByNode = errors.New("a node has dropped it, but another one may still include it")

// errWrongSignature keeps a damaged copy from being reported as dropped, although the original may be in a block.
var errWrongSignature = errors.New("the pending record is damaged, because its signature is wrong: " +
	"look for the payment in the history of its sender")

// Outcome is the result of sending a record.
type Outcome struct {
	State   OutcomeState `json:"state"`
	ID      types.Hash   `json:"id,omitzero"`      // zero if no record was signed
	Height  uint64       `json:"height,omitempty"` // committed: of the block
	Index   uint32       `json:"index"`            // committed: position in the block
	Reason  string       `json:"reason,omitempty"` // dropped, unknown: why
	Pending Pending      `json:"pending,omitzero"` // unknown, pooled: the argument of Resolve
}

// SendOptions are the options of Send, Submit and Resolve. The functions run in the caller's goroutine.
type SendOptions struct {
	// Key signs the record. It is nil for a mint and for an open account.
	Key *types.PrivateKey
	// OnPending, if set, is called before a record is sent. Store its argument to call Resolve after a crash.
	// It is called again, with a replacement, if another record takes the nonce. After an error, nothing is
	// sent. Other records of the key wait while it runs.
	OnPending func(Pending) error
	// OnWait, if set, is called with each new reason why the record takes longer than a few seconds.
	OnWait func(reason string)
}

// Transfer sends tokens and data, and waits as Send does. data may be nil; otherwise amount may be 0.
func (n *Network) Transfer(
	ctx context.Context, key types.PrivateKey, receiver types.Account, amount uint64, data []byte,
) (Outcome, error) {
	return n.Send(ctx, Transfer(receiver, amount, data), SendOptions{Key: &key})
}

// Mint requests tokens from the faucet, and waits as Send does.
func (n *Network) Mint(ctx context.Context, receiver types.Account, amount uint64) (Outcome, error) {
	return n.Send(ctx, Mint(receiver, amount), SendOptions{})
}

// Send signs a copy of a record, sends it, and waits until it is final. It sets time, nonce, and a missing
// sender. The error is nil only if the record is committed. With an error, the outcome is Dropped or Unknown.
// A record that is already signed is an error: pass it to Resolve.
//
// A call takes effect at most once, also if goroutines or programs share a key. After a failure it sends the
// same bytes again. It signs with another nonce only if no block can include the previous record.
//
// A signed record never expires. If one node drops it, another may still include it. Send therefore cancels it
// with a reading of 0 that has the same nonce, and reports what the next blocks decide. Such readings also
// replace records with lower nonces that are missing for a second. An unsigned record cannot be canceled: if a node
// drops it, the outcome is Unknown, because another node may include it for two hours.
//
// Concurrent calls with one key sign in turn, and their records share requests, unless NetworkOptions.Verify is set.
// If a node rejects one of them, a reading takes its nonce, and the others are not affected. A call that ends after
// OnPending does not take its record back: the outcome is Unknown.
//
// If the connection breaks or the node reports no quorum, Send continues on the next node. If pending records leave
// the sender too few tokens, the outcome is Dropped, and nothing is sent.
func (n *Network) Send(ctx context.Context, record *types.Record, o SendOptions) (Outcome, error) {
	s := &submission{network: n, options: o}
	return s.send(ctx, record)
}

// Submit is like Send, but does not wait for a block. Once a node has accepted the record, the outcome is Pooled and
// the error is nil. The next record of the key gets the next nonce. A record may spend tokens that are still in the pool.
//
// Pass Outcome.Pending to Resolve for the result. Until then, nothing sends the record again if the pools lose it.
// If another program has used its nonce meanwhile, Resolve reports Dropped.
func (n *Network) Submit(ctx context.Context, record *types.Record, o SendOptions) (Outcome, error) {
	s := &submission{network: n, options: o, endsInPool: true}
	return s.send(ctx, record)
}

// send checks a new record, and runs its submission.
func (s *submission) send(ctx context.Context, record *types.Record) (Outcome, error) {
	if !record.Signature.IsZero() { // not Dropped: the caller may have sent it before
		err := errors.New("the record is already signed, and a new signature could pay twice: use Resolve")
		return Outcome{State: Unknown, Reason: err.Error()}, err
	}

	key := s.options.Key
	s.template = new(*record)
	if key != nil && record.Sender.Kind == types.NoAccount {
		s.template.Sender = types.KeyedAccount(key.Public())
	}

	if err := s.template.ValidateBasic(); err != nil {
		return unsent(err)
	}
	if err := s.setSigner(s.template); err != nil {
		return unsent(err)
	}
	if s.isSigned && key == nil {
		return unsent(fmt.Errorf("a record of %s must be signed: set SendOptions.Key", s.signer))
	}

	return s.run(ctx)
}

// Resolve continues to wait for a record after Send or Submit has ended, with the results of Send. It sends the same bytes
// again if needed, and never signs them with another nonce, so it is safe to repeat. Without SendOptions.Key it
// cannot cancel a record that a node has dropped, whose outcome stays unknown. So does that of a damaged copy.
func (n *Network) Resolve(ctx context.Context, p Pending, o SendOptions) (Outcome, error) {
	if p.Record == nil || p.Record.ID().IsZero() {
		err := errors.New("nothing to resolve: pass the Pending of an unknown outcome, or of SendOptions.OnPending")
		return Outcome{State: Unknown, Reason: err.Error()}, err
	}

	s := &submission{network: n, options: o, pending: p, isExposed: true}
	if p.NetworkID != n.ID() {
		return s.giveUp(fmt.Errorf("%w: the record is of network %s, not %s", ErrOtherNetwork, p.NetworkID, n.ID()))
	}
	if err := s.setSigner(p.Record); err != nil {
		return s.giveUp(err)
	}
	if s.isSigned && !types.VerifySignature(s.signer, p.Record.SignBytes(p.NetworkID), p.Record.Signature) {
		return s.giveUp(errWrongSignature)
	}

	return s.run(ctx)
}

// unsent returns the results of a call that has failed before it sent anything.
func unsent(err error) (Outcome, error) { return Outcome{State: Dropped, Reason: err.Error()}, err }
