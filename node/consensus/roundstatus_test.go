package consensus

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/types"
)

func drawRoundStatus(t *rapid.T) RoundStatus {
	bitmap := func(label string) (b Bitmap) {
		for _, i := range rapid.SliceOfN(rapid.IntRange(0, types.MaxValidators-1), 0, 10).Draw(t, label) {
			b.Set(i)
		}
		return b
	}
	hash := func(label string) types.Hash { return types.Hash{rapid.Byte().Draw(t, label)} }
	return RoundStatus{
		Height: rapid.Uint64().Draw(t, "height"), Round: rapid.Uint32().Draw(t, "round"),
		Proposal: hash("proposal"), Passed: rapid.Bool().Draw(t, "passed"),
		Prevotes: bitmap("prevotes"), Precommits: bitmap("precommits"), Candidates: bitmap("candidates"),
		MissingBlock: hash("missing block"), POLRound: rapid.Int64Range(-1, 1<<32-1).Draw(t, "pol"),
		POLBlock: hash("pol block"), POLPrevotes: bitmap("pol prevotes"),
	}
}

func TestRoundStatusRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := drawRoundStatus(t)
		if want, _ := binary.Append(nil, binary.BigEndian, s); !bytes.Equal(s.Encode(), want) {
			t.Fatalf("%+v encodes as %x, want all fields in order: %x", s, s.Encode(), want)
		}

		got, err := DecodeRoundStatus(s.Encode())
		if err != nil || got != s {
			t.Fatalf("%+v decodes as %+v: %v", s, got, err)
		}
	})
}

// Each status has exactly one encoding.
func TestRoundStatusEncodingIsCanonical(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := drawRoundStatus(t)
		raw := s.Encode()
		raw[rapid.IntRange(0, len(raw)-1).Draw(t, "place")] = rapid.Byte().Draw(t, "byte")
		if got, err := DecodeRoundStatus(raw); err == nil && !bytes.Equal(got.Encode(), raw) {
			t.Fatalf("%x and %x decode to the same status", raw, got.Encode())
		}
	})
}

func TestDecodeRoundStatusErrors(t *testing.T) {
	plain := func() []byte { return (&RoundStatus{Height: 1, POLRound: types.NoRound}).Encode() }
	change := func(at int, to byte) []byte {
		raw := plain()
		raw[at] = to
		return raw
	}
	const passedAt, bitsAt = 8 + 4 + 32, 8 + 4 + 32 + 1
	polAt := bitsAt + 3*len(Bitmap{}) + 32
	for _, test := range []struct {
		name string
		raw  []byte
		want string
	}{
		{"empty", nil, "has 0 bytes"},
		{"short", plain()[1:], "has 168 bytes"},
		{"long", append(plain(), 0), "has 170 bytes"},
		{"invalid passed", change(passedAt, 2), "must be 0 or 1"},
		{"validator 100", change(bitsAt+len(Bitmap{})-1, 1<<4), "validator 100"},
		{"round -2", change(polAt+7, 0xfe), "POL round is -2"},
		{"round 2^32", (&RoundStatus{POLRound: 1 << 32}).Encode(), "POL round is 4294967296"},
		{"round beyond 32 bits", change(polAt, 0), "must be -1 or a round"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if _, err := DecodeRoundStatus(test.raw); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("the error is %v: want %q", err, test.want)
			}
		})
	}
}
