package lifecycle

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

func isCreatedFor(secret *corev1.Secret, n *v1alpha1.PosNetwork) bool {
	if uid, ok := secret.Annotations[v1alpha1.AnnotationCreatedFor]; ok {
		return uid == string(n.UID)
	}
	return metav1.IsControlledBy(secret, n)
}

// data returns the objects to which spec.storage.whenDeleted applies: volume claims, keys and genesis.
func (c Cluster) data() []resources.Object {
	return slices.DeleteFunc(c.Except(nil), func(o resources.Object) bool {
		switch o.(type) {
		case *corev1.Secret, *corev1.PersistentVolumeClaim:
			return false
		case *corev1.ConfigMap:
			return o.GetName() != resources.GenesisName(c.Network.Name)
		}
		return true
	})
}

// Unprotected returns what the garbage collector could delete with the network, although the policy is Retain: the data
// that the network owns, and the validators whose StatefulSets may own their claims.
func (c Cluster) Unprotected() (data []resources.Object, validators []string) {
	if c.Network.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes {
		return nil, nil
	}

	data = slices.DeleteFunc(c.data(), func(o resources.Object) bool { return !metav1.IsControlledBy(o, c.Network) })
	return data, c.withClaimTemplates()
}

// Retained returns the names of the data that outlives a deleted network, and of what its chain lacks to continue.
func (c Cluster) Retained() (retained, missing []string) {
	name := c.Network.Name
	required := sets.New(resources.AuthorityName(name))
	for _, o := range c.data() {
		if metav1.GetControllerOf(o) == nil && o.GetDeletionTimestamp() == nil {
			retained = append(retained, o.GetName())
		}
		if validator := o.GetLabels()[v1alpha1.LabelValidator]; validator != "" {
			required.Insert(resources.KeysName(name, validator), resources.ClaimName(name, validator))
		}
	}

	return retained, sets.List(required.Delete(retained...))
}
