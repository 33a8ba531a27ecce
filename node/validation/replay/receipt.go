package replay

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

// Receipt has the hashes of what was verified in a valid block. It saves cryptography for a copy of the block, such as that
// of another node. A check is skipped only if all its inputs, taken from the copy itself, have the same hash:
//
//   - The hash of the block covers the signatures of the records, once their Merkle root has been recomputed.
//   - It does not cover the seed of the VRF proof, which a pruned node stores separately.
//   - It does not cover the certificate, for which each node collects its own signatures.
type Receipt struct {
	Block types.Hash

	claim       types.Hash
	hasClaim    bool // false if the seed was unknown, so that the claim was not verified
	certificate types.Hash
}

// Receipt returns the receipt of a block that has passed Chain.Check, Chain.Add and Verify.
func (b *Block) Receipt() *Receipt {
	return &Receipt{Block: b.Header.Hash(), claim: b.claimHash(), hasClaim: !b.lacksSeed, certificate: b.certificateHash()}
}

func (r *Receipt) coversRecords(b *Block) bool { return r != nil && r.Block == b.Header.Hash() }

func (r *Receipt) coversClaim(b *Block) bool {
	return r != nil && r.hasClaim && r.claim == b.claimHash()
}

func (r *Receipt) coversCertificate(b *Block) bool {
	return r != nil && r.certificate == b.certificateHash()
}

// claimHash covers the height and the proof through the header.
func (b *Block) claimHash() types.Hash {
	return types.SumHash(slices.Concat(b.Header.Encode(), b.claim.Key[:], b.claim.Seed[:]))
}

func (b *Block) certificateHash() types.Hash {
	return types.SumHash(slices.Concat(b.Header.Network[:], b.Certificate.Encode()))
}
