package lottery

import (
	"testing"

	"github.com/posnet/posnet/node/types"
)

func hundredParticipants() []Participant {
	weights := make([]uint64, 100)
	for i := range weights {
		weights[i] = uint64(1000 + i*i)
	}
	return newParticipants(weights...)
}

func BenchmarkProve(b *testing.B) {
	priv := types.NewPrivateKey([32]byte{1})
	for b.Loop() {
		Prove(priv, Seed{}, 1)
	}
}

func BenchmarkVerify(b *testing.B) {
	priv := types.NewPrivateKey([32]byte{1})
	pub := priv.Public()
	proof := Prove(priv, Seed{}, 1)
	for b.Loop() {
		if _, err := Verify(pub, Seed{}, 1, proof); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkDrawRoundZero(b *testing.B) {
	list := hundredParticipants()
	for b.Loop() {
		newDraw(b, Seed{}, 1, list).Winner(0)
	}
}

func BenchmarkDrawWholeOrder(b *testing.B) {
	list := hundredParticipants()
	for b.Loop() {
		newDraw(b, Seed{}, 1, list).Order()
	}
}

// A validator can send a message of any round, whose proposer each node then draws.
func BenchmarkDrawLastRound(b *testing.B) {
	list := mostParticipants()
	for b.Loop() {
		newDraw(b, Seed{}, 1, list).Winner(MaxParticipants - 1)
	}
}
