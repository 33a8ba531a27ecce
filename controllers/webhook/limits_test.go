package webhook_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/inherit"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const appArmorPrefix = "container.apparmor.security.beta.kubernetes.io/"

// securityAnnotations are all annotations with which a pod has ever set its security, for a container.
func securityAnnotations(container string) (all []map[string]string) {
	keys := []string{
		appArmorPrefix + container, "container.seccomp.security.alpha.kubernetes.io/" + container,
		"seccomp.security.alpha.kubernetes.io/pod", "security.alpha.kubernetes.io/unsafe-sysctls",
	}
	for _, key := range keys {
		for _, value := range []string{"unconfined", "runtime/default", "localhost/strict", ""} {
			all = append(all, map[string]string{key: value})
		}
	}

	return all
}

// loadPodOf returns the pod of a test's load, as the operator builds it.
func loadPodOf(n *v1alpha1.PosNetwork) *corev1.Pod {
	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Load: &v1alpha1.TestLoad{Rate: 1}}}
	test.Name = "test"

	template := resources.Load(n, test, "posnet:v1")[1].(*batchv1.Job).Spec.Template
	inherit.Add(&template, n.Spec.InheritedMetadata, &template)
	template.Name = "load"

	return &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
}

// A network is admitted exactly if the API server's own Pod Security admission accepts its pods.
func TestTemplatesMatchPodSecurity(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()

	enforce := client.RawPatch(apitypes.MergePatchType, []byte(`{"metadata":{"labels":{"pod-security.kubernetes.io/enforce":"restricted"}}}`))
	if err := r.client.Patch(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: r.namespace}}, enforce); err != nil {
		t.Fatal(err)
	}
	submit := func(pod client.Object) error {
		pod.SetNamespace(r.namespace)
		return r.client.Create(t.Context(), pod, client.DryRunAll)
	}
	isViolation := func(err error) bool { return strings.Contains(fmt.Sprint(err), "violates PodSecurity") }

	base := r.newNetwork("alpha", "  validators: [{name: c, stake: 1}]\n")
	await.NoError(t, "the level is enforced", func() error {
		pod := loadPodOf(base)
		if pod.Spec.HostPID = true; !isViolation(submit(pod)) {
			return errors.New("a pod with hostPID is admitted")
		}
		return nil
	})

	violations := 0
	compare := func(n *v1alpha1.PosNetwork) {
		node, load := submit(workloadOf(t, n)[1]), submit(loadPodOf(n))
		violates := isViolation(node) || isViolation(load)
		isUnjudged := !violates && (apierrors.IsInvalid(node) || apierrors.IsInvalid(load)) // validation precedes that admission

		err := r.dryRun(n.DeepCopy())
		if isRefused := strings.Contains(fmt.Sprint(err), "restricted"); isRefused != violates && !isUnjudged {
			t.Errorf("the pods give %v and %v; the network gives %v\n%+v", node, load, err, n.Spec)
		}
		if violates {
			violations++
		}
	}

	f := filler{rand.New(rand.NewPCG(suitetest.Seed(t), 0))}
	for _, container := range []string{"node", "load"} {
		for _, annotations := range securityAnnotations(container) {
			network, own, inherited := base.DeepCopy(), base.DeepCopy(), base.DeepCopy()
			network.Spec.Template.Annotations = annotations
			own.Spec.Validators[0].Template = &v1alpha1.NodeTemplate{Annotations: annotations}
			inherited.Spec.InheritedMetadata.Annotations = annotations

			random := base.DeepCopy()
			f.fillField(&random.Spec, "Template")
			for _, n := range []*v1alpha1.PosNetwork{network, own, inherited, random} {
				compare(n)
			}
		}
	}

	if violations == 0 {
		t.Error("no template violates the level")
	}
}

func TestLargeObjectsAreRefused(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()

	n := r.newNetwork("large", "  validators: [{name: v, stake: 1, replicas: 100}]\n")
	n.Spec.Template.Annotations = map[string]string{"note": strings.Repeat("x", 250<<10)}

	test := &v1alpha1.PosTest{ObjectMeta: n.ObjectMeta, Spec: v1alpha1.PosTestSpec{Network: "large"}}
	edit := fmt.Appendf(nil, `{"template":{"annotations":{"note":%q}}}`, strings.Repeat("x", 600<<10))
	test.Spec.Steps = []v1alpha1.TestStep{{Name: "one", Apply: &runtime.RawExtension{Raw: edit}}}

	for _, o := range []client.Object{n, test, n, test} { // each large request frees its place
		if err := r.client.Create(t.Context(), o); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "the limit is") {
			t.Errorf("%T: %v", o, err)
		}
	}
}

func TestStoredExcessCanBeEditedButNotGrow(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()
	r.checkOnlyUpdates()

	n := r.newNetwork("old", "  validators: [{name: v, stake: 1, replicas: 90}]\n")
	n.Spec.Template.Annotations = map[string]string{"note": strings.Repeat("x", 250<<10), appArmorPrefix + "node": "unconfined"}
	await.NoError(t, "the network is stored", func() error { return r.client.Create(t.Context(), n) })

	var warnings strings.Builder
	config := rest.CopyConfig(testkube.Shared().Config)
	config.WarningHandler = rest.NewWarningWriter(&warnings, rest.WarningWriterOptions{})
	c, err := client.New(config, client.Options{Scheme: r.client.Scheme()})
	if err != nil {
		t.Fatal(err)
	}

	for _, tt := range []struct{ spec, want string }{
		{`{"validators":[{"name":"v","stake":100,"replicas":90}]}`, ""},
		{`{"validators":[{"name":"v","stake":100,"replicas":91}]}`, "the limit is"},
		{`{"validators":[{"name":"v","stake":100,"replicas":80}]}`, ""},
		{`{"inheritedMetadata":{"annotations":{"` + appArmorPrefix + `load":"unconfined"}}}`, "spec.inheritedMetadata"},
	} {
		err := c.Patch(t.Context(), n, client.RawPatch(apitypes.MergePatchType, []byte(`{"spec":`+tt.spec+`}`)))
		if (err == nil) != (tt.want == "") || !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s: got %v, want %q", tt.spec, err, tt.want)
		}
	}

	if got := warnings.String(); !strings.Contains(got, "restricted") || !strings.Contains(got, "the limit is") {
		t.Errorf("got the warnings %q", got)
	}
	if err := r.client.Delete(t.Context(), n); err != nil {
		t.Error(err)
	}
}
