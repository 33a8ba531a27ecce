package validation

import (
	"fmt"

	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// ExecutedBlock is a valid block with its changes to the state.
type ExecutedBlock struct {
	Block *types.Block
	Delta *ledger.StateDelta // for ledger.State.Commit
}

// Execute validates a block: header, VRF proof and all records. It does not modify the state and
// does not check the records against the header: see types.Block.CheckBody. The error is a *ValidationError.
func (n *HeightContext) Execute(header types.Header, records []types.VerifiedRecord) (*ExecutedBlock, error) {
	claim, err := n.CheckHeader(&header)
	if err != nil {
		return nil, err
	}
	output, err := claim.Verify()
	if err != nil {
		return nil, err
	}
	return n.Apply(header, records, output)
}

// Apply executes the records of a block after CheckHeader. It does not modify the state. output is
// that of the block's VRF proof. The error is a *ValidationError.
func (n *HeightContext) Apply(header types.Header, records []types.VerifiedRecord, output lottery.Output) (*ExecutedBlock, error) {
	// The ledger checks the rest of the signers record, and that no other record is one.
	if len(records) > 0 {
		if c := records[0].Record().Certificate; c != nil && c.Block != header.Prev {
			return nil, mismatch(n.Height, "records[0]", "the signers are not those of the parent", header.Prev, c.Block)
		}
	}

	exec := n.state.NewExecution(header.Height, header.Time, header.Winner, header.Proposer)
	exec.AssumeVerified(n.verified)
	for i, r := range records {
		if err := exec.Apply(r); err != nil {
			return nil, recordError(n.Height, i, err)
		}
	}
	block, err := n.AssembleBlock(header, records)
	if err != nil {
		return nil, err
	}
	delta, err := exec.Finalize(output)
	if err != nil {
		return nil, &ValidationError{Height: n.Height, Field: "records", Reason: err.Error()}
	}
	return &ExecutedBlock{Block: block, Delta: delta}, nil
}

// AssembleBlock returns the block of a header and its records. It fails with a *ValidationError if
// the block is too large.
func (n *HeightContext) AssembleBlock(header types.Header, records []types.VerifiedRecord) (*types.Block, error) {
	block := &types.Block{Header: header, Records: make([]*types.Record, len(records))}
	bytes := 0
	for i, r := range records {
		block.Records[i] = r.Record()
		bytes += len(r.Record().Raw())
	}
	if len(records) > types.MaxBlockRecords || bytes > types.MaxBlockBytes {
		return nil, &ValidationError{Height: n.Height, Field: "records", Reason: fmt.Sprintf("the block has %d records with %d bytes: at most %d records with %d bytes are allowed",
			len(records), bytes, types.MaxBlockRecords, types.MaxBlockBytes)}
	}
	return block, nil
}

// recordError returns the error for a record.
func recordError(height uint64, index int, err error) *ValidationError {
	return &ValidationError{Height: height, Field: fmt.Sprintf("records[%d]", index), Reason: err.Error()}
}

// FirstRecordError returns the first error in the result of types.RecordVerifier, or nil.
func FirstRecordError(height uint64, errs []error) error {
	for i, err := range errs {
		if err != nil {
			return recordError(height, i, err)
		}
	}
	return nil
}
