package lottery

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

// FuzzProof verifies arbitrary proofs. A valid proof must have the one output determined by key and
// input.
func FuzzProof(f *testing.F) {
	private := types.NewPrivateKey([32]byte{1})
	public := private.Public()
	valid := Prove(private, Seed{2}, 3)
	f.Add(public[:], []byte{2}, uint64(3), valid[:])
	f.Add(public[:], []byte{2}, uint64(4), valid[:])
	f.Add(make([]byte, 32), []byte{2}, uint64(3), valid[:])
	f.Add([]byte{1}, []byte{2}, uint64(3), make([]byte, 80)) // a point of small order
	want, err := Verify(public, Seed{2}, 3, valid)
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, key, seed []byte, height uint64, raw []byte) {
		var pub types.PublicKey
		var seed32 Seed
		var proof types.VRFProof
		copy(pub[:], key)
		copy(seed32[:], seed)
		copy(proof[:], raw)
		var out Output
		var err error
		fuzzcheck.CheckMemory(t, len(proof), func() { out, err = Verify(pub, seed32, height, proof) })
		fuzzcheck.CheckError(t, err)
		fastOut, fastErr := ProofToOutput(proof)
		fuzzcheck.CheckError(t, fastErr)
		if err != nil {
			return
		}
		if pub.Check() != nil || fastErr != nil || fastOut != out {
			t.Errorf("a proof is accepted for an invalid key, or has two outputs: %v, %v", pub.Check(), fastErr)
		}
		if same := pub == public && seed32 == (Seed{2}) && height == 3; same != (out == want) {
			t.Errorf("the output of key %x, seed %x, height %d is %x", pub, seed32, height, out)
		}
	})
}
