package replay_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// A flipped bit anywhere in the blocks or certificates is detected at its height.
func TestBitFlips(t *testing.T) {
	suitetest.Long(t)

	made := testchain.FeatureChain()
	rapid.Check(t, func(rt *rapid.T) {
		i := rapid.IntRange(0, len(made.Blocks)-1).Draw(rt, "block")
		raw, cert := made.Blocks[i].Encode(), made.Blocks[i].Certificate.Encode()
		bit := rapid.IntRange(0, 8*(len(raw)+len(cert))-1).Draw(rt, "bit")
		if bit < 8*len(raw) {
			raw[bit/8] ^= 1 << (bit % 8)
		} else {
			bit -= 8 * len(raw)
			cert[bit/8] ^= 1 << (bit % 8)
		}
		block, err := types.DecodeBlock(raw)
		if err != nil {
			return // detected by the decoder
		}
		certificate, err := types.DecodeCertificate(cert)
		if err != nil {
			return
		}
		blocks := append(append([]testchain.Block{}, made.Blocks[:i]...), testchain.Block{Block: block, Certificate: certificate})
		valid, _, err := replayBlocks(t, made.Genesis, blocks)
		if err == nil {
			rt.Fatal("the flipped bit is not detected")
		}
		if valid != i {
			rt.Fatalf("detected at height %d, want %d: %v", valid+1, i+1, err)
		}
	})
}
