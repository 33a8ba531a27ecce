package simnet

import (
	"fmt"
	"io"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/sim"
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

// BenchmarkValidators simulates 20 s of a network with a latency of 50 ms and 20 transfers per second.
func BenchmarkValidators(b *testing.B) {
	for _, count := range []int32{4, 50} {
		network, err := manifest.Load("../../config/samples/dev.yaml")
		if err == nil {
			network.Spec.Validators = network.Spec.Validators[:1]
			network, err = manifest.Merge(network, fmt.Appendf(nil, `{"validators": [{"name": "alice", "replicas": %d}]}`, count))
		}
		if err != nil {
			b.Fatal(err)
		}

		b.Run(fmt.Sprint(count), func(b *testing.B) {
			b.ReportAllocs()

			timing := &sim.Timing{Latency: 50 * time.Millisecond, IsExact: true}
			steps := []v1alpha1.TestStep{{Name: "measure", For: metav1.Duration{Duration: 20 * time.Second}}}
			for seed := uint64(1); b.Loop(); seed++ {
				test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: network.Name, Load: &v1alpha1.TestLoad{Rate: 20}, Steps: steps}}
				err := Run(b.Context(), Options{Network: network, Test: test, Seed: seed, Timing: timing})
				if err != nil || test.Status.Verdict != v1alpha1.VerdictPassed {
					b.Fatal(err, test.Status.Verdict)
				}
			}
		})
	}
}

// BenchmarkLarge simulates ten seconds of a hundred validators under load.
func BenchmarkLarge(b *testing.B) {
	objects, err := manifest.LoadObjects([]string{"testdata/large.yaml"})
	if err != nil {
		b.Fatal(err)
	}

	b.ReportAllocs()
	for seed := uint64(1); b.Loop(); seed++ {
		o := Options{Network: objects.Networks[0], Test: objects.Tests[0].DeepCopy(), Seed: seed, Trace: io.Discard}
		if err := Run(b.Context(), o); err != nil || o.Test.Status.Verdict != v1alpha1.VerdictPassed {
			b.Fatal(err, o.Test.Status.Verdict)
		}
	}
}
