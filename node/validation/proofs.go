package validation

import (
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// VRFClaim is an unverified VRF proof of a block. Its verification is expensive and independent of
// the chain.
type VRFClaim struct {
	Height uint64
	Key    types.PublicKey // proposer's key
	Seed   lottery.Seed
	Proof  types.VRFProof
}

// Verify verifies the proof and returns its output. The error is a *ValidationError.
func (c *VRFClaim) Verify() (lottery.Output, error) {
	return c.check(lottery.Verify(c.Key, c.Seed, c.Height, c.Proof))
}

// UnverifiedOutput returns the output without verifying the proof. A caller that continues with it
// must call Verify concurrently and discard everything if that fails. The error is a
// *ValidationError.
func (c *VRFClaim) UnverifiedOutput() (lottery.Output, error) {
	return c.check(lottery.ProofToOutput(c.Proof))
}

func (c *VRFClaim) check(output lottery.Output, err error) (lottery.Output, error) {
	if err != nil {
		err = &ValidationError{Height: c.Height, Field: "header.proof", Reason: err.Error()}
	}
	return output, err
}

// CheckCertificate checks that a certificate belongs to this block and is signed by a quorum of the
// validators. The error is a *ValidationError.
func CheckCertificate(network types.Hash, height uint64, block types.Hash, set *types.ValidatorSet, c *types.Certificate) error {
	if err := CheckQuorum(height, block, set, c); err != nil {
		return err
	}
	if err := types.VerifyCertificates(network, []*types.Certificate{c})[0]; err != nil {
		return certificateError(height, err)
	}
	return nil
}

// CheckQuorum is CheckCertificate for certificates whose signatures were already verified by
// types.VerifyCertificates.
func CheckQuorum(height uint64, block types.Hash, set *types.ValidatorSet, c *types.Certificate) error {
	if err := checkSubject(height, block, c); err != nil {
		return err
	}
	if err := c.CheckQuorum(set); err != nil {
		return certificateError(height, err)
	}
	return nil
}

// checkSubject checks that a certificate belongs to a block.
func checkSubject(height uint64, block types.Hash, c *types.Certificate) error {
	switch {
	case c == nil:
		return &ValidationError{Height: height, Field: "certificate", Reason: "the certificate is missing"}
	case c.Height != height:
		return mismatch(height, "certificate.height", "the certificate belongs to another height", height, c.Height)
	case c.Block != block:
		return mismatch(height, "certificate.block", "the certificate belongs to another block", block, c.Block)
	}
	return nil
}

func certificateError(height uint64, err error) error {
	return &ValidationError{Height: height, Field: "certificate", Reason: err.Error()}
}
