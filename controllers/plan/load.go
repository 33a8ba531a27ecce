package plan

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/manifest/inherit"
)

// LoadObjects returns the load generator of a test, adapted to the options of the operator.
func LoadObjects(settings *state.Settings, n *v1alpha1.PosNetwork, t *v1alpha1.PosTest) []resources.Object {
	objects := slices.DeleteFunc(resources.Load(n, t, settings.Image), settings.IsDisabled)
	for _, o := range objects {
		job, ok := o.(*batchv1.Job)
		if !ok {
			continue
		}

		resources.AddPullSecrets(&job.Spec.Template.Spec, settings.ImagePullSecrets)
		if settings.AssignedUser {
			resources.UseAssignedUser(&job.Spec.Template.Spec)
		}
	}
	restrictClients(settings, n, objects)
	inheritLoadMetadata(n, objects)

	return objects
}

// inheritLoadMetadata adds spec.inheritedMetadata to a new load generator. An edit of the network ends its test.
func inheritLoadMetadata(n *v1alpha1.PosNetwork, objects []resources.Object) {
	for _, o := range objects {
		inherit.Add(o, n.Spec.InheritedMetadata, o)
		if job, isJob := o.(*batchv1.Job); isJob {
			inherit.Add(&job.Spec.Template, n.Spec.InheritedMetadata, &job.Spec.Template)
		}
	}
}
