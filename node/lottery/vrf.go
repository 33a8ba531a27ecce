package lottery

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519/extra/ecvrf"

	"github.com/posnet/posnet/node/internal/signaturecache"
	"github.com/posnet/posnet/node/types"
)

// Output is beta_string of RFC 9381. It is unique for key and input, and unpredictable without the
// private key.
type Output [ecvrf.OutputSize]byte

// ErrProof means that a proof is invalid.
var ErrProof = errors.New("invalid VRF proof for this key, seed and height")

// Prove returns the proof for a height and seed: pi_string of RFC 9381. It is deterministic, but an
// input can have several valid proofs by the same key, which all have the same Output.
func Prove(key types.PrivateKey, seed Seed, height uint64) types.VRFProof {
	secret := key.Seed()
	input := alpha(seed, height)
	proof := ecvrf.Prove(ed25519.NewKeyFromSeed(secret[:]), input)

	signaturecache.Add(key.Public(), input, proof)
	return types.VRFProof(proof)
}

// Verify verifies a proof and returns its output. The error is ErrProof.
func Verify(key types.PublicKey, seed Seed, height uint64, proof types.VRFProof) (Output, error) {
	input := alpha(seed, height)
	if signaturecache.Contains(key, input, proof[:]) {
		return ProofToOutput(proof)
	}

	ok, beta := ecvrf.Verify(key[:], proof[:], input)
	if !ok {
		return Output{}, ErrProof
	}
	return Output(beta), nil
}

// ProofToOutput returns the output of a proof without verifying it, at a fraction of the cost. It
// returns ErrProof for malformed proofs.
func ProofToOutput(proof types.VRFProof) (Output, error) {
	beta, err := ecvrf.ProofToHash(proof[:])
	if err != nil {
		return Output{}, fmt.Errorf("%w: %w", ErrProof, err)
	}
	return Output(beta), nil
}

const vrfDomain = "posnet/vrf/v1"

// alpha returns the VRF input, alpha_string of RFC 9381. A proposer cannot influence it.
func alpha(seed Seed, height uint64) []byte {
	buf := make([]byte, 0, len(vrfDomain)+len(seed)+8)
	buf = append(buf, vrfDomain...)
	buf = append(buf, seed[:]...)
	return binary.BigEndian.AppendUint64(buf, height)
}
