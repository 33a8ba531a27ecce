package verify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery/audit"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/replay"
)

// verification verifies the chain of one source, from genesis or, if blocks were pruned, from the oldest
// available one.
type verification struct {
	genesis *genesis.Genesis
	source  source.Source
	trusted *TrustedBlock
	// originals has the receipts of blocks that are already verified, by height.
	originals map[uint64]*replay.Receipt
	// onBlock is called after each verified block, in order. Its error ends the verification like an
	// error of the chain.
	onBlock func(*replay.Block, Progress) error

	chain   *replay.Chain   // nil until the first block of a pruned source
	head    validation.Head // newest verified block
	newest  *types.Header   // newest verified header, or nil
	records uint64          // in verified blocks
	result  Chain
	audit   *audit.Audit
	names   map[types.PublicKey]string // of all validators so far
}

// run sets the result. A fault of the chain is not an error.
func (v *verification) run(ctx context.Context) error {
	start := time.Now()
	v.result = Chain{Source: v.source.Label(), From: 1, Records: map[string]uint64{}}
	v.audit, v.names = audit.New(), map[types.PublicKey]string{}
	err := v.verify(ctx)
	if errors.As(err, &v.result.Fault) {
		err = nil
	}
	v.result.Height, v.result.HeadHash, v.result.HeadTime = v.head.Height, v.head.Hash, message.Timestamp(v.head.Time)
	if v.result.Blocks == 0 {
		v.result.ProvenBy = ""
	}
	v.result.Seconds = time.Since(start).Seconds()
	return err
}

func (v *verification) verify(ctx context.Context) error {
	chain, err := replay.New(v.genesis)
	if err != nil {
		return err
	}
	v.setChain(chain)
	if network := v.genesis.Network(); v.source.Network() != network {
		return &validation.ValidationError{Field: "network", Reason: "the chain belongs to another network than the genesis", Expected: network.String(), Found: v.source.Network().String()}
	}
	head := v.source.Head()
	if earliest := v.source.EarliestHeight(); earliest > 1 {
		if earliest > head {
			return fmt.Errorf("%s has no blocks to verify: the node started from a snapshot after block %d and has no later block yet", v.source.Label(), head)
		}
		v.chain = nil // see startAt
		v.head, v.result.From, v.result.Unverified = validation.Head{Height: earliest - 1}, earliest, prunedChecks(v.genesis, earliest)
	}
	if err := v.verifyBlocks(ctx); err != nil {
		return err
	}
	if v.head.Height < head {
		return &validation.ValidationError{Height: v.head.Height + 1, Field: "block", Reason: fmt.Sprintf("it is missing: the head of the source is %d", head)}
	}
	state := v.chain.State()
	if err := v.source.CheckState(v.newest, state); err != nil {
		return err
	}
	if state == nil {
		return nil
	}

	return v.countTokens(state)
}

// countTokens checks that the state after the newest block has all tokens, and adds it to the result.
func (v *verification) countTokens(state *ledger.State) error {
	if err := state.CheckSupply(); err != nil {
		return &validation.ValidationError{Height: v.head.Height, Field: "state", Reason: err.Error()}
	}

	accounts, _ := state.Supply()
	v.result.State = &State{Digest: state.Digest(), Accounts: accounts, Minted: state.Minted()}
	if pools := state.Staking(); pools != nil {
		totals := message.StakingTotals(pools.Totals())
		v.result.State.Staking = &totals
	}

	return nil
}

func (v *verification) setChain(c *replay.Chain) {
	v.chain, v.head = c, c.Next().Head
	v.addNames(c.Next().Validators)
}

func (v *verification) addNames(set *types.ValidatorSet) {
	for _, one := range set.List() {
		v.names[one.Key] = one.Name
	}
}

// Limits of a batch. Each one ends with the block that exceeds a limit.
const (
	batchBlocks  = 256
	batchRecords = types.MaxBlockRecords
)

// verifyBlocks verifies all blocks of the source in batches.
func (v *verification) verifyBlocks(ctx context.Context) error {
	var batch []*replay.Block
	records := 0
	err := v.source.Read(ctx, func(b *replay.Block) error {
		b.Original = v.originals[b.Header.Height]
		batch, records = append(batch, b), records+len(b.Records)
		if len(batch) < batchBlocks && records < batchRecords {
			return nil
		}
		err := v.verifyBatch(ctx, batch)
		batch, records = nil, 0
		return err
	})
	if ctx.Err() == nil { // also if reading failed: an earlier block can be invalid
		err = cmp.Or(v.verifyBatch(ctx, batch), err)
	}
	return err
}

// verifyBatch verifies consecutive blocks. Signatures and VRF proofs are verified on all cores, and the
// records are executed in order. The error is that of the lowest height.
func (v *verification) verifyBatch(ctx context.Context, batch []*replay.Block) error {
	if len(batch) > 0 && v.chain == nil {
		if err := v.startAt(ctx, &batch[0].Header); err != nil {
			return err
		}
	}
	errs := onAllCores(batch, v.chain.Check)
	applied := 0
	for applied < len(batch) && errs[applied] == nil {
		if errs[applied] = v.chain.Add(batch[applied]); errs[applied] == nil {
			applied++
		}
	}
	for i, err := range onAllCores(batch[:applied], (*replay.Block).Verify) {
		if err == nil {
			err = v.count(batch[i])
		}
		if err != nil {
			return err
		}
	}
	if applied < len(batch) {
		return errs[applied]
	}
	return nil
}

// onAllCores calls check for each block and returns the errors.
func onAllCores(batch []*replay.Block, check func(*replay.Block) error) []error {
	errs := make([]error, len(batch))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, b := range batch {
		g.Go(func() error {
			errs[i] = check(b)
			return nil
		})
	}
	_ = g.Wait() // the errors are in errs
	return errs
}

// count adds a verified block to the result.
func (v *verification) count(b *replay.Block) error {
	h, r := &b.Header, &v.result
	if d := b.Context.Draw; d != nil { // the participants are known
		if err := v.audit.Add(d, h.Round); err != nil {
			return err
		}
	}
	v.head, v.newest = validation.NewHead(h), h
	r.Blocks++
	for _, record := range b.Records {
		if record.Type != types.Signers { // every block with staking has one
			v.records++
			r.Records[record.Type.String()]++
		}
		if !record.Signature.IsZero() {
			r.Signatures++
		}
	}
	r.Signatures += uint64(len(b.Certificate.Signatures))
	if h.Round > 0 {
		r.LateRounds++
	}
	if h.NextValidators != h.Validators {
		r.Handovers++
		v.addNames(b.Context.NextValidators)
	}
	if err := v.checkTrusted(); err != nil {
		return err
	}
	return v.onBlock(b, Progress{Source: v.source, Head: v.head, Records: v.records})
}

// checkTrusted compares the head with the trusted block if it has the same height.
func (v *verification) checkTrusted() error {
	switch t := v.trusted; {
	case t == nil || t.Height != v.head.Height:
		return nil
	case t.Hash != v.head.Hash:
		return &validation.ValidationError{Height: t.Height, Field: "block", Reason: "it is not the trusted block", Expected: t.Hash.String(), Found: v.head.Hash.String()}
	}
	v.result.Trusted = true
	return nil
}
