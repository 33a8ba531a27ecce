package validation_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// A verified certificate vouches for exactly its own signatures.
func TestVerifiedCertificateCoversNoOtherSignature(t *testing.T) {
	for signer := range 4 {
		source := testchain.New(testchain.StakingGenesisOf(3))
		parent := source.Add()
		block := source.Add().Clone()

		forged := parent.Clone().Certificate
		forged.Signatures[signer].Signature[5] ^= 1
		block.Records[0] = (&types.Record{Type: types.Signers, Height: 1, Certificate: forged}).Finalize()
		records := []types.VerifiedRecord{types.AssumeRecordVerified(block.Records[0])}

		changed := func(change func(*types.Certificate)) *types.Certificate {
			c := *forged
			c.Signatures = slices.Clone(c.Signatures)
			change(&c)
			return &c
		}
		others := changed(func(c *types.Certificate) { c.Signatures = slices.Delete(c.Signatures, signer, signer+1) })
		swapped := changed(func(c *types.Certificate) { c.Signatures[signer].Validator = types.PublicKey{1} })

		node := testchain.New(source.Genesis)
		node.Add()
		for name, verified := range map[string]*types.Certificate{
			"none":              nil,
			"the genuine one":   parent.Certificate,
			"the other signers": others,
			"another validator": swapped,
			"another height":    changed(func(c *types.Certificate) { c.Height++ }),
			"another round":     changed(func(c *types.Certificate) { c.Round++ }),
			"another block":     changed(func(c *types.Certificate) { c.Block[0]++ }),
		} {
			if _, err := node.Next.WithVerified(verified).Execute(block.Header, records); err == nil {
				t.Errorf("%s: the forged signature of signer %d is accepted", name, signer)
			}
		}

		// This shows that the signatures of a verified certificate cost nothing.
		if _, err := node.Next.WithVerified(forged).Execute(block.Header, records); err != nil {
			t.Errorf("a signature was verified again: %v", err)
		}
		if _, err := node.Next.Execute(block.Header, records); err == nil {
			t.Error("WithVerified has changed the original context")
		}
	}
}
