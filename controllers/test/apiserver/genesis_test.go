package apiserver

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// The kubelet keeps an immutable ConfigMap while any pod on its node mounts one of that name.
func TestImmutableConfigMapsAreNamedByContent(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := newEnvWithoutPods(t)
	r.apply("alpha", fourValidators)
	r.awaitObjects("alpha", allObjects("alpha", "alice", "bob", "carol", "dave"))

	var list corev1.ConfigMapList
	if err := r.client.List(t.Context(), &list, client.InNamespace(r.namespace)); err != nil {
		t.Fatal(err)
	}
	for _, c := range list.Items {
		if ptr.Deref(c.Immutable, false) && !contentHash.MatchString(c.Name) {
			t.Errorf("ConfigMap %s is immutable, but the next network has the same name for other content", c.Name)
		}
	}
}

// editGenesis gives the nodes of alpha a valid genesis of another network, and returns the original.
func (r *testEnv) editGenesis() *corev1.ConfigMap {
	r.t.Helper()
	original := &corev1.ConfigMap{ObjectMeta: r.objectMeta("alpha-genesis")}
	r.exists(original)

	edited := original.DeepCopy()
	edited.Data[resources.GenesisFile] = strings.Replace(edited.Data[resources.GenesisFile], `"alpha"`, `"other"`, 1)
	if err := r.client.Patch(r.t.Context(), edited, client.MergeFrom(original)); err != nil {
		r.t.Fatal(err)
	}

	return original
}

func TestEditedGenesisStartsNoNode(t *testing.T) {
	t.Parallel()
	for name, hasAuthority := range map[string]bool{"with the authority": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newTestEnv(t)
			r.apply("alpha", singleValidator+idleBuilder+"  hibernate: true\n")
			r.awaitCondition("alpha", v1alpha1.ConditionReady, "True Hibernated")
			if !hasAuthority {
				r.delete(&corev1.Secret{ObjectMeta: r.objectMeta("alpha-authority")})
			}

			original := r.editGenesis()
			r.await("alpha", "the edit is reported", func(n *v1alpha1.PosNetwork) bool {
				return strings.Contains(formatStatus(n), "ConfigMap alpha-genesis has another genesis")
			})

			r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
			n := r.await("alpha", "the resumption is observed", isObserved)
			if *r.statefulSet("alpha", "alice").Spec.Replicas != 0 || !strings.Contains(formatStatus(n), "Stalled True") {
				t.Fatalf("alice is started, or the network is not stalled: %s", formatStatus(n))
			}

			original.ResourceVersion = ""
			if err := r.client.Update(t.Context(), original); err != nil {
				t.Fatal(err)
			}
			r.await("alpha", "alice runs", func(n *v1alpha1.PosNetwork) bool { return n.Status.ReadyValidators == 1 })
		})
	}
}
