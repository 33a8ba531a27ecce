package rpc_test

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// fakeBackend is an in-memory node with one validator. It accepts all records, commits a block as
// soon as the pool has three, and has a clock that starts in 2026 and advances by a second per
// event.
type fakeBackend struct {
	key types.PrivateKey

	mu        sync.Mutex
	clock     types.Time
	pool      []*types.Record
	blocks    []*types.Block
	positions map[types.Hash]recordPosition
	changed   chan struct{}

	ready error
	busy  error // result of Busy
	// onMerge is called before a merge enters the pool, and can reject it.
	onMerge func(records []*types.Record) error
}

type recordPosition struct {
	height uint64
	index  int
}

var network = types.SumHash([]byte("a network for tests"))

func seededKey(seed byte) types.PrivateKey { return types.NewPrivateKey([32]byte{seed}) }

func newFakeBackend() *fakeBackend {
	return &fakeBackend{key: seededKey(1), clock: 1767225600_000000000, positions: map[types.Hash]recordPosition{}, changed: make(chan struct{})}
}

func (f *fakeBackend) tick() types.Time {
	f.clock += 1_000000000
	return f.clock
}

func (f *fakeBackend) Busy() error { return f.busy }

func (f *fakeBackend) Submit(records []*types.Record) (<-chan error, error) {
	result := make(chan error, 1)
	go func() { result <- f.merge(records) }()
	return result, nil
}

func (f *fakeBackend) RecordStatuses(records []*types.Record) ([]message.RecordStatus, error) {
	out := make([]message.RecordStatus, len(records))
	for i, r := range records {
		out[i] = message.RecordStatus{ID: r.ID(), State: message.Pooled}
		if r.Amount == unaffordableAmount {
			out[i].Reason = "the sender cannot pay"
		}
	}
	return out, nil
}

// unaffordableAmount is more than any sender has.
const unaffordableAmount = 666

func (f *fakeBackend) merge(records []*types.Record) error {
	if f.onMerge != nil {
		if err := f.onMerge(records); err != nil {
			return err
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range records {
		if r.Raw() == nil {
			r.Time = f.tick()
			r.Finalize()
		}
		f.pool = append(f.pool, r)
	}
	if len(f.pool) >= 3 {
		f.commit()
	}
	return nil
}

// commit creates a block from the pool. The caller holds f.mu.
func (f *fakeBackend) commit() {
	prev := network
	if len(f.blocks) > 0 {
		prev = f.blocks[len(f.blocks)-1].Header.Hash()
	}
	b := &types.Block{Records: f.pool}
	b.Header = types.Header{
		Network: network, Height: uint64(len(f.blocks) + 1), Time: f.tick(), Prev: prev, RecordsRoot: types.MerkleRoot(b.IDs()),
		Records: uint32(len(f.pool)), Validators: f.set().Hash(), NextValidators: f.set().Hash(), Winner: f.key.Public(), Proposer: f.key.Public(),
	}
	f.blocks, f.pool = append(f.blocks, b), nil
	for i, r := range b.Records {
		f.positions[r.ID()] = recordPosition{b.Header.Height, i}
	}
	close(f.changed)
	f.changed = make(chan struct{})
}

func (f *fakeBackend) Pool(_ context.Context, limit int) ([]*types.Record, int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.pool[:min(limit, len(f.pool))]), len(f.pool), nil
}

func (f *fakeBackend) PoolSize() message.PoolSize {
	f.mu.Lock()
	defer f.mu.Unlock()
	size := message.PoolSize{Records: len(f.pool)}
	for _, r := range f.pool {
		size.Bytes += len(r.Raw())
	}
	return size
}

func (f *fakeBackend) EarliestHeight() uint64 { return 1 }

func (f *fakeBackend) Head() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return uint64(len(f.blocks))
}

func (f *fakeBackend) Block(_ context.Context, height uint64) (*types.Block, *types.Certificate, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if height < 1 || height > uint64(len(f.blocks)) {
		return nil, nil, fmt.Errorf("the fake has no block %d", height)
	}
	b := f.blocks[height-1]
	hash := b.Header.Hash()
	vote := f.key.Sign(types.VoteSignBytes(network, types.Precommit, height, 0, hash))
	return b, &types.Certificate{Height: height, Block: hash, Signatures: []types.CertificateSignature{{Validator: f.key.Public(), Signature: vote}}}, nil
}

func (f *fakeBackend) BlockOutline(height uint64) (types.BlockOutline, *types.Certificate, error) {
	b, certificate, err := f.Block(context.Background(), height)
	if err != nil {
		return types.BlockOutline{}, nil, err
	}
	return b.Outline(), certificate, nil
}

func (f *fakeBackend) MerkleProof(height uint64, index int) ([]types.Hash, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return types.MerkleProof(f.blocks[height-1].IDs(), index), nil
}

func (f *fakeBackend) WaitBlock(ctx context.Context, height uint64) error {
	for {
		f.mu.Lock()
		exists, changed := uint64(len(f.blocks)) >= height, f.changed
		f.mu.Unlock()
		if exists {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (f *fakeBackend) Name(key types.PublicKey) string {
	if key == f.key.Public() {
		return "alice"
	}
	return ""
}

func (f *fakeBackend) Ready() error { return f.ready }

func (f *fakeBackend) Status(context.Context) (message.Status, error) {
	head := f.Head()
	s := message.Status{
		Name: "alice", Key: f.key.Public(), Network: "fake", NetworkID: network, Version: "v1", Height: head, HeadHash: network,
		Step: "idle", Voting: true, Ready: true, PoolSize: f.PoolSize().Records, PoolBytes: f.PoolSize().Bytes, BuilderRule: "pool.size >= 3",
		Validators: 1, TotalStake: 10, OnlineStake: 10, Totals: message.Totals{Records: uint64(len(f.positions))}, Params: genesis.Params{OpenAccounts: true},
	}
	if head > 0 {
		b, _, err := f.Block(context.Background(), head)
		if err != nil {
			return s, err
		}
		s.HeadHash, s.HeadTime = b.Header.Hash(), message.Timestamp(b.Header.Time)
	}
	return s, nil
}

func (f *fakeBackend) Peers(context.Context) ([]message.Peer, error) {
	return []message.Peer{{Name: "bob", Key: seededKey(2).Public(), Address: "bob:9001", Online: true, Since: message.Timestamp(1767225600_000000000), Height: f.Head()}}, nil
}

func (f *fakeBackend) Validators(_ context.Context, height uint64) (message.Validators, error) {
	if height == 0 {
		height = f.Head() + 1
	}
	return message.Validators{Height: height, TotalStake: 10, Validators: []message.Validator{{
		Name: "alice", Key: f.key.Public(), VRFKey: seededKey(3).Public(), Stake: 12, EffectiveStake: 10, DrawFrom: 1, Online: true,
		Height: f.Head(), Drawn: f.Head(), Won: f.Head(),
	}}}, nil
}

func (f *fakeBackend) Balance(_ context.Context, account types.Account) (message.Balance, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	b := message.Balance{Account: account, Head: uint64(len(f.blocks))}
	for _, block := range f.blocks {
		for _, r := range block.Records {
			if r.Receiver == account {
				b.Balance += r.Amount
			}
		}
	}
	return b, nil
}

func (f *fakeBackend) Record(_ context.Context, id types.Hash) (message.Record, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	head := uint64(len(f.blocks))
	if p, ok := f.positions[id]; ok {
		item := message.Item{Record: f.blocks[p.height-1].Records[p.index]}
		return message.Record{ID: id, State: message.Committed, Height: p.height, Index: uint32(p.index), Record: &item, Head: head}, nil
	}
	for _, r := range f.pool {
		if r.ID() == id {
			return message.Record{ID: id, State: message.Pooled, Record: &message.Item{Record: r}, Head: head}, nil
		}
	}
	return message.Record{}, errdefs.NotFound.Errorf("No record %s is known here", id)
}

func (f *fakeBackend) Winners(_ context.Context, height uint64, limit int) ([]message.Winner, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	out := []message.Winner{}
	for _, b := range slices.Backward(f.blocks) {
		if len(out) < limit && (height == 0 || b.Header.Height <= height) {
			out = append(out, message.NewWinner(&b.Header, b.Header.Hash(), "alice"))
		}
	}
	return out, nil
}

func (f *fakeBackend) Draw(_ context.Context, height uint64, _ int) (message.Draw, error) {
	if height == 0 {
		height = f.Head() + 1
	}
	return message.Draw{
		Height: height, Seed: network, TotalWeight: 10,
		Participants: []message.Participant{{Key: f.key.Public(), Name: "alice", Weight: 10}},
		Order:        []message.Slot{{Key: f.key.Public(), Name: "alice", Proposer: f.key.Public()}},
	}, nil
}

func (f *fakeBackend) Fairness(context.Context) (message.Fairness, error) {
	key := f.key.Public()
	return message.Fairness{
		Draws: f.Head(), PValue: 1, Fair: true, Significance: 0.001, Confidence: 0.99,
		Participants: []message.ParticipantStats{{Name: "alice", Key: &key, Heights: f.Head(), Expected: float64(f.Head()), Observed: f.Head(), Won: f.Head()}},
	}, nil
}

func (f *fakeBackend) set() *types.ValidatorSet {
	set, err := types.NewValidatorSet([]types.Validator{{Name: "alice", Key: f.key.Public(), VRFKey: seededKey(3).Public(), Stake: 10, EligibleFrom: 1}})
	if err != nil {
		panic(err)
	}
	return set
}

func (f *fakeBackend) ValidatorSet(context.Context, uint64) (*types.ValidatorSet, error) {
	return f.set(), nil
}

func (f *fakeBackend) Genesis(context.Context) (message.Genesis, error) {
	return message.Genesis{NetworkID: network, Genesis: []byte(`{"name":"fake"}`)}, nil
}

func (f *fakeBackend) ValidatorSetChanges(ctx context.Context, from uint64, limit int) ([]message.ValidatorSetChange, error) {
	if from > 1 || f.Head() == 0 {
		return []message.ValidatorSetChange{}, nil
	}
	b, c, err := f.Block(ctx, 1)
	return []message.ValidatorSetChange{{Header: message.NewHeader(&b.Header), Certificate: c, Validators: f.set().List()}}[:min(limit, 1)], err
}

func (f *fakeBackend) Evidence(context.Context, int) ([]message.Evidence, error) {
	return []message.Evidence{}, nil
}

func (f *fakeBackend) ProposalEvidence(int) []message.ProposalEvidence { return nil }

func (f *fakeBackend) WillHave(uint64, bool) bool { return false }

func (f *fakeBackend) Mine(context.Context, message.Mining) error { return nil }

func (f *fakeBackend) Rounds(height uint64) message.Rounds { return message.Rounds{Height: height} }

// errNeedsChain is the response to the operations that the tests send to a real node: see serveChain.
var errNeedsChain = errdefs.PermissionDenied.Errorf("the fake backend has no staking and no events")

func (f *fakeBackend) Staking(context.Context) (message.Staking, error) {
	return message.Staking{}, errNeedsChain
}

func (f *fakeBackend) Delegations(context.Context, types.Account) (message.Delegations, error) {
	return message.Delegations{}, errNeedsChain
}

func (f *fakeBackend) StakeSample(uint64) (message.StakeSample, error) {
	return message.StakeSample{}, errNeedsChain
}

func (f *fakeBackend) FirstStakeHeight() uint64 { return 1 }

func (f *fakeBackend) Events(context.Context, message.EventQuery) (message.EventPage, error) {
	return message.EventPage{}, errNeedsChain
}

var _ rpc.Backend = (*fakeBackend)(nil)

func (f *fakeBackend) WriteState(w io.Writer) error {
	if f.ready != nil {
		return errdefs.NotFound.Errorf("there is no block yet")
	}
	_, err := w.Write([]byte("state"))
	return err
}
