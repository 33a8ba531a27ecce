package types

import (
	"crypto/sha512"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// Nodes whose batches, caches or releases differ must agree on every signature, or the chain would fork.

// releasedRules are those of all releases. They are a copy, so that a change of signatureRules fails.
var releasedRules = &voi.Options{Verify: &voi.VerifyOptions{AllowSmallOrderR: true, AllowNonCanonicalR: true}}

// checkAgainstLibrary tests verifyGrouped alone: the fallback of a batch would hide a false rejection.
func checkAgainstLibrary(t *testing.T, batch []pendingSignature) (want []bool) {
	t.Helper()

	for _, s := range batch {
		isValid := voi.VerifyWithOptions(s.key[:], s.message, s.sig[:], releasedRules)
		if got := verifyGrouped([]pendingSignature{s}); got != isValid {
			t.Fatalf("alone, %+v is %v, want %v", s, got, isValid)
		}
		want = append(want, isValid)
	}

	if got := verifyGrouped(batch); got == slices.Contains(want, false) {
		t.Fatalf("the batch is %v, and its signatures are %v", got, want)
	}
	if got := (&SignatureBatch{batch}).Verify(); !slices.Equal(got, want) {
		t.Fatalf("the results are %v, want %v", got, want)
	}

	return want
}

func TestGroupedBatchesAgreeOnEdgeCases(t *testing.T) {
	key := NewPrivateKey([32]byte{1})
	ordinary := pendingSignature{key.Public(), nil, key.Sign(nil)}

	for _, c := range edgeCases(t) {
		edge := pendingSignature{c.key, c.message, c.sig}
		if got := checkAgainstLibrary(t, []pendingSignature{edge, edge, ordinary, ordinary}); got[0] != c.valid {
			t.Errorf("%s: the result is %v", c.name, got[0])
		}
	}
}

// No one can sign for a non-canonical key of large order, so only its decoding shows that it is rejected.
func TestDecodedKeysAreTheValidOnes(t *testing.T) {
	for low := range 256 {
		for _, filler := range []string{"00", "ff"} {
			for _, high := range []byte{0, 0x7f, 0x80, 0xff} {
				var key PublicKey
				decodeHex(t, key[:], string(slices.Repeat([]byte(filler), len(key))))
				key[0], key[31] = byte(low), high

				for range 2 { // the second time from the cache
					if _, isValid := decodeKey(key); isValid != (key.Check() == nil) {
						t.Fatalf("%v is valid: %v; its check: %v", key, isValid, key.Check())
					}
				}
			}
		}
	}
}

func TestKeysThatShareAPlaceInTheCache(t *testing.T) {
	byPlace := map[[2]byte]PrivateKey{}

	for i := 0; ; i++ {
		key := NewPrivateKey([32]byte{byte(i), byte(i >> 8)})
		public := key.Public()
		other, isTaken := byPlace[[2]byte(public[:])]
		if !isTaken {
			byPlace[[2]byte(public[:])] = key
			continue
		}

		batch := []pendingSignature{{other.Public(), nil, other.Sign(nil)}, {public, nil, key.Sign(nil)}}
		checkAgainstLibrary(t, slices.Concat(batch, batch))
		return
	}
}

func TestGroupedBatchesAgreeWithTheLibrary(t *testing.T) {
	const batches = 120
	var valid, invalid int

	for seed := range uint64(batches) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			size := 1 + rng.IntN(8)
			if seed%40 == 0 {
				size = 2 * largeBatch // for Pippenger's method
			}

			// Half of the batches have valid signatures only, and the others few flaws, which must not hide each other.
			plan := make([]byte, planBytes*size)
			for i := range plan {
				plan[i] = byte(rng.Uint32())
				if isFlaw := i%planBytes == 0; isFlaw && (seed%2 == 0 || rng.IntN(size) > 0) {
					plan[i] = byte(rng.IntN(validKinds))
				}
			}

			if slices.Contains(checkAgainstLibrary(t, plannedBatch(t, plan)), false) {
				invalid++
			} else {
				valid++
			}
		})
	}

	if valid+invalid == batches && (valid < batches/2 || invalid < batches/8) {
		t.Errorf("%d batches are valid, and %d invalid", valid, invalid)
	}
}

func FuzzGroupedBatch(f *testing.F) {
	for kind := range byte(allKinds) {
		f.Add([]byte{0, 1, 2, 3, kind, 1, 9, 200})
	}

	f.Fuzz(func(t *testing.T, plan []byte) {
		const maxSignatures = 16
		checkAgainstLibrary(t, plannedBatch(t, plan[:min(len(plan), planBytes*maxSignatures)]))
	})
}

// The kinds of planned signatures.
const (
	ordinaryNonce   = iota // with any torsion
	smallNonce             // of small order, also in a non-canonical encoding
	validKinds             // the following ones are invalid
	cancelingErrors = iota - 1
	unreducedScalar
	smallKey // ZIP-215 would accept it
	flippedBit
	otherMessage
	allKinds
)

// planBytes describe one signature: its kind, its key, its nonce, and a detail.
const planBytes = 4

// plannedBatch signs with three secrets, whose keys have any torsion.
func plannedBatch(t *testing.T, plan []byte) (batch []pendingSignature) {
	for ; len(plan) >= planBytes; plan = plan[planBytes:] {
		kind, keyChoice, nonceChoice, detail := plan[0]%allKinds, plan[1], plan[2], plan[3]
		message := []byte{detail, byte(len(batch))}

		a, key := plannedPoint(keyChoice%3, keyChoice/3%4*(keyChoice/12%3))
		r, nonce := plannedPoint(3+nonceChoice/8, nonceChoice)
		switch kind {
		case smallNonce:
			r, nonce = smallPoint(nonceChoice)
		case smallKey:
			a, key = smallPoint(keyChoice)
		}

		sign := func(offset *scalar.Scalar) pendingSignature {
			digest := sha512.Sum512(slices.Concat(nonce[:], key[:], message))
			s, _ := scalar.NewFromBytesModOrderWide(digest[:])
			encoded, _ := s.Mul(s, a).Add(s, r).Add(s, offset).MarshalBinary()
			return pendingSignature{key, message, Signature(slices.Concat(nonce[:], encoded))}
		}

		signed := sign(scalar.New())
		switch kind {
		case cancelingErrors:
			offset := scalar.NewFromUint64(1 + uint64(detail))
			batch = append(batch, sign(offset))
			signed = sign(offset.Neg(offset))
		case unreducedScalar:
			signed.sig = plusOrder(t, signed.sig)
		case flippedBit:
			signed.sig[detail/4] ^= 1 << (nonceChoice % 8)
		case otherMessage:
			signed.message = nil
		}
		batch = append(batch, signed)
	}

	return batch
}

func plannedPoint(secret, torsion byte) (*scalar.Scalar, [32]byte) {
	digest := sha512.Sum512([]byte{secret})
	x, _ := scalar.NewFromBytesModOrderWide(digest[:])

	var point curve.EdwardsPoint
	point.MulBasepoint(curve.ED25519_BASEPOINT_TABLE, x).Add(&point, curve.EIGHT_TORSION[torsion%8])
	return x, *new(curve.CompressedEdwardsY).SetEdwardsPoint(&point)
}

func smallPoint(choice byte) (*scalar.Scalar, [32]byte) {
	encoded, _ := hex.DecodeString(smallOrder[int(choice)%len(smallOrder)])
	return scalar.New(), [32]byte(encoded)
}

// BenchmarkGroupedBatch compares both methods with keys that are in their caches.
func BenchmarkGroupedBatch(b *testing.B) {
	for _, shape := range []struct{ size, perKey int }{{20, 5}, {500, 5}, {500, 1}} {
		var batch []pendingSignature
		for i := range shape.size {
			key := NewPrivateKey([32]byte{byte(i / shape.perKey), byte(i / shape.perKey >> 8)})
			message := make([]byte, 200)
			message[0] = byte(i)
			batch = append(batch, pendingSignature{key.Public(), message, key.Sign(message)})
		}

		run := func(method string, verify func() bool) {
			b.Run(fmt.Sprintf("size=%d/perKey=%d/%s", shape.size, shape.perKey, method), func(b *testing.B) {
				for b.Loop() {
					if !verify() {
						b.Fatal("invalid")
					}
				}
				b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*shape.size), "µs/signature")
			})
		}

		run("grouped", func() bool { return verifyGrouped(batch) })
		run("library", func() bool {
			verifier := voi.NewBatchVerifierWithCapacity(len(batch))
			for i := range batch {
				keyVerifier.AddWithOptions(verifier, batch[i].key[:], batch[i].message, batch[i].sig[:], signatureRules)
			}
			return verifier.VerifyBatchOnly(nil)
		})
	}
}
