package memcluster_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/internal/testkits/memcluster"
)

func TestDryRunIsAdmittedButNotWatched(t *testing.T) {
	server := memcluster.NewServer(scheme.Scheme, clock.RealClock{})
	server.Watch(func(e memcluster.Event) { t.Errorf("a watcher sees %v", e) })
	create := func() error {
		return server.Connect().Client().Create(t.Context(), &corev1.Secret{ObjectMeta: metadata(nil)}, client.DryRunAll)
	}

	for _, want := range []error{nil, errors.New("a policy rejects it")} {
		server.Admit = func(memcluster.Event) error { return want }
		if err := create(); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

func TestUnimplementedOptionsAreRejected(t *testing.T) {
	server := memcluster.NewServer(scheme.Scheme, clock.RealClock{})
	c, cached := server.Connect().Client(), server.Connect().CachedClient(server.NewCache(cache.Options{}))

	ctx, o, list := t.Context(), &corev1.Event{ObjectMeta: metadata(nil)}, &corev1.EventList{}
	strict := client.FieldValidation("Strict")
	otherReasons := client.MatchingFieldsSelector{Selector: fields.OneTermNotEqualSelector("reason", "Failed")}

	for name, request := range map[string]func() error{
		"get":             func() error { return c.Get(ctx, key, o, &client.GetOptions{Raw: &metav1.GetOptions{}}) },
		"list":            func() error { return c.List(ctx, list, &client.ListOptions{Raw: &metav1.ListOptions{}}) },
		"unknown field":   func() error { return c.List(ctx, list, client.MatchingFields{"type": "Warning"}) },
		"unequal field":   func() error { return c.List(ctx, list, otherReasons) },
		"page of a cache": func() error { return cached.List(ctx, list, client.Limit(1)) },
		"create":          func() error { return c.Create(ctx, o, strict) },
		"update":          func() error { return c.Update(ctx, o, strict) },
		"patch":           func() error { return c.Patch(ctx, o, client.Merge, strict) },
		"update status":   func() error { return c.Status().Update(ctx, o, strict) },
		"patch status":    func() error { return c.Status().Patch(ctx, o, client.Merge, client.WithSubResourceBody(o)) },
		"subresource":     func() error { return c.SubResource("scale").Update(ctx, o) },
		"foreground":      func() error { return c.Delete(ctx, o, client.PropagationPolicy(metav1.DeletePropagationForeground)) },
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if got := recover(); !strings.Contains(fmt.Sprint(got), "does not implement") {
					t.Errorf("the request is not rejected: %v", got)
				}
			}()
			_ = request()
		})
	}
}
