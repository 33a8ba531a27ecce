package kubetest

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"net/http/httptest"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// mirrorTimeoutSeconds is the longest timeout that the API server allows for a webhook.
const mirrorTimeoutSeconds int32 = 30

// MirrorImages makes the API server add the prefix registry to the images of StatefulSets in a
// namespace, like policies for registry mirrors. It takes effect some time after the call, and ends
// with the test.
func MirrorImages(t testing.TB, c *Cluster, namespace, registry string) {
	t.Helper()

	// Unlike a MutatingAdmissionPolicy, a webhook works with all supported versions of Kubernetes.
	server := httptest.NewTLSServer(&admission.Webhook{Handler: imageMirror(registry)})
	t.Cleanup(server.Close)

	configuration := &admissionv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "mirror-" + namespace},
		Webhooks: []admissionv1.MutatingWebhook{{
			Name: "mirror.posnet.example",
			ClientConfig: admissionv1.WebhookClientConfig{
				URL:      &server.URL,
				CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"kubernetes.io/metadata.name": namespace}},
			Rules: []admissionv1.RuleWithOperations{{
				Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update},
				Rule:       admissionv1.Rule{APIGroups: []string{"apps"}, APIVersions: []string{"v1"}, Resources: []string{"statefulsets"}},
			}},
			AdmissionReviewVersions: []string{"v1"},
			SideEffects:             new(admissionv1.SideEffectClassNone),
			TimeoutSeconds:          new(mirrorTimeoutSeconds),
		}},
	}
	if err := c.Client.Create(context.Background(), configuration); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if err := c.Client.Delete(context.Background(), configuration); err != nil {
			t.Error(err)
		}
	})
}

// imageMirror returns a handler that adds the prefix registry to the first image of a StatefulSet.
func imageMirror(registry string) admission.HandlerFunc {
	return func(_ context.Context, request admission.Request) admission.Response {
		var set appsv1.StatefulSet
		if err := json.Unmarshal(request.Object.Raw, &set); err != nil {
			return admission.Denied(err.Error())
		}

		image := set.Spec.Template.Spec.Containers[0].Image
		if strings.HasPrefix(image, registry) {
			return admission.Allowed("")
		}

		return admission.Patched("", webhook.JSONPatchOp{
			Operation: "replace",
			Path:      "/spec/template/spec/containers/0/image",
			Value:     registry + image,
		})
	}
}
