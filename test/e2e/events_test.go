//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// checkWarnings checks that each Warning of the network since a time is allowed, by its reason or the beginning of its note.
func (n *network) checkWarnings(t *testing.T, since time.Time, allowed ...string) {
	t.Helper()

	var events eventsv1.EventList
	must(t, n.kube.List(t.Context(), &events, client.InNamespace(n.key.Namespace),
		client.MatchingFields{"regarding.name": n.key.Name, "regarding.kind": "PosNetwork", "type": corev1.EventTypeWarning}))

	for _, e := range events.Items {
		last := e.EventTime
		if e.Series != nil {
			last = e.Series.LastObservedTime
		}

		isAllowed := func(beginning string) bool { return e.Reason == beginning || strings.HasPrefix(e.Note, beginning) }
		if last.After(since) && !slices.ContainsFunc(allowed, isAllowed) {
			t.Errorf("%s has the Warning %s at %s: %s", n.key.Name, e.Reason, last.Format(time.TimeOnly), e.Note)
		}
	}
}

// awaitEvent waits for an Event of the network with a reason.
func (n *network) awaitEvent(t *testing.T, reason string) {
	t.Helper()
	ctx := withTimeout(t, testTimeout)
	for ctx.Err() == nil {
		watching, err := n.kube.Watch(ctx, &eventsv1.EventList{}, client.InNamespace(n.key.Namespace))
		if err != nil {
			continue // the context has ended, or the API server does not respond
		}
		for event := range watching.ResultChan() { // existing Events come first
			if e, ok := event.Object.(*eventsv1.Event); ok && e.Reason == reason && e.Regarding.Name == n.key.Name {
				watching.Stop()
				return
			}
		}
	}
	t.Errorf("no Event %s of the network %s after %s", reason, n.key.Name, testTimeout)
}
