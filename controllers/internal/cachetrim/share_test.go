package cachetrim

import (
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unsafe"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
)

// newLargeSet returns a StatefulSet that shares no memory with another. Each large value contains word.
func newLargeSet(word string) *appsv1.StatefulSet {
	text := strings.Repeat(word, minSharedBytes)
	values := slices.Repeat([]string{word}, minSharedBytes)

	set := &appsv1.StatefulSet{}
	set.Annotations = map[string]string{v1alpha1.AnnotationOverrides: text + "own"}
	set.Spec.Template.Annotations = map[string]string{"note": text}
	set.Spec.Template.Spec = corev1.PodSpec{
		NodeSelector:              map[string]string{"pool": text},
		Tolerations:               []corev1.Toleration{{Key: text}},
		TopologySpreadConstraints: []corev1.TopologySpreadConstraint{{MatchLabelKeys: values}},
		Affinity: &corev1.Affinity{PodAffinity: &corev1.PodAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{Namespaces: values}},
		}},
	}
	return set
}

func transformed[T any](t *testing.T, object *T) *T {
	t.Helper()

	if _, err := Transform(object); err != nil {
		t.Fatal(err)
	}
	return object
}

// addresses returns where the large values of a StatefulSet are.
func addresses(set *appsv1.StatefulSet) []string {
	pod := set.Spec.Template.Spec

	return strings.Fields(fmt.Sprintf("%p %p %p %p %p %p", pod.Affinity, pod.NodeSelector, pod.Tolerations, pod.TopologySpreadConstraints,
		unsafe.StringData(set.Spec.Template.Annotations["note"]), unsafe.StringData(set.Annotations[v1alpha1.AnnotationOverrides])))
}

func TestEqualValuesAreShared(t *testing.T) {
	first := transformed(t, newLargeSet("a"))
	runtime.GC() // the objects of a rollout arrive minutes apart
	runtime.GC()

	if second := transformed(t, newLargeSet("a")); !slices.Equal(addresses(first), addresses(second)) {
		t.Errorf("equal values are at %v and at %v", addresses(first), addresses(second))
	}

	template := newLargeSet("a").Spec.Template
	pod := transformed(t, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: template.Annotations}, Spec: template.Spec})
	got := fmt.Sprintf("%p %p %p", pod.Spec.NodeSelector, pod.Spec.Tolerations, unsafe.StringData(pod.Annotations["note"]))
	if a := addresses(first); got != a[1]+" "+a[2]+" "+a[4] {
		t.Errorf("the values of a pod are at %s, and those of its StatefulSet at %v", got, a)
	}
}

func TestSharingChangesNoValue(t *testing.T) {
	mixed := func() *appsv1.StatefulSet {
		set := newLargeSet("b")
		set.Spec.Template.Spec.Tolerations = newLargeSet("c").Spec.Template.Spec.Tolerations
		return set
	}

	first, second, third := transformed(t, newLargeSet("b")), transformed(t, newLargeSet("c")), transformed(t, mixed())
	if !reflect.DeepEqual([]*appsv1.StatefulSet{first, second, third}, []*appsv1.StatefulSet{newLargeSet("b"), newLargeSet("c"), mixed()}) {
		t.Error("an object has got the value of another")
	}
	if first.Spec.Template.Spec.Affinity != third.Spec.Template.Spec.Affinity {
		t.Error("a validator with tolerations of its own does not share the affinity")
	}
}

func TestValuesEndWithTheirLastObject(t *testing.T) {
	for i := range 10 {
		transformed(t, newLargeSet(fmt.Sprint(i)))
	}

	await.NoError(t, "the index is empty", func() error {
		runtime.GC()

		index.mu.Lock()
		defer index.mu.Unlock()
		if len(index.values) > 0 {
			return errors.New("values remain")
		}
		return nil
	})
}
