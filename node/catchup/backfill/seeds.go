package backfill

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/catchup/blocksync"
	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// seedFetcher fetches the seeds of backfilled blocks, from which their draws follow.
//
// The seed of a height is a hash of the seed before it and of the VRF output of that block. So a later seed does not reveal
// an earlier one, but it verifies it. The node requests seeds ahead of their blocks, and stores both together. If no peer
// has the seeds, it stores the blocks alone, and adds the seeds once a peer sends them.
type seedFetcher struct {
	requester[[]byte]
	history chain.History
	window  seedWindow

	pageSize uint64 // the most seeds in one request
}

// seedWindow is seeds that a peer has sent, and that are not verified yet.
type seedWindow struct {
	peer   types.PublicKey
	newest uint64         // the height of the first seed
	seeds  []lottery.Seed // of falling heights

	isComplete bool // the peer has sent all that were requested
}

func (w seedWindow) oldest() uint64 { return w.newest + 1 - uint64(len(w.seeds)) }

func (w seedWindow) covers(height uint64) bool { return w.oldest() <= height && height <= w.newest }

func newSeedFetcher(c *Config) *seedFetcher {
	return &seedFetcher{
		requester: newPieceRequester(c, "seeds", statesync.KindSeeds), history: chain.NewHistory(c.Store), pageSize: statesync.MaxSeeds,
	}
}

// missing returns the stored blocks without seeds. It is safe for concurrent use.
func (f *seedFetcher) missing() (gap, error) {
	earliest := f.config.Store.EarliestHeight()
	if hasBackfilled := earliest < f.config.Store.FirstExecutedHeight(); !hasBackfilled {
		return gap{floor: earliest, earliest: earliest}, nil
	}

	first, err := f.history.FirstSeedHeight()
	return gap{floor: earliest, earliest: first}, err
}

// receive moves a response into the window.
func (f *seedFetcher) receive(r *response[[]byte]) {
	f.release()
	if len(r.content) == 0 {
		f.skip(r.peer)
		return
	}

	seeds, err := statesync.DecodeSeeds(r.content)
	wanted := r.to + 1 - r.from
	if err == nil && (len(seeds) == 0 || uint64(len(seeds)) > wanted) {
		err = fmt.Errorf("the peer has sent %d seeds, expected 1 to %d", len(seeds), wanted)
	}
	if err != nil {
		f.reject(r.peer, err)
		return
	}

	f.window = seedWindow{peer: r.peer, newest: r.to, seeds: seeds, isComplete: uint64(len(seeds)) == wanted}
	if !f.window.isComplete { // the blocks must not wait for a peer that sends one seed at a time
		f.skip(r.peer)
	}
}

// requestNext asks the next peer for the newest seeds of a gap, unless the window has them.
func (f *seedFetcher) requestNext(g gap) {
	if !g.isEmpty() && f.window.covers(g.earliest-1) {
		return
	}

	f.window = seedWindow{}
	if g.isEmpty() {
		return
	}

	if p, isFound := f.choose(g, f.config.Peers.Connected(), f.config.Clock.Now()); isFound {
		f.send(p.Key, g.earliest-min(g.offeredBy(p), f.pageSize), g.earliest-1)
	}
}

// addToStored adds the seeds of the window to a batch of the stored blocks of a gap.
func (f *seedFetcher) addToStored(g gap) error {
	var batch []blocksync.EncodedBlock
	first, size := max(g.floor, f.window.oldest()), 0

	for height := g.earliest - 1; height >= first && size < maxBatchBytes; height-- {
		block, certificate, err := f.config.Store.Block(height)
		if isReplaced := height < f.config.Store.EarliestHeight(); isReplaced {
			return store.ErrNotAdjacent
		}
		if err != nil {
			return err
		}

		stored := blocksync.EncodedBlock{Block: block, Certificate: certificate}
		batch = append(batch, stored)
		size += stored.Size()
	}

	blocks := decode(batch, !f.config.IsDeciding())
	if i := slices.IndexFunc(blocks, func(b decodedBlock) bool { return b.err != nil }); i >= 0 {
		return fmt.Errorf("block %d: %w: %w", g.earliest-1-uint64(i), blocks[i].err, blockmeta.ErrCorrupt)
	}

	summaries, err := f.summarize(blocks)
	if err != nil {
		return err
	}
	return f.config.Store.PutMeta(summaries...)
}

// summarize returns the summaries of genuine blocks, the newest first. They have the seeds of the window that are right.
func (f *seedFetcher) summarize(blocks []decodedBlock) ([]store.Change, error) {
	seeds, err := f.verify(blocks)
	if err != nil {
		return nil, err
	}

	summaries := make([]store.Change, len(blocks))
	for i, b := range blocks {
		h := &b.block.Header
		summary := blockmeta.BlockMeta{
			Round: h.Round, Winner: h.Winner, Proposer: h.Proposer, Hash: b.hash, Time: h.Time, Records: b.block.VisibleRecords(),
		}
		if i < len(seeds) {
			summary.Seed = seeds[i]
			summary.Participants = h.Validators
		}

		summaries[i] = store.Change{Key: blockmeta.SummaryKey(h.Height), Value: summary.Encode()}
	}

	return summaries, nil
}

// verify returns the seeds of the first of some blocks. There are none unless the block above them has its seed.
func (f *seedFetcher) verify(blocks []decodedBlock) (seeds []lottery.Seed, err error) {
	w := f.window
	if len(blocks) == 0 || !w.covers(blocks[0].block.Header.Height) {
		return nil, nil
	}

	next, err := f.history.Seed(blocks[0].block.Header.Height + 1)
	if errdefs.KindOf(err) == errdefs.Pruned {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	for _, b := range blocks {
		height := b.block.Header.Height
		if !w.covers(height) {
			break
		}

		seed := w.seeds[w.newest-height]
		if lottery.NextSeed(seed, height, b.output) != next {
			f.window = seedWindow{}
			f.reject(w.peer, fmt.Errorf("the seed of height %d does not yield the next one", height))
			return seeds, nil
		}
		seeds = append(seeds, seed)
		next = seed
	}

	if w.isComplete {
		f.recordDelivery(w.peer)
	}
	return seeds, nil
}
