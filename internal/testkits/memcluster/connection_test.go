package memcluster_test

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/internal/testkits/memcluster"
)

var key = client.ObjectKey{Namespace: "games", Name: "one"}

func metadata(objectLabels map[string]string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name, Labels: objectLabels}
}

func TestOutcomes(t *testing.T) {
	type result struct{ fails, hasEffect, canContinue bool }

	for outcome, want := range map[memcluster.Outcome]result{
		memcluster.Served:   {hasEffect: true, canContinue: true},
		memcluster.Refused:  {fails: true, canContinue: true},
		memcluster.Conflict: {fails: true, canContinue: true},
		memcluster.Lost:     {fails: true, hasEffect: true, canContinue: true},
		memcluster.Crash:    {fails: true, hasEffect: true},
	} {
		server := memcluster.NewServer(scheme.Scheme, clock.RealClock{})
		server.Put(&corev1.ConfigMap{ObjectMeta: metadata(nil)})
		connection := server.Connect()
		connection.Decide = func(r memcluster.Request) memcluster.Outcome {
			if r.IsWrite() {
				return outcome
			}
			return memcluster.Served
		}

		sent := memcluster.Find[*corev1.ConfigMap](server, key).DeepCopy()
		sent.Data = map[string]string{"new": ""}
		version := sent.ResourceVersion

		got := result{fails: connection.Client().Update(t.Context(), sent) != nil}
		got.hasEffect = len(memcluster.Find[*corev1.ConfigMap](server, key).Data) > 0
		got.canContinue = connection.Client().Get(t.Context(), key, &corev1.ConfigMap{}) == nil

		if learnsVersion := sent.ResourceVersion != version; got != want || learnsVersion == want.fails {
			t.Errorf("%s: got %+v, want %+v; the client learns the new version: %t", outcome, got, want, learnsVersion)
		}
	}
}

func TestEachKindOfACacheLags(t *testing.T) {
	own := map[string]string{"owner": "operator"}
	server := memcluster.NewServer(scheme.Scheme, clock.RealClock{})
	c := server.NewCache(cache.Options{ByObject: map[client.Object]cache.ByObject{&corev1.Secret{}: {Label: labels.SelectorFromSet(own)}}})
	reader := server.Connect().CachedClient(c)

	wantAfterSync := func(secretsUpTo int, want ...string) {
		t.Helper()

		upTo := map[string]int{"Secret": secretsUpTo, "ConfigMap": server.Version()}
		if err := c.Sync(func(kind string) int { return upTo[kind] }, func(memcluster.Event) {}); err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, o := range []client.Object{&corev1.ConfigMap{}, &corev1.Secret{}} {
			if reader.Get(t.Context(), key, o) == nil {
				got = append(got, memcluster.KindOf(o))
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("the cache has %v, want %v", got, want)
		}
	}

	server.Put(&corev1.Secret{ObjectMeta: metadata(own)})
	server.Put(&corev1.ConfigMap{ObjectMeta: metadata(nil)})
	labeled := server.Version()
	server.Put(&corev1.Secret{ObjectMeta: metadata(nil)})

	wantAfterSync(0, "ConfigMap")
	wantAfterSync(labeled, "ConfigMap", "Secret")
	wantAfterSync(server.Version(), "ConfigMap")
}
