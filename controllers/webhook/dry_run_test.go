package webhook_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

// workloadOf returns the StatefulSet of a network's only validator, and its pod, which is checked more strictly.
func workloadOf(t *testing.T, n *v1alpha1.PosNetwork) []client.Object {
	t.Helper()
	keys := map[string]topology.Keys{"c": {Sign: types.GenerateKey().Public(), VRF: types.GenerateKey().Public()}}
	topo, err := topology.New(topology.Input{
		Name: n.Name, Spec: &n.Spec, Keys: keys, HostConfigs: resources.HostConfigs(n, keys),
		Authority: types.GenerateKey().Public(), Time: 1_700_000_000e9, Nonce: types.SumHash(nil),
	})
	if err != nil {
		t.Fatal(err)
	}

	objects, err := resources.New(resources.Input{Network: n, Topology: topo, Genesis: topo.Genesis, Image: "posnet:v1"})
	if err != nil {
		t.Fatal(err)
	}

	set := objects.Validators[0].StatefulSet
	set.OwnerReferences = nil
	pod := &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
	pod.Name = set.Name

	return []client.Object{set.DeepCopy(), pod.DeepCopy()}
}

// dryRun returns why the API server finds one of the objects invalid; nil: it does not.
func (r *testServer) dryRun(objects ...client.Object) error {
	r.t.Helper()
	for _, o := range objects {
		o.SetNamespace(r.namespace)

		switch err := r.client.Create(r.t.Context(), o, client.DryRunAll); {
		case apierrors.IsInvalid(err):
			return err
		case err != nil && !apierrors.IsForbidden(err): // a class of pods does not exist
			r.t.Fatal(err)
		}
	}

	return nil
}

// compareWithAPIServer checks that a randomly changed network is admitted exactly if the objects for it are valid.
func (r *testServer) compareWithAPIServer(count int, change func(filler, *v1alpha1.PosNetwork) []client.Object) {
	r.t.Helper()
	f := filler{rand.New(rand.NewPCG(suitetest.Seed(r.t), 0))}
	base := r.newNetwork("alpha", "  validators: [{name: c, stake: 1}]\n")

	for range count {
		n := base.DeepCopy()
		want := r.dryRun(change(f, n)...)
		if got := r.dryRun(n.DeepCopy()); (got == nil) != (want == nil) {
			text, _ := yaml.Marshal(n.Spec)
			r.t.Fatalf("the network gives %v\nits objects give %v\n%s", got, want, text)
		}
	}
}

func TestTemplatesMatchAPIServer(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()

	count := suitetest.ByTier(t, 20, 100)
	for field := range reflect.TypeFor[v1alpha1.NodeTemplate]().Fields() {
		if slices.Contains(skippedFields, field.Name) {
			continue
		}

		r.compareWithAPIServer(count, func(f filler, n *v1alpha1.PosNetwork) []client.Object {
			own := &n.Spec.Validators[0]
			own.Template = &v1alpha1.NodeTemplate{}
			layers := [][]any{{&n.Spec.Template}, {own.Template}, {&n.Spec.Template, own.Template}}
			for _, template := range layers[f.IntN(len(layers))] {
				f.fillField(template, field.Name)
			}
			return workloadOf(t, n)
		})
	}

	r.compareWithAPIServer(20, func(f filler, n *v1alpha1.PosNetwork) []client.Object {
		f.fillField([]any{&n.Spec, &n.Spec.Validators[0]}[f.IntN(2)], "Image")
		return workloadOf(t, n)
	})
}

func TestPeersMatchAPIServer(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()

	r.compareWithAPIServer(suitetest.ByTier(t, 50, 200), func(f filler, n *v1alpha1.PosNetwork) []client.Object {
		f.fillField(&n.Spec.API, "NetworkPolicyPeers")

		policy := &networkingv1.NetworkPolicy{}
		policy.Name = n.Name
		policy.Spec.Ingress = []networkingv1.NetworkPolicyIngressRule{{From: n.Spec.API.NetworkPolicyPeers}}
		return []client.Object{policy.DeepCopy()}
	})
}
