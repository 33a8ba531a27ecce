package console_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// fakeBackend is the node behind the console: it records requests, and commits
// blocks on demand.
type fakeBackend struct {
	limits   genesis.Params
	earliest uint64
	enter    func(balance, bpm uint64) error // may refuse

	mu       sync.Mutex
	entries  []entry
	departed []types.PublicKey
	blocks   []*types.Block
	changed  chan struct{}
}

type entry struct {
	session      types.PrivateKey
	balance, bpm uint64
}

var alice = types.NewPrivateKey([32]byte{1}).Public()

func newFakeBackend() *fakeBackend {
	return &fakeBackend{earliest: 1, limits: genesis.Params{Guests: true, MaxGuests: 10, MaxGuestBalance: 1000}, changed: make(chan struct{})}
}

func (f *fakeBackend) Params() genesis.Params { return f.limits }

func (f *fakeBackend) Enter(_ context.Context, session types.PrivateKey, balance, bpm uint64) error {
	if f.enter != nil {
		if err := f.enter(balance, bpm); err != nil {
			return err
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.entries = append(f.entries, entry{session, balance, bpm})
	return nil
}

func (f *fakeBackend) Leave(session types.PublicKey) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.departed = append(f.departed, session)
}

func (f *fakeBackend) RepeatReading(types.PublicKey) {}

func (f *fakeBackend) Validators(context.Context, uint64) (message.Validators, error) {
	return message.Validators{Validators: []message.Validator{{Guests: len(f.allEntries())}}}, nil
}

// allEntries returns the entries so far.
func (f *fakeBackend) allEntries() []entry {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.entries)
}

func (f *fakeBackend) hasLeft(session types.PublicKey) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Contains(f.departed, session)
}

// reset makes the node as new.
func (f *fakeBackend) reset() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.entries, f.departed = nil, nil
}

// commit makes a block of a winner, with its reading if it is a guest.
func (f *fakeBackend) commit(winner types.PublicKey, bpm uint64) *types.Block {
	f.mu.Lock()
	defer f.mu.Unlock()
	b := &types.Block{Header: types.Header{Height: uint64(len(f.blocks) + 1), Time: 1767225600_000000000, Winner: winner, Proposer: alice}}
	if len(f.blocks) > 0 {
		b.Header.Prev = f.blocks[len(f.blocks)-1].Header.Hash()
	}
	if bpm > 0 {
		b.Records = []*types.Record{(&types.Record{Type: types.Reading, Sender: types.KeyedAccount(winner), BPM: bpm}).Finalize()}
	}
	f.blocks = append(f.blocks, b)
	close(f.changed)
	f.changed = make(chan struct{})
	return b
}

func (f *fakeBackend) EarliestHeight() uint64 { return f.earliest }

func (f *fakeBackend) Head() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return uint64(len(f.blocks))
}

func (f *fakeBackend) Block(_ context.Context, height uint64) (*types.Block, *types.Certificate, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if height == 0 || height > uint64(len(f.blocks)) {
		return nil, nil, fmt.Errorf("the fake has no block %d", height)
	}
	return f.blocks[height-1], nil, nil
}

func (f *fakeBackend) WaitBlock(ctx context.Context, height uint64) error {
	for {
		f.mu.Lock()
		there, changed := uint64(len(f.blocks)) >= height, f.changed
		f.mu.Unlock()
		if there {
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
	if key == alice {
		return "alice"
	}
	return ""
}

var errFull = errors.New("100 guests are in the draw, as many as this network allows")
