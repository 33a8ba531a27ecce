package apply

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// OwnerError reports an object that has the name of one of the network's objects but does not
// belong to the network. The object was not changed.
type OwnerError struct {
	Kind, Name string
	Owner      string // a description
	// IsTerminating is true for an object that is being deleted, such as a replaced claim, or that the garbage
	// collector deletes with an earlier network of the same name.
	IsTerminating bool
}

func (e *OwnerError) Error() string {
	if e.IsTerminating {
		return fmt.Sprintf("waiting for the deletion of %s %s", e.Kind, e.Name)
	}
	return fmt.Sprintf("%s %s exists and %s: delete or rename it, or choose another name or namespace for the network", e.Kind, e.Name, e.Owner)
}

// checkOwner returns an OwnerError unless an object belongs to n. An object without an owner
// belongs to the network in its labels: it was retained when an earlier network of this name was
// deleted.
func checkOwner(n *v1alpha1.PosNetwork, kind string, live client.Object) error {
	owner := metav1.GetControllerOf(live)
	labels := live.GetLabels()
	hasLabels := labels[v1alpha1.LabelManagedBy] == resources.ManagedBy && labels[v1alpha1.LabelNetwork] == n.Name
	err := &OwnerError{Kind: kind, Name: live.GetName()}
	switch {
	case owner != nil && owner.UID == n.UID:
		return nil
	case owner != nil && owner.Kind == v1alpha1.Kind && owner.Name == n.Name && hasLabels:
		err.IsTerminating = true
	case owner != nil:
		err.Owner = fmt.Sprintf("is owned by %s %s", owner.Kind, owner.Name)
	case labels[v1alpha1.LabelNetwork] != "" && labels[v1alpha1.LabelNetwork] != n.Name:
		err.Owner = "belongs to network " + labels[v1alpha1.LabelNetwork]
	case !hasLabels:
		err.Owner = "does not belong to this network"
	case live.GetDeletionTimestamp().IsZero():
		return nil
	default:
		err.IsTerminating = true
	}
	return err
}

// checkAdoption returns a conflict unless n still exists. A cache can show that an object was orphaned before it shows
// the deletion of its network. The garbage collector would delete an object that got this owner again.
func checkAdoption(ctx context.Context, apiReader client.Reader, n *v1alpha1.PosNetwork) error {
	live := &metav1.PartialObjectMetadata{}
	live.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	if err := apiReader.Get(ctx, client.ObjectKeyFromObject(n), live); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read network %s: %w", n.Name, err)
	}

	if live.UID != n.UID || !live.DeletionTimestamp.IsZero() {
		networks := v1alpha1.GroupVersion.WithResource("posnetworks").GroupResource()
		return apierrors.NewConflict(networks, n.Name, errors.New("the network was deleted"))
	}

	return nil
}
