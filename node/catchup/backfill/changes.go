package backfill

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// maxRunChanges limits the changes that wait in memory for their next page: 28 MB with 100 validators. An honest peer needs
// one page, as a rule.
const maxRunChanges = 1024

// changeFetcher fills gaps in the stored changes of the validator set. Pruning leaves such gaps, and state sync copies them.
//
// The node serves the stored changes as a proof, so each must follow from the one before it at all times. For example, let
// the changes after the blocks 100 and 900 be stored, and let block 900 be the next one for backfill. The node requests the
// changes from 101 on, and gets those up to 740. It stores this run only if a verifier accepts 100, the run, and then 900.
// Pruning has kept 900 because each set in the gap endorses it, so that normally holds after each page. Otherwise the run
// grows by another page.
//
// A peer that has pruned, too, sends changes that skip sets. As in state sync, the node can then check only that its own
// last set endorses them.
type changeFetcher struct {
	requester[[]byte]
	founders *types.ValidatorSet
	network  types.Hash

	// unproven is the header of the newest block whose validators do not follow from the stored changes, or nil if none is
	// known. The validators change after that block.
	unproven atomic.Pointer[types.Header]

	run *run // that awaits its next page, or nil
}

// run is the verified changes of one peer that follow a stored one.
type run struct {
	peer    types.PublicKey
	after   uint64 // the height of the stored change; 0 stands for the genesis
	changes []blockmeta.ValidatorSetChange
	tracker *validation.ValidatorTracker // after the last of them
}

func newChangeFetcher(c *Config, founders *types.ValidatorSet) (*changeFetcher, error) {
	f := &changeFetcher{
		requester: newPieceRequester(c, "validator sets", statesync.KindSetChanges),
		founders:  founders, network: c.Network,
	}

	marked, err := chain.NewHistory(c.Store).LastUnprovenHeight()
	if err != nil {
		return nil, err
	}
	return f, f.findUnproven(marked)
}

// findUnproven searches the stored blocks from a height down, and then the block below them.
//
// Stored blocks are unproven only after a rollback to release 0.5.0, which prunes their changes. They stay, because they can
// be the last copy. Until all are proven again, the mark of pruned changes stays above them, so that a restart finds them.
func (f *changeFetcher) findUnproven(from uint64) error {
	earliest := f.config.Store.EarliestHeight()

	unproven, err := f.findAmongStored(from, earliest)
	if err == nil && unproven == nil && from >= earliest {
		err = f.writeWithMark(0)
	}
	if err == nil && unproven == nil {
		unproven, err = f.findBelow(earliest)
	}

	f.unproven.Store(unproven)
	return err
}

// findAmongStored reads each block, because the changes alone do not show a gap if the validators have returned to an
// earlier set.
func (f *changeFetcher) findAmongStored(from, earliest uint64) (*types.Header, error) {
	history := chain.NewHistory(f.config.Store)
	current := epoch{from: from + 1}

	for height := from; height >= earliest; height-- {
		block, _, err := history.Block(height)
		if errdefs.KindOf(err) == errdefs.Pruned { // by a state sync
			return nil, nil
		}
		if err == nil && height < current.from {
			current, err = loadEpoch(f.config.Store, f.founders, height)
		}
		if err != nil {
			return nil, err
		}

		if block.Header.Validators != current.set.Hash() {
			return new(block.Header), nil
		}
	}

	return nil, nil
}

// findBelow saves the download of a block whose stored change already shows the gap.
func (f *changeFetcher) findBelow(earliest uint64) (*types.Header, error) {
	changes, err := blockmeta.LoadValidatorSetChanges(f.config.Store, earliest-1, 1)
	if len(changes) == 0 || changes[0].Header.Height != earliest-1 {
		return nil, err
	}

	last, err := loadEpoch(f.config.Store, f.founders, earliest-1)
	if err != nil || last.set.Hash() == changes[0].Header.Validators {
		return nil, err
	}
	return changes[0].Header, nil
}

// provenFrom returns the lowest height whose validators are not known to be missing.
func (f *changeFetcher) provenFrom() uint64 {
	if unproven := f.unproven.Load(); unproven != nil {
		return unproven.Height + 1
	}
	return 1
}

// wanted returns the unproven block if backfill waits for it. A peer with that block also has its changes.
func (f *changeFetcher) wanted() gap {
	provenFrom := f.provenFrom()
	if isReached := provenFrom >= f.config.Store.EarliestHeight(); !isReached {
		return gap{}
	}

	return gap{floor: max(provenFrom-1, f.config.Retention.Floor()), earliest: provenFrom}
}

// requestNext asks the next peer that has the wanted block.
func (f *changeFetcher) requestNext() error {
	g := f.wanted()
	if g.isEmpty() {
		return nil
	}

	peer, isFound := f.choose(g, f.config.Peers.Connected(), f.config.Clock.Now())
	if !isFound {
		return nil
	}

	last, err := loadEpoch(f.config.Store, f.founders, g.floor)
	if err == nil {
		f.send(peer.Key, last.from, g.floor)
	}
	return err
}

// process verifies a page. It then stores the run, or requests its next page.
func (f *changeFetcher) process(r *response[[]byte]) error {
	f.release()

	unproven := f.unproven.Load()
	run, err := f.takeRun(r.request)
	if isOutdated := run == nil || unproven == nil || unproven.Height != r.to; isOutdated || err != nil {
		return err
	}

	fault := run.add(r.content, unproven)
	if errors.Is(fault, errNoChanges) {
		f.skip(r.peer)
		return nil
	}
	if fault != nil {
		f.reject(r.peer, fault)
		return nil
	}

	following, err := blockmeta.LoadValidatorSetChanges(f.config.Store, run.tracker.NextHeight(), 1)
	switch {
	case err != nil:
		return err
	case run.leadsTo(following, unproven):
		f.recordDelivery(r.peer)
		return f.store(run, unproven)
	case run.tracker.NextHeight() > unproven.Height || len(run.changes) >= maxRunChanges:
		f.giveUp(r.peer, errors.New("its changes of the validator set do not lead to the stored ones"))
	default:
		f.run = run
		f.send(r.peer, run.tracker.NextHeight(), r.to)
	}
	return nil
}

// takeRun returns the run that the response to a request continues or begins. It is nil if the request is outdated.
func (f *changeFetcher) takeRun(r request) (*run, error) {
	pending := f.run
	f.run = nil
	if pending != nil && pending.peer == r.peer && pending.tracker.NextHeight() == r.from {
		return pending, nil
	}

	last, err := loadEpoch(f.config.Store, f.founders, r.to)
	if err != nil || last.from != r.from {
		return nil, err
	}

	tracker := validation.NewValidatorTracker(f.network, last.set, last.from)
	tracker.SetProtocolVersion(f.config.Genesis.Version())
	return &run{peer: r.peer, after: last.from - 1, tracker: tracker}, nil
}

var errNoChanges = errors.New("the peer has no change in the gap")

// add verifies a page, and appends it. An error other than errNoChanges is the fault of the peer.
func (r *run) add(page []byte, unproven *types.Header) error {
	if len(page) == 0 {
		return errNoChanges
	}
	changes, err := statesync.DecodeSetChanges(page)
	if err != nil {
		return err
	}

	before := len(r.changes)
	for _, c := range changes {
		if c.Header.Height > unproven.Height {
			return fmt.Errorf("a change of the validators has height %d, expected at most %d", c.Header.Height, unproven.Height)
		}
		if c.Header.Validators == c.Header.NextValidators {
			return fmt.Errorf("the validators do not change after height %d", c.Header.Height)
		}

		// The last change replaces a stored one, so it needs a quorum. A skip would verify only a third.
		if skipsToLast := c.Header.Height == unproven.Height && r.tracker.Validators().Hash() != unproven.Validators; skipsToLast {
			break
		}
		if err := r.tracker.Advance(c.Header, c.Certificate, c.Validators); err != nil {
			return err
		}

		slices.SortFunc(c.Certificate.Signatures, compareSigners)
		r.changes = append(r.changes, c)
	}

	if len(r.changes) == before {
		return errNoChanges
	}
	return nil
}

// leadsTo reports whether the blocks above the unproven one keep their proofs with this run. following has the first
// stored change after the run, if there is one.
//
// The change after the unproven block is usually stored. It is not if the validators have returned to an earlier set, and
// pruning has deleted both changes. The run must then include it.
func (r *run) leadsTo(following []blockmeta.ValidatorSetChange, unproven *types.Header) bool {
	includesLast := r.tracker.NextHeight() > unproven.Height && r.tracker.Validators().Hash() == unproven.NextValidators
	if len(following) == 0 {
		return includesLast
	}

	next, tracker := following[0], *r.tracker
	hasLast := includesLast || next.Header.Height == unproven.Height
	return hasLast && tracker.Advance(next.Header, next.Certificate, next.Validators) == nil
}

// store writes a run. If that closes the gap, it looks for the next one.
func (f *changeFetcher) store(r *run, unproven *types.Header) error {
	writes, err := newNames(f.config.Store, r.changes)
	if err != nil {
		return err
	}

	for _, c := range r.changes {
		certified := blockmeta.EncodeCertifiedHeader(c.Header, c.Certificate.Encode())
		writes = append(writes,
			store.Change{Key: blockmeta.ValidatorSetKey(c.Validators.Hash()), Value: c.Validators.Encode()},
			store.Change{Key: blockmeta.ValidatorSetChangeKey(c.Header.Height), Value: certified})
	}

	if isStored := unproven.Height >= f.config.Store.EarliestHeight(); isStored { // see findUnproven
		err = f.config.Retention.Store().PutMeta(writes...)
	} else {
		err = f.writeWithMark(r.after, writes...)
	}
	if err != nil {
		return err
	}

	last, err := loadEpoch(f.config.Store, f.founders, unproven.Height)
	if isOpen := err != nil || last.set.Hash() != unproven.Validators; isOpen {
		return err
	}
	return f.findUnproven(unproven.Height)
}

// writeWithMark lowers the mark of pruned changes to a height, in the same write as other changes of the store.
func (f *changeFetcher) writeWithMark(height uint64, writes ...store.Change) error {
	mark, err := f.config.Retention.KeepChangesAfter(height)
	if err != nil {
		return err
	}

	return f.config.Retention.Store().PutMeta(append(writes, mark...)...)
}

// newNames returns the writes for the validators of some changes that have no stored name yet, because they have left.
func newNames(db store.Store, changes []blockmeta.ValidatorSetChange) (writes []store.Change, err error) {
	seen := map[types.PublicKey]bool{}

	for _, c := range slices.Backward(changes) {
		for _, v := range c.Validators.List() {
			if seen[v.Key] {
				continue
			}
			seen[v.Key] = true

			key := blockmeta.ValidatorNameKey(v.Key)
			_, isStored, err := db.Meta(key)
			if err != nil {
				return nil, err
			}
			if !isStored {
				writes = append(writes, store.Change{Key: key, Value: []byte(v.Name)})
			}
		}
	}

	return writes, nil
}
