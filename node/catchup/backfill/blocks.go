package backfill

import (
	"slices"

	"github.com/posnet/posnet/node/catchup/blocksync"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// blockFetcher fetches the blocks below the earliest one, as far as their validators are known.
type blockFetcher struct {
	requester[[]blocksync.EncodedBlock]
	changes *changeFetcher
	seeds   *seedFetcher

	span   uint64        // for the next request
	oldest *types.Header // of the block that was verified last; it saves decoding that block again
}

func newBlockFetcher(c *Config, changes *changeFetcher, seeds *seedFetcher) *blockFetcher {
	return &blockFetcher{
		requester: requester[[]blocksync.EncodedBlock]{
			sources: newSources[[]blocksync.EncodedBlock](), config: c, subject: "blocks", kind: p2p.KindBlocksRequest,
			encode: func(r request) []byte { return blocksync.EncodeRequest(r.from) },
		},
		changes: changes, seeds: seeds, span: blocksync.MaxResponseBlocks,
	}
}

// handleResponse reports whether a message is the response to an open request.
//
// Responses do not name their request, and block sync can have one open with the same peer. The first height tells them
// apart. An empty response counts as that of backfill. If it was not, block sync gets the old blocks, and finds them as
// useless as an empty response.
func (f *blockFetcher) handleResponse(peer types.PublicKey, payload []byte) bool {
	return f.claim(peer, func(r request) ([]blocksync.EncodedBlock, bool) {
		blocks, err := blocksync.DecodeResponse(payload)
		return blocks, err == nil && (len(blocks) == 0 || blocks[0].HasHeight(r.from))
	})
}

// wanted returns the missing blocks that the node could verify.
func (f *blockFetcher) wanted() gap {
	return gap{floor: max(f.config.Retention.Floor(), f.changes.provenFrom()), earliest: f.config.Store.EarliestHeight()}
}

// requestNext reports whether it has found a peer to ask.
func (f *blockFetcher) requestNext() bool {
	g := f.wanted()
	p, isFound := f.choose(g, f.config.Peers.Connected(), f.config.Clock.Now())
	if isFound {
		f.send(p.Key, g.earliest-min(f.span, g.offeredBy(p)), g.earliest-1)
	}

	return isFound
}

// process stores the next batch of a response, and releases the response after its last one. It reports false if the
// batch must wait.
func (f *blockFetcher) process(r *response[[]blocksync.EncodedBlock], hasSpace func(size int) (bool, error)) (bool, error) {
	g := f.wanted()
	first := max(g.floor, r.from)
	if isOutdated := g.earliest <= first; isOutdated {
		f.release()
		return true, nil
	}

	if span, received := g.earliest-r.from, uint64(len(r.content)); received < span {
		f.release()
		if shorter, ok := shorterSpan(span, received); ok {
			f.send(r.peer, g.earliest-shorter, g.earliest-1)
		} else {
			f.giveUp(r.peer, errUndelivered)
		}
		return true, nil
	}

	firstOfBatch := first
	if window := f.seeds.window; window.covers(g.earliest - 1) { // the next blocks wait for the next seeds
		firstOfBatch = max(first, window.oldest())
	}

	batch, size := nextBatch(r.content[firstOfBatch-r.from : g.earliest-r.from])
	if fits, err := hasSpace(size); !fits || f.config.Retention.IsCounting() {
		return false, err
	}

	isValid, err := f.extend(g.earliest, r.peer, batch)
	if isValid {
		f.recordDelivery(r.peer)
		f.span = spanAfter(len(batch), size)
	}
	if isLast := g.earliest-uint64(len(batch)) == first; isLast || !isValid {
		f.release()
	}
	return true, err
}

// extend verifies the blocks below the earliest one and stores them. An error is not the fault of the peer.
func (f *blockFetcher) extend(earliest uint64, peer types.PublicKey, batch []blocksync.EncodedBlock) (isValid bool, err error) {
	child, err := f.header(earliest)
	if err != nil {
		return false, err
	}
	epochs, err := loadEpochs(f.config.Store, f.changes.founders, earliest-uint64(len(batch)), earliest-1)
	if err != nil {
		return false, err
	}

	blocks := decode(batch, !f.config.IsDeciding())
	slices.Reverse(blocks)

	count, fault := verify(child, blocks, epochs)
	if fault != nil {
		f.reject(peer, fault)
		return false, nil
	}

	// The copies of headers do not retain the response.
	if count < len(blocks) {
		f.changes.unproven.Store(new(blocks[count].block.Header))
	}
	if count > 0 {
		f.oldest = new(blocks[count-1].block.Header)
	}
	return true, f.write(blocks[:count], epochs)
}

// header returns that of the earliest block, or store.ErrNotAdjacent after another state sync.
func (f *blockFetcher) header(earliest uint64) (*types.Header, error) {
	if f.oldest != nil && f.oldest.Height == earliest {
		return f.oldest, nil
	}

	block, _, err := chain.NewHistory(f.config.Store).Block(earliest)
	if kind := errdefs.KindOf(err); kind == errdefs.NotFound || kind == errdefs.Pruned {
		return nil, store.ErrNotAdjacent
	}
	if err != nil {
		return nil, err
	}
	return &block.Header, nil
}

// write stores verified blocks, the newest first, as far as they fit.
func (f *blockFetcher) write(blocks []decodedBlock, epochs []epoch) error {
	summaries, err := f.seeds.summarize(blocks)
	if err != nil {
		return err
	}

	var commits []store.Commit
	for i, b := range blocks {
		commit := store.Commit{
			Height: b.block.Header.Height, Block: b.raw, Certificate: b.certificate.Encode(), Records: b.block.IDs(),
			Meta: []store.Change{summaries[i]},
		}
		if !f.config.Retention.Admit(commit) {
			break
		}
		commits = append(commits, commit)
	}
	if len(commits) == 0 {
		return nil
	}

	earliest, oldest := commits[0].Height+1, commits[len(commits)-1].Height
	shared, err := f.sharedMeta(earliest, epochAt(epochs, oldest))
	if err != nil {
		return err
	}
	commits[0].Meta = append(commits[0].Meta, shared...)

	if err := f.config.Store.Prepend(commits...); err != nil {
		return err
	}

	f.config.OnStored(len(commits))
	return nil
}

// sharedMeta returns what is stored once with the blocks from an epoch up to the earliest one.
func (f *blockFetcher) sharedMeta(earliest uint64, oldest epoch) ([]store.Change, error) {
	noEvents, err := eventlog.MarkMissing(f.config.Store, earliest)
	if err != nil {
		return nil, err
	}
	mark, err := f.config.Retention.KeepChangesAfter(oldest.from - 1)

	// Proofs need the validators of their block, and state sync stores only those after each change.
	founders := store.Change{Key: blockmeta.ValidatorSetKey(f.changes.founders.Hash()), Value: f.changes.founders.Encode()}
	return append(mark, noEvents, founders), err
}
