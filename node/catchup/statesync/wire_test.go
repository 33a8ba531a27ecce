package statesync

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

// reencode decodes and encodes again, by the kind of the content.
func reencode(kind uint8, raw []byte) ([]byte, error) {
	switch kind {
	case KindOffer:
		o, err := decodeOffer(raw)
		if err != nil {
			return nil, err
		}
		// The manifest is fuzzed in package ledger.
		fixed := encodeOffer(o.header, o.next, o.certificate.Encode(), nil)
		return encodeOffer(o.header, o.next, o.certificate.Encode(), raw[min(len(fixed), len(raw)):]), nil
	case KindSetChanges:
		changes, err := DecodeSetChanges(raw)
		if err != nil {
			return nil, err
		}
		return EncodeSetChanges(changes), nil
	case KindChunk:
		entries, err := decodeChunk(raw)
		return encodeChunk(entries), err
	}
	p, content, err := DecodePiece(raw)
	return p.Encode(content), err
}

func sampleOffer() []byte {
	header := types.Header{Height: 4}
	next := types.Header{Height: 5, Prev: header.Hash()}
	certificate := types.Certificate{Height: 5, Block: next.Hash()}
	return encodeOffer(&header, &next, certificate.Encode(), make([]byte, 33))
}

func sampleSetChanges(t testing.TB) []byte {
	set, err := types.NewValidatorSet([]types.Validator{
		{Name: "a", Key: types.PublicKey{1}, VRFKey: types.PublicKey{3}, Stake: 1}, {Name: "b", Key: types.PublicKey{2}, VRFKey: types.PublicKey{4}, Stake: 2},
	})
	if err != nil {
		t.Fatal(err)
	}
	return EncodeSetChanges([]blockmeta.ValidatorSetChange{
		{Header: &types.Header{Height: 3, NextValidators: set.Hash()}, Certificate: &types.Certificate{Height: 3}, Validators: set},
	})
}

// FuzzContent checks that each message has one encoding, and that decoding neither panics nor
// takes more memory than the message warrants.
func FuzzContent(f *testing.F) {
	for kind, raw := range map[uint8][]byte{
		0: Piece{Kind: KindChunk, Height: 5, Index: 1}.Encode([]byte("content")),

		KindOffer: sampleOffer(), KindSetChanges: sampleSetChanges(f),
		KindChunk: encodeChunk([]ledger.Change{{Key: []byte("k"), Value: []byte("v")}}),
	} {
		if again, err := reencode(kind, raw); err != nil || !bytes.Equal(again, raw) {
			f.Errorf("kind %d: %x becomes %x, %v", kind, raw, again, err)
		}
		f.Add(kind, raw)
		f.Add(kind, raw[:len(raw)/2])
		f.Add(kind, bytes.Repeat([]byte{0xff}, 64))
	}
	f.Fuzz(func(t *testing.T, kind uint8, raw []byte) {
		var again []byte
		var err error
		fuzzcheck.CheckMemory(t, len(raw), func() { again, err = reencode(kind%4, raw) })
		fuzzcheck.CheckError(t, err)
		if err == nil && !bytes.Equal(again, raw) {
			t.Errorf("%x has a second encoding %x", raw, again)
		}
	})
}
