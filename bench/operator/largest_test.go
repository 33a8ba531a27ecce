package operator

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	largestNodes = 100
	// largestBytes is the operator's limit for status.accepted.memoryBytes.
	largestBytes = 16 << 20
	// collections is the number of readings of the live heap, each after a garbage collection of its own.
	collections = 3
)

// largestSpecs are the networks of 100 validators that are closest to the limit, each in another way.
var largestSpecs = map[string]func(*v1alpha1.PosNetworkSpec){
	"affinity": func(s *v1alpha1.PosNetworkSpec) { s.Template.Affinity = emptyTerms(3200, "all") },
	"annotation": func(s *v1alpha1.PosNetworkSpec) {
		s.Template.Annotations = map[string]string{"note": strings.Repeat("x", 150<<10)}
	},
	"own-affinities": func(s *v1alpha1.PosNetworkSpec) {
		for i, v := range s.Validators {
			s.Validators[i].Template = &v1alpha1.NodeTemplate{Affinity: emptyTerms(380, v.Name)}
		}
	},
}

// emptyTerms returns the affinity that takes the most memory for its size in JSON. Its last term makes it unique.
func emptyTerms(count int, name string) *corev1.Affinity {
	last := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: name, Operator: corev1.NodeSelectorOpDoesNotExist}}}

	return &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: append(make([]corev1.NodeSelectorTerm, count), last)},
	}}
}

// BenchmarkOperatorLargest measures the largest networks that the operator accepts. Each also has the most inherited
// metadata. Their pods exist, but no node runs.
//
//	live-MiB       what the network adds to the live heap
//	restart-MiB    the peak of the resident memory of an operator that starts with the network
func BenchmarkOperatorLargest(b *testing.B) {
	for name, enlarge := range largestSpecs {
		b.Run(name, func(b *testing.B) {
			o := newBench(b, 1)
			b.Setenv("GOGC", "10") // otherwise an idle operator collects only every two minutes
			stop := o.startOperator(*program)
			o.createNetworks()
			o.awaitReady()
			before := o.readLiveHeap()

			o.createLargest(enlarge)
			b.ReportMetric((o.readLiveHeap()-before)/(1<<20), "live-MiB")

			stop()
			b.Setenv("GOGC", "100")
			o.startOperator(*program)
			time.Sleep(settleTime)
			b.ReportMetric(o.readUsage().peakMemory/(1<<20), "restart-MiB")
		})
	}
}

// createLargest returns when the network has its pods and a status.
func (b *bench) createLargest(enlarge func(*v1alpha1.PosNetworkSpec)) {
	n := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "largest"}}
	n.Spec.InheritedMetadata.Annotations = map[string]string{"inherited": strings.Repeat("x", 16<<10-len("inherited"))}
	for i := range largestNodes {
		n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: fmt.Sprint("v", i), Stake: stake})
	}
	enlarge(&n.Spec)
	b.check(b.client.Create(b.Context(), n))

	var sets appsv1.StatefulSetList
	for deadline := time.Now().Add(readyTimeout); n.Status.Accepted == nil || len(sets.Items) < largestNodes; time.Sleep(5 * time.Second) {
		b.check(b.client.Get(b.Context(), client.ObjectKeyFromObject(n), n))
		b.check(b.client.List(b.Context(), &sets, client.InNamespace(namespace), client.MatchingLabels{networkLabel: n.Name}))
		if meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionStalled) || time.Now().After(deadline) {
			b.Fatalf("the network has %d StatefulSets and the conditions %v", len(sets.Items), n.Status.Conditions)
		}
	}
	if size := n.Status.Accepted.MemoryBytes; size < largestBytes*95/100 {
		b.Errorf("the network has only %d of %d bytes", size, largestBytes)
	}

	for i := range sets.Items {
		_, err := b.startPod(b.Context(), &sets.Items[i], hostName(i), podAddress(1, i))
		b.check(err)
	}
	time.Sleep(settleTime)
}

// readLiveHeap returns the median of what some garbage collections have left, in bytes.
func (b *bench) readLiveHeap() float64 {
	var readings []float64
	for last := b.readUsage().collections; len(readings) < collections; time.Sleep(time.Second) {
		if u := b.readUsage(); u.collections > last { // each reading makes some garbage
			readings = append(readings, u.liveHeap)
			last = u.collections
		}
	}

	slices.Sort(readings)
	return readings[collections/2]
}
