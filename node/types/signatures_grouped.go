package types

import (
	"crypto/rand"
	"crypto/sha512"
	"encoding/binary"
	"sync/atomic"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
)

// A batch of signatures (R, s) with keys A and hashes k is valid if, for random weights z,
//
//	8 * (Σ z·R + Σ (z·k)·A - (Σ z·s)·B) = 0
//
// The library multiplies a key once for each of its signatures. verifyGrouped first adds the scalars of equal keys, so
// five records of one sender need six multiplications instead of ten. Adding them modulo the order of the group changes
// the sum only by a point of small order, which the factor 8 removes. So this is the same equation.
//
// The library's checks of its input are private, and are repeated here as signatureRules selects them. A node that
// accepted one signature more than older ones would fork from them, and no later check would notice.

// weightBytes is the size of z. An invalid batch passes with a probability of 2^-128.
const weightBytes = 16

// verifyGrouped reports whether all signatures are valid.
func verifyGrouped(batch []pendingSignature) bool {
	weights := make([]byte, weightBytes*len(batch))
	_, _ = rand.Read(weights) // it never fails

	terms := newTerms(2*len(batch) + 1)
	base := terms.add(curve.ED25519_BASEPOINT_POINT)
	keys := make(map[PublicKey]*scalar.Scalar, len(batch))
	nonces := make([]curve.EdwardsPoint, len(batch))

	for i := range batch {
		signed := &batch[i]
		if keys[signed.key] == nil {
			point, isValid := decodeKey(signed.key)
			if !isValid {
				return false
			}
			keys[signed.key] = terms.add(point)
		}

		var s, k, product scalar.Scalar
		if !signed.decode(&nonces[i], &s, &k) {
			return false
		}

		var weight [scalar.ScalarSize]byte
		copy(weight[:weightBytes], weights[i*weightBytes:])
		z, _ := terms.add(&nonces[i]).SetBits(weight[:]) // it fails only for another length

		key := keys[signed.key]
		key.Add(key, product.Mul(z, &k))
		base.Sub(base, product.Mul(z, &s))
	}

	var sum curve.EdwardsPoint
	return sum.MultiscalarMulVartime(terms.scalars, terms.points).IsSmallOrder()
}

// terms is a sum of multiples of points.
type terms struct {
	points  []*curve.EdwardsPoint
	scalars []*scalar.Scalar
	storage []scalar.Scalar // of scalars, in one allocation
}

func newTerms(most int) *terms {
	return &terms{make([]*curve.EdwardsPoint, 0, most), make([]*scalar.Scalar, 0, most), make([]scalar.Scalar, most)}
}

// add adds a point, and returns its scalar, which is zero.
func (t *terms) add(point *curve.EdwardsPoint) *scalar.Scalar {
	factor := &t.storage[len(t.points)]
	t.points = append(t.points, point)
	t.scalars = append(t.scalars, factor)

	return factor
}

// decode sets R, s and k. R may have a small order and a non-canonical encoding, but s must be reduced.
func (p *pendingSignature) decode(nonce *curve.EdwardsPoint, s, k *scalar.Scalar) bool {
	encodedNonce, encodedS := p.sig[:curve.CompressedPointSize], p.sig[curve.CompressedPointSize:]
	if !scalar.ScMinimalVartime(encodedS) {
		return false
	}
	if _, err := nonce.SetCompressedY((*curve.CompressedEdwardsY)(encodedNonce)); err != nil {
		return false
	}

	var digest [sha512.Size]byte
	hash := sha512.New()
	hash.Write(encodedNonce)
	hash.Write(p.key[:])
	hash.Write(p.message)
	hash.Sum(digest[:0])

	_, errS := s.SetBytesModOrder(encodedS)
	_, errK := k.SetBytesModOrderWide(digest[:])
	return errS == nil && errK == nil
}

// decodedKeys saves the square root that decoding a key takes, a fifth of a signature's cost. Each key has one place,
// and displaces the previous one. All places together take at most 1.7 MB.
var decodedKeys [2 * keyCacheSize]atomic.Pointer[decodedKey]

type decodedKey struct {
	key   PublicKey
	point curve.EdwardsPoint
}

// decodeKey returns the point of a valid key, which must not be changed. A valid key is canonical, and has no small order.
func decodeKey(key PublicKey) (*curve.EdwardsPoint, bool) {
	place := &decodedKeys[int(binary.LittleEndian.Uint16(key[:]))%len(decodedKeys)]
	if cached := place.Load(); cached != nil && cached.key == key {
		return &cached.point, true
	}

	decoded := &decodedKey{key: key}
	compressed := (*curve.CompressedEdwardsY)(&decoded.key)
	if _, err := decoded.point.SetCompressedY(compressed); err != nil {
		return nil, false
	}
	if decoded.point.IsSmallOrder() || !compressed.IsCanonicalVartime() {
		return nil, false
	}

	place.Store(decoded)
	return &decoded.point, true
}
