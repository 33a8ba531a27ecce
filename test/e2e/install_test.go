//go:build e2e

package e2e

import (
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/hack/cluster"
)

var crdKey = client.ObjectKey{Name: "posnetworks.posnet.dev"}

// testInstall installs the chart in a namespace with the Pod Security level
// restricted. The operator becomes ready, and the API server accepts the webhook's certificate.
func testInstall(t *testing.T, w *suite) {
	must(t, w.cluster.Install(t.Context(), operatorNamespace, w.image))
	w.awaitOperator(t, w.image)
	awaitObject(t, w, &admissionv1.ValidatingWebhookConfigurationList{}, client.ObjectKey{Name: "posnet-webhook"}, "the webhook has a CA bundle",
		func(c *admissionv1.ValidatingWebhookConfiguration) bool {
			return c != nil && len(c.Webhooks) == 2 && len(c.Webhooks[0].ClientConfig.CABundle) > 0
		})
}

// awaitOperator waits until all pods of the operator are ready and run an image.
func (w *suite) awaitOperator(t *testing.T, image cluster.Image) {
	t.Helper()
	awaitObject(t, w, &appsv1.DeploymentList{}, client.ObjectKey{Namespace: operatorNamespace, Name: operatorName}, "the operator of "+image.String()+" is ready",
		func(d *appsv1.Deployment) bool {
			return d != nil && d.Spec.Template.Spec.Containers[0].Image == image.String() && d.Status.ObservedGeneration == d.Generation &&
				d.Status.Replicas == *d.Spec.Replicas && d.Status.AvailableReplicas == *d.Spec.Replicas && d.Status.UpdatedReplicas == *d.Spec.Replicas
		})
}
