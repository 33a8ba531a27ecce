package chain

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// openTip reads the newest block and its state from a store, or writes those of genesis.
func openTip(g *genesis.Genesis, db store.Store) (tip, error) {
	t := tip{names: map[types.PublicKey]string{}}
	if err := t.loadNames(g, db); err != nil {
		return t, err
	}
	var err error
	if t.events, err = eventlog.OpenWriter(db); err != nil {
		return t, err
	}
	head, err := t.load(g, db)
	if err != nil {
		return t, err
	}
	if err := t.prepareNext(head); err != nil {
		return t, err
	}
	t.markDurable()
	return t, nil
}

// load reads the state after the head.
func (t *tip) load(g *genesis.Genesis, db store.Store) (head validation.Head, err error) {
	stored, err := hasState(db)
	if err != nil {
		return head, err
	}
	if !stored {
		if t.state, err = ledger.New(g); err != nil {
			return head, err
		}
		if err := db.Commit(store.Commit{State: t.state.Entries()}); err != nil {
			return head, fmt.Errorf("cannot write the state of genesis: %w", err)
		}
		return validation.Head{Hash: t.state.Network(), Time: g.Time}, nil
	}
	if t.state, err = ledger.Load(g, db.State); err != nil {
		return head, fmt.Errorf("cannot read the stored state: %w; start with an empty data directory to fetch it again", err)
	}
	if db.Head() == 0 {
		return validation.Head{Hash: t.state.Network(), Time: g.Time}, nil
	}
	if head, err = t.loadHead(History{db}); err == nil && t.state.Height() != head.Height {
		err = fmt.Errorf("the stored state has height %d, the newest block height %d: %w", t.state.Height(), head.Height, blockmeta.ErrCorrupt)
	}
	return head, err
}

// hasState reports whether a store contains the state of any height.
func hasState(db store.Store) (bool, error) {
	found := errors.New("found")
	err := db.State(func(_, _ []byte) error { return found })
	if errors.Is(err, found) {
		return true, nil
	}
	return false, err
}

// loadHead reads the newest block and executes it on the stored state. Directly after a
// state sync there is no block but the header whose state was installed.
func (t *tip) loadHead(h History) (head validation.Head, err error) {
	height := h.store.Head()
	if h.store.EarliestHeight() > height {
		header, err := h.installedHeader(height)
		if err != nil {
			return head, err
		}
		return validation.NewHead(header), nil
	}
	block, _, err := h.Block(height)
	if err != nil {
		return head, err
	}
	if t.state.Height()+1 == height { // older versions stored the state of the head itself
		if err := t.reexecuteHead(block, h.store); err != nil {
			return head, err
		}
	}
	meta, err := h.BlockMeta(height)
	t.records = meta.TotalRecords
	return validation.NewHead(&block.Header), err
}

// reexecuteHead executes the newest block on the stored state. The digest in its header
// shows whether it is the right state.
func (t *tip) reexecuteHead(head *types.Block, db store.Store) error {
	h := &head.Header
	next, err := validation.NewHeightContext(t.state, validation.Head{Height: h.Height - 1, Hash: h.Prev, Time: h.Time})
	if err != nil {
		return fmt.Errorf("the stored state of height %d: %w: %w", t.state.Height(), err, blockmeta.ErrCorrupt)
	}
	records := make([]types.VerifiedRecord, len(head.Records))
	for i, r := range head.Records {
		records[i] = types.AssumeRecordVerified(r)
	}
	x, err := next.Execute(*h, records)
	if err != nil {
		return fmt.Errorf("the stored state of height %d does not match block %d: %w: %w", t.state.Height(), h.Height, err, blockmeta.ErrCorrupt)
	}
	t.pendingState = t.state.Commit(x.Delta)

	if t.events.Last() < h.Height { // a program without events has stored the block
		return db.PutMeta(t.events.Add(h, x.Delta.Events())...)
	}
	return nil
}

// maxNames limits the validators whose names are read after a restart. No network is
// expected to have as many during its lifetime.
const maxNames = 10_000

// loadNames reads the names of all current and former validators.
func (t *tip) loadNames(g *genesis.Genesis, db store.Store) error {
	for _, v := range g.Validators {
		t.names[v.Key] = v.Name
	}
	entries, err := db.MetaRange([]byte{blockmeta.KeyValidatorName}, nil, maxNames)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if len(entry.Key) != 1+len(types.PublicKey{}) {
			return fmt.Errorf("invalid key %.40x of a validator's name: %w", entry.Key, blockmeta.ErrCorrupt)
		}
		t.names[types.PublicKey(entry.Key[1:])] = string(entry.Value)
	}
	return nil
}
