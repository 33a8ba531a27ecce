package simnet

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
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

// BenchmarkIdle simulates ten minutes without a block, which consist of the polls and the nodes' timers.
func BenchmarkIdle(b *testing.B) {
	network, err := manifest.Load("../../config/samples/dev.yaml")
	if err != nil {
		b.Fatal(err)
	}

	steps := []v1alpha1.TestStep{{Name: "idle", For: metav1.Duration{Duration: 10 * time.Minute}}}
	for seed := uint64(1); b.Loop(); seed++ {
		test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: network.Name, Steps: steps}}
		if err := Run(b.Context(), Options{Network: network, Test: test, Seed: seed}); err != nil {
			b.Fatal(err)
		}
	}
}
