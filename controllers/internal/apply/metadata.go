package apply

import (
	"context"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/inherit"
)

// inheritedMetadata returns what an object of n inherits. live can be nil. While the spec is invalid, budgets and keys
// are still written, and keep what they have.
func inheritedMetadata(n *v1alpha1.PosNetwork, live client.Object) v1alpha1.InheritedMetadata {
	switch m := n.Spec.InheritedMetadata; {
	case len(inherit.Check(field.NewPath("spec", "inheritedMetadata"), m)) == 0:
		return m
	case live != nil:
		return inherit.Of(live)
	}

	return v1alpha1.InheritedMetadata{}
}

// withInherited returns a copy of a desired object, with what it inherits.
func withInherited(n *v1alpha1.PosNetwork, desired, live client.Object) client.Object {
	o := desired.DeepCopyObject().(client.Object)
	inherit.Add(o, inheritedMetadata(n, live), desired)

	return o
}

// removeDisinherited removes the inherited entries that a desired object no longer has. Server-side apply would leave
// those that another manager owns, such as CreateOnce or a restore.
func (a *Applier) removeDisinherited(ctx context.Context, desired, live client.Object) error {
	if live == nil {
		return nil
	}

	updated := live.DeepCopyObject().(client.Object)
	inherit.Remove(updated)
	updated.SetLabels(restoreDesired(updated.GetLabels(), live.GetLabels(), desired.GetLabels()))
	updated.SetAnnotations(restoreDesired(updated.GetAnnotations(), live.GetAnnotations(), desired.GetAnnotations()))
	if hasSameMetadata(updated, live) {
		return nil
	}

	return a.Patch(ctx, updated, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}))
}

// restoreDesired adds those live entries to a map whose keys are still desired.
func restoreDesired(entries, live, desired map[string]string) map[string]string {
	for key, value := range live {
		if _, isDesired := desired[key]; isDesired {
			entries[key] = value
		}
	}

	return entries
}
