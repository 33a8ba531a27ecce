package simnet

import (
	"testing"

	"github.com/posnet/posnet/internal/manifest"
)

// BenchmarkNoQuorum runs one seed of a sample per iteration.
func BenchmarkNoQuorum(b *testing.B) {
	objects, err := manifest.LoadObjects([]string{"../../config/samples/tests/no-quorum.yaml"})
	if err != nil {
		b.Fatal(err)
	}

	for seed := uint64(1); b.Loop(); seed++ {
		o := Options{Network: objects.Networks[0], Test: objects.Tests[0].DeepCopy(), Seed: seed}
		if err := Run(b.Context(), o); err != nil {
			b.Fatal(err)
		}
	}
}
