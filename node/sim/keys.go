package sim

import (
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// hashKey is the signing key of a node that runs the consensus core alone. Its signature is a hash of
// the message with the key. It costs a hundredth of an Ed25519 signature, and no adversary forges it.
type hashKey types.PublicKey

func (k hashKey) Public() types.PublicKey { return types.PublicKey(k) }

func (k hashKey) Sign(message []byte) (s types.Signature) {
	hash := types.SumHash(message)
	copy(s[copy(s[:], hash[:]):], k[:])
	return s
}

// verify checks that the signer is a validator of the height, and its hashKey signature.
func verify(network types.Hash, m types.SignedMessage, set *types.ValidatorSet) bool {
	_, key, signature := m.Signed()
	_, ok := set.Find(key)
	return ok && signature == hashKey(key).Sign(m.SignBytes(network))
}

// sign signs a message of an adversary, without double-sign protection.
func (n *node) sign(m types.SignedMessage) types.SignedMessage {
	if p, ok := m.(*types.Proposal); ok {
		n.w.addProposal(p)
	}
	return sign(m, n.signKey, n.w.networkID)
}

func sign(m types.SignedMessage, key signer.Key, network types.Hash) types.SignedMessage {
	public, signature := key.Public(), key.Sign(m.SignBytes(network))
	switch m := m.(type) {
	case *types.Proposal:
		m.Validator, m.Signature = public, signature
	case *types.Vote:
		m.Validator, m.Signature = public, signature
	case *types.Candidate:
		m.Validator, m.Signature = public, signature
	case *types.Pass:
		m.Validator, m.Signature = public, signature
	}
	return m
}

// signerOf returns the validator that signed a message, zero if it is not signed.
func signerOf(message any) types.PublicKey {
	if m, ok := message.(types.SignedMessage); ok {
		_, key, _ := m.Signed()
		return key
	}
	return types.PublicKey{}
}
