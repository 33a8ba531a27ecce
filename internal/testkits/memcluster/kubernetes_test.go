package memcluster_test

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

func TestMain(m *testing.M) { os.Exit(kubetest.Main(m)) }

// Each script makes the kinds of requests that the operator makes. Both servers must respond alike, and store the same.
func TestServerAgreesWithKubernetes(t *testing.T) {
	for name, script := range map[string]func(*session){
		"apply": applyScript, "patch": patchScript, "deletion": deletionScript, "pod": podScript, "immutable data": secretScript,
		"orphans": orphanScript, "job": jobScript, "dry run": dryRunScript, "pages": pageScript,
	} {
		t.Run(name, func(t *testing.T) {
			cluster := kubetest.Shared()
			namespace := cluster.Namespace(t)
			server := memcluster.NewServer(scheme.Scheme, clock.RealClock{})

			kubernetes := &session{t: t, client: cluster.Client, namespace: namespace}
			model := &session{t: t, client: server.Connect().Client(), namespace: namespace}
			script(kubernetes)
			script(model)

			for i, want := range kubernetes.results {
				if got := model.results[i]; got != want {
					t.Errorf("\nKubernetes: %s\nthe model:  %s", want, got)
				}
			}
		})
	}
}

// session records the results of the requests for one object.
type session struct {
	t         *testing.T
	client    client.Client
	namespace string

	kind    client.Object // an empty one
	last    client.Object // as last stored
	results []string
}

func (s *session) named(o client.Object) client.Object {
	o.SetNamespace(s.namespace)
	o.SetName("one")

	return o
}

// record adds the error of a request, and the object after it.
func (s *session) record(request string, err error) {
	s.t.Helper()

	stored := s.named(s.kind.DeepCopyObject().(client.Object))
	state := "it is gone"
	if getErr := s.client.Get(s.t.Context(), client.ObjectKeyFromObject(stored), stored); getErr == nil {
		isChanged := s.last == nil || s.last.GetResourceVersion() != stored.GetResourceVersion()
		state = fmt.Sprint("changed ", isChanged, ", ", describe(stored))
		s.last = stored
	} else if !apierrors.IsNotFound(getErr) {
		s.t.Fatal(getErr)
	}

	s.results = append(s.results, fmt.Sprintf("%s: failed %t %q; %s", request, err != nil, apierrors.ReasonForError(err), state))
}

// describe leaves out what only Kubernetes adds, such as defaults.
func describe(o client.Object) string {
	facts := []any{o.GetLabels(), o.GetAnnotations(), len(o.GetOwnerReferences()), "grace", ptr.Deref(o.GetDeletionGracePeriodSeconds(), -1)}
	if set, isSet := o.(*appsv1.StatefulSet); isSet {
		template := set.Spec.Template
		facts = append(facts, "generation", set.Generation, set.Status.ObservedGeneration, *set.Spec.Replicas,
			template.Annotations, template.Spec.NodeSelector, template.Spec.Containers[0].Image)
	}

	return fmt.Sprintln(facts...)
}

func (s *session) create(o client.Object) {
	s.record("create", s.client.Create(s.t.Context(), s.named(o.DeepCopyObject().(client.Object))))
}

// apply applies a StatefulSet with some metadata, and some fields of its pods.
func (s *session) apply(metadata, image, podFields string) {
	text := fmt.Sprintf(`{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{%s},"spec":{"replicas":1,"selector":{"matchLabels":{"a":"b"}},
		"template":{"metadata":{"labels":{"a":"b"}},"spec":{%s "containers":[{"name":"node","image":%q}]}}}}`, metadata, podFields, image)

	u := &unstructured.Unstructured{}
	if err := json.Unmarshal([]byte(text), u); err != nil {
		s.t.Fatal(err)
	}
	s.named(u)

	err := s.client.Apply(s.t.Context(), client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("operator"), client.ForceOwnership)
	s.record("apply "+metadata+image+podFields, err)
}

func (s *session) patch(kind apitypes.PatchType, patch string) {
	s.record("patch", s.client.Patch(s.t.Context(), s.named(s.kind.DeepCopyObject().(client.Object)), client.RawPatch(kind, []byte(patch))))
}

func (s *session) merge(patch string) { s.patch(apitypes.MergePatchType, patch) }

func (s *session) replaceStatus(version, status string) {
	patch := fmt.Appendf(nil, `[{"op":"replace","path":"/metadata/resourceVersion","value":%q},{"op":"add","path":"/status","value":%s}]`,
		version, status)

	err := s.client.Status().Patch(s.t.Context(), s.last.DeepCopyObject().(client.Object), client.RawPatch(apitypes.JSONPatchType, patch))
	s.record("status "+status, err)
}

func (s *session) delete(options ...client.DeleteOption) {
	s.record("delete", s.client.Delete(s.t.Context(), s.last.DeepCopyObject().(client.Object), options...))
}

func applyScript(s *session) {
	const metadata, selector = `"labels":{"own":"1"},"annotations":{"own":"1"}`, `"nodeSelector":{"pool":"a"},`

	s.kind = &appsv1.StatefulSet{}
	s.apply(metadata, "first", selector)
	s.apply(metadata, "first", selector)
	s.apply(`"labels":{"own":"2"},"annotations":{"own":"1"}`, "first", selector)
	s.apply(metadata, "second", selector)

	s.merge(`{"metadata":{"annotations":{"other":"1"}},"spec":{"replicas":0,"template":{"metadata":{"annotations":{"restart":"now"}}}}}`)
	s.apply("", "second", "")
}

func patchScript(s *session) {
	s.kind = &appsv1.StatefulSet{}
	s.merge(`{}`)
	s.apply("", "first", "")
	outdated := s.last.GetResourceVersion()

	s.replaceStatus(outdated, `{"observedGeneration":1,"replicas":0}`)
	s.replaceStatus(outdated, `{"replicas":0}`)
	s.replaceStatus(s.last.GetResourceVersion(), `{"observedGeneration":1,"replicas":0}`)
	s.merge(`{"status":{"observedGeneration":7}}`)

	s.merge(fmt.Sprintf(`{"metadata":{"resourceVersion":%q,"labels":{"a":"b"}}}`, outdated))
	s.merge(`{"metadata":{"uid":"of another object"},"spec":{"replicas":0}}`)
	s.merge(fmt.Sprintf(`{"metadata":{"uid":%q},"spec":{"replicas":0}}`, s.last.GetUID()))

	s.merge(`{"metadata":{"ownerReferences":[{"apiVersion":"example.com/v1","kind":"Owner","name":"a","uid":"a"}]}}`)
	s.patch(apitypes.StrategicMergePatchType, `{"metadata":{"ownerReferences":[{"$patch":"delete","uid":"a"}]}}`)
}

func deletionScript(s *session) {
	s.kind = &corev1.ConfigMap{}
	s.create(s.kind)
	s.create(s.kind)
	outdated := s.last.GetResourceVersion()

	s.merge(`{"metadata":{"finalizers":["example.com/hold"]}}`)
	s.delete(client.Preconditions{UID: new(apitypes.UID("of another object"))})
	s.delete(client.Preconditions{ResourceVersion: &outdated})
	s.delete(client.Preconditions{UID: new(s.last.GetUID())})
	s.delete()

	s.merge(`{"metadata":{"finalizers":null}}`)
	s.delete()
}

func orphanScript(s *session) {
	s.kind = &corev1.ConfigMap{}
	s.create(s.kind)
	s.delete(client.PropagationPolicy(metav1.DeletePropagationOrphan))
}

func jobScript(s *session) {
	job := &batchv1.Job{}
	job.Labels = map[string]string{"own": "1"} // or Kubernetes adds those of the pod
	job.Spec.Template.Spec = corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{{Name: "node", Image: "first"}},
	}

	s.kind = &batchv1.Job{}
	s.create(job)
	s.delete(client.PropagationPolicy(metav1.DeletePropagationBackground))
	s.create(job)
	s.delete()
	s.results = append(s.results, fmt.Sprint("finalizers ", s.last.GetFinalizers()))
}

func dryRunScript(s *session) {
	wet, dry := s.client, client.NewDryRunClient(s.client)
	s.kind = &appsv1.StatefulSet{}

	s.client = dry
	s.apply("", "first", "")
	s.client = wet
	s.apply(`"labels":{"own":"1"}`, "first", "")

	s.client = dry
	s.apply("", "second", "")
	s.merge(`{"spec":{"replicas":0}}`)
	s.merge(`{"metadata":{"uid":"of another object"}}`)
	s.replaceStatus(s.last.GetResourceVersion(), `{"observedGeneration":1,"replicas":0}`)
	s.delete()

	changed := s.last.DeepCopyObject().(client.Object)
	changed.SetLabels(nil)
	s.record("update", dry.Update(s.t.Context(), changed))
	s.results = append(s.results, fmt.Sprint(changed.GetLabels(), changed.GetResourceVersion() == s.last.GetResourceVersion()))

	s.client = wet
	s.apply("", "first", "") // removes the label, as if no dry run had omitted it

	s.kind = &corev1.ConfigMap{}
	for _, c := range []client.Client{dry, wet, dry} {
		s.client = c
		s.last = nil
		s.create(s.kind)
	}
}

func pageScript(s *session) {
	own := client.MatchingLabels{"own": "1"}
	for _, name := range []string{"d", "a", "c", "b"} {
		o := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name, Labels: own}}
		if err := s.client.Create(s.t.Context(), o); err != nil {
			s.t.Fatal(err)
		}
	}

	for _, limit := range []client.Limit{0, 1, 3, 5} {
		var pages [][]string
		for token := ""; len(pages) == 0 || token != ""; {
			var page corev1.ConfigMapList
			if err := s.client.List(s.t.Context(), &page, client.InNamespace(s.namespace), own, limit, client.Continue(token)); err != nil {
				s.t.Fatal(err)
			}

			var names []string
			for _, o := range page.Items {
				names = append(names, o.Name)
			}
			pages = append(pages, names)
			token = page.Continue
		}
		s.results = append(s.results, fmt.Sprint("limit ", limit, pages))
	}
}

func podScript(s *session) {
	s.kind = &corev1.Pod{}
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "node", Image: "first"}}}}
	s.create(pod)
	s.delete()

	pod.Spec.NodeName = "host"
	s.create(pod)
	s.delete()
	s.delete()
	s.delete(client.GracePeriodSeconds(1))
	s.delete(client.GracePeriodSeconds(0))
}

func secretScript(s *session) {
	s.kind = &corev1.Secret{}
	s.create(&corev1.Secret{Immutable: new(true), Data: map[string][]byte{"key": {1}}})
	s.merge(`{"metadata":{"annotations":{"lock":"host"}}}`)
	s.merge(`{"data":{"key":null}}`)
}
