package kubetest

import (
	"cmp"
	"context"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// KindsInUse returns all kinds of which a namespace has an object with these labels.
func (c *Cluster) KindsInUse(t testing.TB, namespace string, labels map[string]string) []schema.GroupVersionKind {
	t.Helper()

	groups, err := discovery.NewDiscoveryClientForConfigOrDie(c.Config).ServerPreferredNamespacedResources()
	if err != nil {
		t.Fatal(err)
	}

	var kinds []schema.GroupVersionKind
	for _, group := range discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list"}}, groups) {
		for _, resource := range group.APIResources {
			kind := schema.FromAPIVersionAndKind(group.GroupVersion, resource.Kind)
			if len(c.Objects(t, []schema.GroupVersionKind{kind}, client.InNamespace(namespace), client.MatchingLabels(labels))) > 0 {
				kinds = append(kinds, kind)
			}
		}
	}

	slices.SortFunc(kinds, func(a, b schema.GroupVersionKind) int { return cmp.Compare(a.Kind, b.Kind) })
	return kinds
}

// Objects lists the objects of some kinds, in the order of the kinds and then of their names.
func (c *Cluster) Objects(t testing.TB, kinds []schema.GroupVersionKind, options ...client.ListOption) []*unstructured.Unstructured {
	t.Helper()

	var objects []*unstructured.Unstructured
	for _, kind := range kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := c.Client.List(context.Background(), list, options...); err != nil {
			t.Fatal(err)
		}

		for i := range list.Items {
			objects = append(objects, &list.Items[i])
		}
	}

	return objects
}
