package main

import (
	"context"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
)

const operatorUser = "system:serviceaccount:" + namespace + ":posnet-operator"

// operatorConfig returns the configuration of a client that has the rights of the operator's ServiceAccount.
func operatorConfig() *rest.Config {
	config := rest.CopyConfig(testkube.Shared().Config)
	config.Impersonate = rest.ImpersonationConfig{UserName: operatorUser}
	return config
}

// newOperatorClient returns a client with the token of the operator's ServiceAccount. RBAC lets
// it write everything, so that only the policy can refuse.
func newOperatorClient(t *testing.T) client.Client {
	t.Helper()
	c := testkube.Shared()
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "thief"},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: operatorUser}},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "cluster-admin"},
	}
	if err := c.Client.Create(t.Context(), binding); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Client.Delete(context.Background(), binding) })
	as, err := client.New(operatorConfig(), client.Options{Scheme: c.Client.Scheme()})
	if err != nil {
		t.Fatal(err)
	}
	return as
}

// goldenStatefulSet returns one that the operator creates for the quickstart network.
func goldenStatefulSet(t *testing.T) *appsv1.StatefulSet {
	t.Helper()
	for _, text := range goldenObjects(t) {
		if strings.Contains(text, "kind: StatefulSet") {
			set := &appsv1.StatefulSet{}
			if err := yaml.UnmarshalStrict([]byte(text), set); err != nil {
				t.Fatal(err)
			}
			return set
		}
	}
	t.Fatal("the golden file has no StatefulSet")
	return nil
}

func TestAdmissionPolicy(t *testing.T) {
	enterRepository(t)
	c := testkube.Shared()
	for _, o := range manifests(t) {
		if strings.HasPrefix(o.GetKind(), "ValidatingAdmissionPolicy") {
			if err := c.Client.Create(t.Context(), o); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { c.Client.Delete(context.Background(), o) })
		}
	}
	as, ns := newOperatorClient(t), c.Namespace(t)
	foreign := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "foreign"}}
	if err := c.Client.Create(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}
	await.NoError(t, "the policy is in force", func() error {
		probe := foreign.DeepCopy()
		probe.Name, probe.ResourceVersion = "probe", ""
		return expectError(as.Create(t.Context(), probe, client.DryRunAll), "posnet.dev/network")
	})
	t.Run("tests and networks", func(t *testing.T) { checkDeletionOfTests(t, as, ns) })
	if err := expectError(as.Delete(t.Context(), foreign), "posnet.dev/network"); err != nil {
		t.Errorf("deleting a foreign object: %v", err)
	}
	foreign.Labels = map[string]string{"posnet.dev/network": "alpha"}
	if err := expectError(as.Update(t.Context(), foreign), "posnet.dev/network"); err != nil {
		t.Errorf("labeling a foreign object: %v", err)
	}
	snapshot := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "posnet-snapshot-one"}}
	if err := as.Create(t.Context(), snapshot, client.DryRunAll); err != nil {
		t.Errorf("creating a snapshot: %v", err)
	}
	for _, text := range goldenObjects(t) { // the operator can create all of its objects
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
			t.Fatal(err)
		}
		o.SetNamespace(ns)
		o.SetOwnerReferences(nil)
		if err := as.Create(t.Context(), o, client.DryRunAll); err != nil {
			t.Errorf("%s %s: %v", o.GetKind(), o.GetName(), err)
		}
	}
	token := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "token", Labels: foreign.Labels}, Type: corev1.SecretTypeServiceAccountToken}
	token.Annotations = map[string]string{corev1.ServiceAccountNameKey: "default"}
	if err := expectError(as.Create(t.Context(), token, client.DryRunAll), "type Opaque"); err != nil {
		t.Errorf("a token of a ServiceAccount: %v", err)
	}
	yes, no := true, false
	for name, change := range map[string]func(*corev1.PodSpec){
		"privileged": func(p *corev1.PodSpec) {
			p.Containers[0].SecurityContext.Privileged, p.Containers[0].SecurityContext.AllowPrivilegeEscalation = &yes, &yes
		},
		"more privileges":                       func(p *corev1.PodSpec) { p.Containers[0].SecurityContext.AllowPrivilegeEscalation = nil },
		"root in a container":                   func(p *corev1.PodSpec) { p.Containers[0].SecurityContext.RunAsNonRoot = &no },
		"the name of the webhook's certificate": func(p *corev1.PodSpec) { p.HostNetwork = true },
		"an init container":                     func(p *corev1.PodSpec) { p.InitContainers = []corev1.Container{{Name: "x", Image: "x"}} },
		"a capability": func(p *corev1.PodSpec) {
			p.Containers[0].SecurityContext.Capabilities.Add = []corev1.Capability{"NET_ADMIN"}
		},
		"the host's network":   func(p *corev1.PodSpec) { p.HostNetwork = true },
		"the host's processes": func(p *corev1.PodSpec) { p.HostPID = true },
		"a token":              func(p *corev1.PodSpec) { p.AutomountServiceAccountToken = &yes },
		"root":                 func(p *corev1.PodSpec) { p.SecurityContext = nil },
		"a host path": func(p *corev1.PodSpec) {
			p.Volumes = append(p.Volumes, corev1.Volume{Name: "x", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/"}}})
		},
	} {
		set := goldenStatefulSet(t)
		set.Namespace, set.OwnerReferences = ns, nil
		if name == "the name of the webhook's certificate" {
			set.Name = "posnet-webhook-cert"
		}
		change(&set.Spec.Template.Spec)
		if err := expectError(as.Create(t.Context(), set, client.DryRunAll), "the posnet operator may"); err != nil {
			t.Errorf("a pod with %s: %v", name, err)
		}
	}
}

// checkDeletionOfTests checks that the operator can delete only the tests of experiments, also by way of an update.
func checkDeletionOfTests(t *testing.T, operator client.Client, ns string) {
	create := func(kind, metadata, spec string) client.Object {
		o := &unstructured.Unstructured{}
		text := "{apiVersion: posnet.dev/v1alpha1, kind: " + kind + ", metadata: {" + metadata + "}, spec: {" + spec + "}}"
		if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
			t.Fatal(err)
		}
		o.SetNamespace(ns)
		if err := testkube.Shared().Client.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		return o
	}

	const (
		label = "labels: {" + v1alpha1.LabelExperiment + ": study}"
		owner = "ownerReferences: [{apiVersion: posnet.dev/v1alpha1, kind: PosTest, name: run, uid: one}]"
	)
	ordinary := create(v1alpha1.TestKind, "name: ordinary", "network: alpha")
	run := create(v1alpha1.TestKind, "name: run, "+label, "network: run")
	network := create(v1alpha1.Kind, "name: alpha", "validators: [{name: a, stake: 1}]")
	temporary := create(v1alpha1.Kind, "name: run, "+label+", "+owner, "validators: [{name: a, stake: 1}]")

	remove := func(o client.Object) error { return operator.Delete(t.Context(), o, client.DryRunAll) }
	patch := func(o client.Object, metadata string) error {
		text, err := yaml.YAMLToJSON([]byte("metadata: {" + metadata + "}"))
		if err != nil {
			t.Fatal(err)
		}
		return operator.Patch(t.Context(), o.DeepCopyObject().(client.Object), client.RawPatch(apitypes.MergePatchType, text), client.DryRunAll)
	}

	for name, err := range map[string]error{
		"deleting the test of an experiment": remove(run),
		"annotating it":                      patch(run, "annotations: {a: b}"),
		"annotating its network":             patch(temporary, "annotations: {a: b}"),
		"annotating another test":            patch(ordinary, "annotations: {a: b}"),
		"annotating another network":         patch(network, "annotations: {a: b}"),
	} {
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}

	for name, err := range map[string]error{
		"deleting another test":       remove(ordinary),
		"deleting a network":          remove(temporary),
		"labeling a test":             patch(ordinary, label),
		"giving a test an owner":      patch(ordinary, owner),
		"giving a network an owner":   patch(network, owner),
		"replacing a network's owner": patch(temporary, strings.Replace(owner, "one", "two", 1)),
	} {
		if err := expectError(err, "the posnet operator may"); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}

	// The operator writes the status without the policy, so that must change no label.
	labeling := client.RawPatch(apitypes.MergePatchType, []byte(`{"metadata": {"labels": {"`+v1alpha1.LabelExperiment+`": ""}}}`))
	if err := operator.Status().Patch(t.Context(), ordinary, labeling); err != nil || len(ordinary.GetLabels()) > 0 {
		t.Errorf("a patch of the status returns %v, and the labels %v", err, ordinary.GetLabels())
	}
}
