package types

import (
	"slices"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve"
	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519/extra/cache"
)

// Nodes whose batches or caches differ must agree on every signature, or the chain would fork.
func TestLargeBatchesAgreeWithSingleVerification(t *testing.T) {
	cases := slices.Concat(edgeCases(t), damagedSignatures())

	for name, prepare := range map[string]func(signatureCase){
		"empty cache":  func(signatureCase) {},
		"full cache":   func(signatureCase) { expansions.Store(keyCacheSize) },
		"key is known": func(c signatureCase) { keyVerifier.AddPublicKey(c.key[:]) },
	} {
		t.Run(name, func(t *testing.T) {
			batch := validBatch(largeBatch)
			want := slices.Repeat([]bool{true}, largeBatch)

			for _, c := range cases {
				clearKeyCache()
				prepare(c)
				batch.Add(c.key, c.message, c.sig)
				want = append(want, c.valid)

				// With other invalid signatures, the library would verify each one alone.
				alone := voi.NewBatchVerifier().ForceNoPublicKeyExpansion()
				batch.pending[len(batch.pending)-1].addToLargeBatch(alone)
				if valid := alone.VerifyBatchOnly(nil); valid != c.valid {
					t.Errorf("%s: the result is %v, want %v", c.name, valid, c.valid)
				}
			}

			if valid := batch.Verify(); !slices.Equal(valid, want) {
				t.Errorf("the results of one batch are %v, want %v", valid, want)
			}
		})
	}
}

func TestCrowdMostlyBypassesAFullKeyCache(t *testing.T) {
	const senders = 400

	cached := func() (count int) {
		var batch SignatureBatch
		for i := range senders {
			key := NewPrivateKey([32]byte{byte(i), byte(i >> 8)})
			batch.Add(key.Public(), nil, key.Sign(nil))
		}
		if slices.Contains(batch.Verify(), false) {
			t.Fatal("a valid signature is rejected")
		}

		for _, s := range batch.pending {
			if expandedKeys.Get((*curve.CompressedEdwardsY)(&s.key)) != nil {
				count++
			}
		}
		return count
	}

	clearKeyCache()
	if count := cached(); count != senders {
		t.Errorf("an empty cache has taken %d of %d keys", count, senders)
	}

	clearKeyCache()
	expansions.Store(keyCacheSize)
	if count := cached(); count == 0 || count > 2*senders/expandedShare {
		t.Errorf("a full cache has taken %d of %d keys, want about one in %d", count, senders, expandedShare)
	}
}

func clearKeyCache() {
	expandedKeys = cache.NewLRUCache(keyCacheSize)
	keyVerifier = cache.NewVerifier(expandedKeys)
	expansions.Store(0)
}

func validBatch(size int) *SignatureBatch {
	key := NewPrivateKey([32]byte{1})
	signature := key.Sign(nil)

	batch := &SignatureBatch{}
	for range size {
		batch.Add(key.Public(), nil, signature)
	}
	return batch
}

func damagedSignatures() (cases []signatureCase) {
	key := NewPrivateKey([32]byte{2})
	for _, position := range []int{0, 31, 32, 63} {
		c := signatureCase{name: "a flipped bit", key: key.Public(), sig: key.Sign(nil)}
		c.sig[position] ^= 1
		cases = append(cases, c)
	}

	return cases
}
