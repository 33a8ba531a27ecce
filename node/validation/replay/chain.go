package replay

import (
	"fmt"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// Block is a block with its certificate. Neither is nil.
type Block struct {
	*types.Block
	Certificate *types.Certificate
	// Context contains the rules for the block: validators and draw. Chain.Add sets it.
	Context *validation.HeightContext
	// Original, if not nil, is the receipt of a valid block of which this one may be a copy. It never changes a result.
	Original *Receipt

	records []types.VerifiedRecord // set by Chain.Check
	claim   validation.VRFClaim    // set by Chain.Add

	lacksSeed bool // so the claim cannot be verified; set by Chain.Add
}

// Chain re-executes a chain. Only Check is safe for concurrent use.
type Chain struct {
	verifier     types.RecordVerifier
	guests       bool          // whether guests are allowed; used without a state
	state        *ledger.State // nil if unknown
	validatorsAt ValidatorsAt  // used without a state
	next         *validation.HeightContext

	// The oldest known seed and its height; used without a state.
	firstSeed       lottery.Seed
	firstSeedHeight uint64
}

// ValidatorsAt returns the validators of a height.
type ValidatorsAt func(height uint64) *types.ValidatorSet

// New returns a chain at genesis.
func New(g *genesis.Genesis) (*Chain, error) {
	state, err := ledger.New(g)
	if err != nil {
		return nil, err
	}
	return NewAfter(state, validation.GenesisHead(g))
}

// NewAfter returns a chain after head, whose state is known.
func NewAfter(state *ledger.State, head validation.Head) (*Chain, error) {
	next, err := validation.NewHeightContext(state, head)
	return &Chain{verifier: types.RecordVerifier{Network: state.Network(), Authority: state.Authority()}, state: state, next: next}, err
}

// NewBeforeSeed returns a chain after head, given the seed of any height above head. The draws and VRF proofs below that
// height are not checked. The state is unknown, so records are not executed. It fails if no validator can take part in
// the next draw.
func NewBeforeSeed(g *genesis.Genesis, head validation.Head, height uint64, seed lottery.Seed, sets ValidatorsAt) (*Chain, error) {
	c := &Chain{
		verifier: types.RecordVerifier{Network: g.Network(), Authority: g.Authority}, guests: g.Params.Guests, validatorsAt: sets,
		firstSeed: seed, firstSeedHeight: height,
	}
	return c, c.advance(head, seed)
}

// advance derives the rules for the block after head. seed is used without a state only.
func (c *Chain) advance(head validation.Head, seed lottery.Seed) (err error) {
	if c.state != nil {
		c.next, err = validation.NewHeightContext(c.state, head)
		return err
	}

	height := head.Height + 1
	if height == c.firstSeedHeight {
		seed = c.firstSeed
	}
	skipsDraw := c.guests || height < c.firstSeedHeight

	c.next, err = validation.NewHeaderContext(c.verifier.Network, head, c.validatorsAt(height), c.validatorsAt(height+1), seed, skipsDraw)
	return err
}

// State returns the state after the newest block, or nil if it is unknown. It must not be modified.
func (c *Chain) State() *ledger.State { return c.state }

// Next returns the rules for the next block.
func (c *Chain) Next() *validation.HeightContext { return c.next }

// Check checks everything that does not depend on earlier blocks: the network, the records against
// the header, and the signatures of records.
func (c *Chain) Check(b *Block) error {
	if err := validation.CheckNetwork(&b.Header, c.verifier.Network); err != nil {
		return err
	}
	if b.CheckBody() != nil {
		return &validation.ValidationError{Height: b.Header.Height, Field: "records", Reason: "they do not match their number and Merkle root in the header"}
	}

	if b.Original.coversRecords(b) {
		b.records = make([]types.VerifiedRecord, len(b.Records))
		for i, r := range b.Records {
			b.records[i] = types.AssumeRecordVerified(r)
		}
		return nil
	}

	var errs []error
	b.records, errs = c.verifier.Verify(b.Records)
	return validation.FirstRecordError(b.Header.Height, errs)
}

// Add appends a block to the chain after Check. It checks the header and the draw and, if the state is
// known, executes the records. It does not verify the VRF proof and the certificate: see Block.Verify.
// After an error the chain cannot be used.
func (c *Chain) Add(b *Block) error {
	b.Context = c.next
	b.lacksSeed = c.next.Height < c.firstSeedHeight
	var err error
	if b.claim, err = c.next.CheckHeader(&b.Header); err != nil {
		return err
	}
	output, err := b.claim.UnverifiedOutput()
	if err != nil {
		return err
	}
	if c.state == nil {
		_, err = c.next.AssembleBlock(b.Header, b.records) // checks the size
	} else {
		var executed *validation.ExecutedBlock
		if executed, err = c.next.Apply(b.Header, b.records, output); err == nil {
			c.state.Commit(executed.Delta)
		}
	}
	if err != nil {
		return err
	}
	if err := c.advance(validation.NewHead(&b.Header), lottery.NextSeed(c.next.Seed, c.next.Height, output)); err != nil {
		return &validation.ValidationError{Height: b.Header.Height, Field: "records", Reason: fmt.Sprintf("no participants for the next height: %v", err)}
	}
	return nil
}

// Verify verifies the VRF proof and the certificate after Chain.Add. It can run concurrently with the
// methods of the chain.
func (b *Block) Verify() error {
	if !b.lacksSeed && !b.Original.coversClaim(b) {
		if _, err := b.claim.Verify(); err != nil {
			return err
		}
	}

	if b.Original.coversCertificate(b) {
		return validation.CheckQuorum(b.Header.Height, b.Header.Hash(), b.Context.Validators, b.Certificate)
	}
	return validation.CheckCertificate(b.Header.Network, b.Header.Height, b.Header.Hash(), b.Context.Validators, b.Certificate)
}
