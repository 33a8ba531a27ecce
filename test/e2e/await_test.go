//go:build e2e

package e2e

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// testTimeout is the timeout for each expected state, on a busy host.
const testTimeout = 3 * time.Minute

// awaitObject watches an object until found returns true for it, and returns it. found is called
// for every version, and with nil if the object does not exist.
func awaitObject[T client.Object](t *testing.T, w *suite, list client.ObjectList, key client.ObjectKey, what string, found func(T) bool) T {
	t.Helper()

	return awaitObjectWithin(t, w, testTimeout, list, key, what, found)
}

func awaitObjectWithin[T client.Object](
	t *testing.T, w *suite, timeout time.Duration, list client.ObjectList, key client.ObjectKey, what string, found func(T) bool,
) T {
	t.Helper()
	var none, last T
	ctx := withTimeout(t, timeout)
	for ctx.Err() == nil {
		watching, err := w.kube.Watch(ctx, list, client.InNamespace(key.Namespace),
			client.MatchingFieldsSelector{Selector: fields.OneTermEqualSelector("metadata.name", key.Name)})
		if err != nil {
			continue // the context has ended, or the API server does not respond
		}
		now := reflect.New(reflect.TypeOf(none).Elem()).Interface().(T)
		if err := w.kube.Get(ctx, key, now); apierrors.IsNotFound(err) {
			now = none
		} else if err != nil {
			watching.Stop()
			continue
		}
		for {
			last = now
			if found(now) {
				watching.Stop()
				return now
			}
			event, open := <-watching.ResultChan()
			if !open {
				break
			}
			next, ok := event.Object.(T)
			if !ok {
				break // the watch ends with an error
			}
			now = next
			if event.Type == watch.Deleted {
				now = none
			}
		}
		watching.Stop()
	}
	text, err := json.MarshalIndent(last, "", "  ")
	t.Fatalf("timeout after %s: %s: want: %s\ngot: %s %v", timeout, key, what, text, err)
	return none
}
