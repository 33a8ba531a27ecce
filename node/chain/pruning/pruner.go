// Package pruning deletes old blocks, and the entries that only they needed.
//
// Blocks go one by one, by their number or their size. Lists of participants and validator sets are stored by hash and
// shared between heights, so a garbage collector finds the unused ones. From protocol version 3 on, the changes of the
// validator set that verifiers can skip are deleted too.
package pruning

import (
	"log/slog"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
)

// Config is the configuration of a Pruner.
type Config struct {
	Genesis *genesis.Genesis
	Store   store.Store
	Storage config.Storage
	Peers   int // the number of other nodes, which may use the same volume
	Logger  *slog.Logger
}

// Pruner prunes a store in small steps. Only one goroutine may call its methods, except for Store and Floor.
type Pruner struct {
	Space *Space

	keepBlocks uint64
	floor      *floor
	history    chain.History
	store      *barrierStore
	size       *sizeLimit
	collector  *collector
}

// New returns a pruner.
func New(c Config) *Pruner {
	db := &barrierStore{Store: c.Store}
	lowest := &floor{store: db, keepBlocks: c.Storage.KeepBlocks}

	return &Pruner{
		Space:      newSpace(c),
		floor:      lowest,
		keepBlocks: c.Storage.KeepBlocks,
		history:    chain.NewHistory(db),
		store:      db,
		size:       &sizeLimit{store: db, limit: c.Storage.MaxBytes},
		collector:  &collector{store: db, genesis: c.Genesis, floor: lowest},
	}
}

// Store returns the store through which the chain, state sync and backfill must write. The pruner could otherwise
// delete a validator set or participants that they have just stored again.
func (p *Pruner) Store() store.Store { return p.store }

// Step does a small piece of work, and reports whether there was any. It keeps the blocks from the height needed on.
// It keeps those from the height wanted on only within the limit in bytes, and while the volume has its reserve.
func (p *Pruner) Step(needed, wanted uint64) (bool, error) {
	plan, err := p.Space.step()
	if err != nil || p.keepBlocks == 0 || !p.Space.canWrite() {
		return plan.reclaimFiles, err
	}
	if plan.ignoreSnapshots {
		wanted = needed
	}

	counted, err := p.size.count()
	if err != nil {
		return false, err
	}

	pruned, err := p.pruneBlock(needed, wanted)
	if err != nil {
		return false, err
	}

	collected, err := p.collector.step()
	return plan.reclaimFiles || counted || pruned || collected, err
}

func (p *Pruner) pruneBlock(needed, wanted uint64) (bool, error) {
	pruned, err := p.history.Prune(p.keepBlocks, needed, wanted)
	if pruned || err != nil || !p.size.isExceeded() {
		return pruned, err
	}

	return p.pruneUnfit(needed)
}

// pruneUnfit deletes the earliest block for the limit in bytes, unless it is needed. Backfill does not fetch it again.
func (p *Pruner) pruneUnfit(needed uint64) (bool, error) {
	height := p.history.EarliestHeight()
	pruned, err := p.history.Prune(1, needed)
	if pruned {
		p.floor.exclude(height)
	}
	return pruned, err
}
