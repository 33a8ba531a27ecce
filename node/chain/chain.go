// Package chain holds the decided blocks of a node and the state after them.
//
// One goroutine, the writer, executes blocks and commits them. All others read: the
// newest blocks and the state through a View, old blocks through History.
package chain

import (
	"sync"

	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// Chain contains the decided blocks and the state after them. Head, Next, State, Name and
// PersistedStateHeight, and the methods that change the chain, are for the writer alone.
//
// The writer advances the head in memory first. Readers see a block only when it is on
// disk: until then they read the durable head. The lock is never held while the disk is
// written, so that readers do not wait for it.
//
// The state on disk is one height behind the head. The header of the head contains its
// digest, so that peers can verify a snapshot of it at any time.
type Chain struct {
	History
	genesis *genesis.Genesis
	recent  *recentBlocks
	old     oldBlocks

	mu sync.RWMutex // guards tip for readers; the writer locks it only to change the tip
	tip
}

// tip is the part of the chain that changes with each block.
type tip struct {
	state *ledger.State
	next  *validation.HeightContext // the rules for the next block, and the head

	names             map[types.PublicKey]string // of all validators there ever were
	records           uint64                     // committed since genesis, or since the installed snapshot
	savedParticipants types.Hash                 // the list that was stored last; zero after a start
	savedValidators   []types.Hash               // the sets that were stored last
	pendingState      []store.Change             // changes of the state by the head: stored with the next block
	pendingNames      []store.Change             // new names: stored with the next block
	events            eventlog.Writer

	durable     *Head
	unpersisted []DecidedBlock // the blocks above the durable head
	commits     []store.Commit // their changes on disk
}

// Head is the newest block on disk and the state after it. It does not change.
type Head struct {
	validation.Head
	Next    *validation.HeightContext // its Draw is for the writer alone
	Records uint64                    // committed since genesis, or since the installed snapshot
	Minted  uint64
	Staking *staking.State // nil on a network without staking
}

// DecidedBlock is a valid block with the verified certificate that makes it final.
type DecidedBlock struct {
	*validation.ExecutedBlock
	Raw         []byte // the encoded block
	Certificate *types.Certificate
}

// Open reads the chain from a store. In an empty store it starts at genesis.
func Open(g *genesis.Genesis, db store.Store) (*Chain, error) {
	t, err := openTip(g, db)
	if err != nil {
		return nil, err
	}
	if err := db.DiscardStaged(); err != nil { // of a state sync that did not finish
		return nil, err
	}
	c := &Chain{History: History{db}, genesis: g, recent: newRecentBlocks(t.next.Head.Height), tip: t}
	return c, c.checkComplete()
}

// Head returns the newest block, which may not be on disk yet.
func (c *Chain) Head() validation.Head { return c.next.Head }

// Next returns the rules for the block above the head.
func (c *Chain) Next() *validation.HeightContext { return c.next }

// State returns the state after the head.
func (c *Chain) State() *ledger.State { return c.state }

// Name returns the name of a current or former validator, or "".
func (c *Chain) Name(key types.PublicKey) string { return c.names[key] }

// PersistedStateHeight returns the height of the state on disk. It is 0 if the header of
// the head does not contain the digest of that state.
func (c *Chain) PersistedStateHeight() uint64 {
	if c.pendingState == nil {
		return 0
	}
	return c.next.Head.Height - 1
}
