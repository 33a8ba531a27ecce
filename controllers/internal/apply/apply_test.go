package apply_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/apply"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

func TestMain(m *testing.M) { os.Exit(testkube.Main(m)) }

// testApplier is an applier for one network that records its writes.
type testApplier struct {
	*apply.Applier
	t       *testing.T
	client  client.Client
	network *v1alpha1.PosNetwork
	writes  []string
}

// connect returns a client with a namespace. The first tier has an API server in memory, and the second a real one.
func connect(t *testing.T) (client.Client, string) {
	if isReal := suitetest.ByTier(t, false, true); isReal {
		return testkube.Shared().Client, testkube.Shared().Namespace(t)
	}

	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	return memcluster.NewServer(scheme, clock.RealClock{}).Connect().Client(), "games"
}

func newTestApplier(t *testing.T, text string) *testApplier {
	t.Helper()
	c, namespace := connect(t)
	n, err := manifest.Read("test", strings.NewReader("apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: alpha}\nspec:\n"+text))
	if err != nil {
		t.Fatal(err)
	}
	n.Namespace = namespace
	r := &testApplier{t: t, client: c, network: n}
	r.Applier = apply.New(c, c, func(verb, kind string, _ error) { r.writes = append(r.writes, verb+" "+kind) })
	if err := r.client.Create(t.Context(), n); err != nil {
		t.Fatal(err)
	}
	return r
}

const quickstart = "  validators: [{name: alice, stake: 30}, {name: bob, stake: 27}, {name: carol, stake: 23}, {name: dave, stake: 20}]\n"

func key(name string) types.PrivateKey { return types.NewPrivateKey(types.SumHash([]byte(name))) }

// objects returns the desired objects of the network.
func (r *testApplier) objects() []client.Object {
	r.t.Helper()
	in := topology.Input{
		Name: r.network.Name, Spec: &r.network.Spec, Keys: map[string]topology.Keys{},
		Authority: key("authority").Public(), Time: 1_700_000_000e9, Nonce: types.SumHash(nil),
	}
	private := map[string]config.Keys{}
	for _, name := range topology.ValidatorNames(&r.network.Spec) {
		private[name] = config.Keys{Sign: key(name), VRF: key(name + "/vrf")}
		in.Keys[name] = topology.Keys{Sign: key(name).Public(), VRF: key(name + "/vrf").Public()}
	}
	in.HostConfigs = resources.HostConfigs(r.network, in.Keys)
	topo, err := topology.New(in)
	if err != nil {
		r.t.Fatal(err)
	}
	o, err := resources.New(resources.Input{
		Network: r.network, Topology: topo, Genesis: topo.Genesis, Keys: private, Authority: key("authority"),
		Image: "posnet.example/node:v1", Budget: converge.Budget{Critical: []string{"alice", "bob"}},
	})
	if err != nil {
		r.t.Fatal(err)
	}
	var out []client.Object
	for _, one := range o.All() {
		out = append(out, one.(client.Object))
	}
	return out
}

// live returns an object of the API server, without its kind, as in a cache; nil: there is none.
func (r *testApplier) live(like client.Object) client.Object {
	r.t.Helper()
	o := like.DeepCopyObject().(client.Object)
	if err := r.client.Get(r.t.Context(), client.ObjectKeyFromObject(like), o); err != nil {
		if client.IgnoreNotFound(err) != nil {
			r.t.Fatal(err)
		}
		return nil
	}
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return o
}

// applyAll applies all objects and returns the writes.
func (r *testApplier) applyAll() []string {
	r.t.Helper()
	r.writes = nil
	for _, o := range r.objects() {
		if err := r.applyOne(o); err != nil {
			r.t.Fatal(err)
		}
	}
	return r.writes
}

// get returns one of the objects from the API server.
func (r *testApplier) get(kind, name string) client.Object {
	r.t.Helper()
	return r.live(r.desired(kind, name))
}

func (r *testApplier) desired(kind, name string) client.Object {
	r.t.Helper()
	for _, o := range r.objects() {
		if o.GetObjectKind().GroupVersionKind().Kind == kind && o.GetName() == name {
			return o
		}
	}
	r.t.Fatalf("there is no %s %s", kind, name)
	return nil
}

// edit changes an object as a user.
func (r *testApplier) edit(o client.Object, change func()) {
	r.t.Helper()
	was := o.DeepCopyObject().(client.Object)
	change()
	if err := r.client.Patch(r.t.Context(), o, client.MergeFrom(was), client.FieldOwner("kubectl-edit")); err != nil {
		r.t.Fatal(err)
	}
}

func (r *testApplier) applyOne(o client.Object) error {
	ctx := context.Background()
	if isCreatedOnce(o) {
		_, err := r.CreateOnce(ctx, r.network, o, r.live(o))
		return err
	}
	return r.Apply(ctx, r.network, o, r.live(o))
}

func isCreatedOnce(o client.Object) bool {
	return o.GetObjectKind().GroupVersionKind().Kind == "Secret" || strings.HasSuffix(o.GetName(), "-genesis")
}

// Objects are written again only if their desired state changes.
func TestNoRedundantWrites(t *testing.T) {
	r := newTestApplier(t, quickstart+"  template: {nodeSelector: {disk: fast}, resources: {requests: {cpu: \"0.5\", memory: 1024Mi}}}\n")
	if first := r.applyAll(); len(first) != len(r.objects()) {
		t.Fatalf("%d writes of %d objects: %v", len(first), len(r.objects()), first)
	}
	for range 2 {
		if again := r.applyAll(); len(again) > 0 {
			t.Fatalf("redundant writes: %v", again)
		}
	}
	r.network.Spec.Template.NodeSelector = nil
	if changed := r.applyAll(); len(changed) != 4 || slices.ContainsFunc(changed, func(w string) bool { return w != "apply StatefulSet" }) {
		t.Errorf("writes after a field was removed: %v", changed)
	}
	if s := r.get("StatefulSet", "alpha-alice").(*appsv1.StatefulSet); len(s.Spec.Template.Spec.NodeSelector) > 0 {
		t.Errorf("the removed field is %v", s.Spec.Template.Spec.NodeSelector)
	}
	if again := r.applyAll(); len(again) > 0 {
		t.Errorf("redundant writes: %v", again)
	}
}

// Changes by others are reverted, unless they concern fields that the operator does not set.
func TestDriftCorrection(t *testing.T) {
	r := newTestApplier(t, quickstart)
	r.applyAll()
	drift := map[string]func(){
		"apply Service": func() {
			s := r.get("Service", "alpha-api").(*corev1.Service)
			r.edit(s, func() { s.Spec.Ports[0].TargetPort.StrVal = "nonsense" })
		},
		"apply StatefulSet": func() {
			s := r.get("StatefulSet", "alpha-bob").(*appsv1.StatefulSet)
			r.edit(s, func() { s.Spec.Template.Spec.Containers[0].Image = "mallory/node" })
		},
		"apply ConfigMap": func() {
			c := r.get("ConfigMap", "alpha-peers").(*corev1.ConfigMap)
			r.edit(c, func() { c.Data["peers.json"] = "{}" })
		},
		"apply PodDisruptionBudget": func() {
			b := r.get("PodDisruptionBudget", "alpha-alice").(*policyv1.PodDisruptionBudget)
			r.edit(b, func() { b.Labels = nil })
		},
		"apply ServiceAccount": func() {
			if err := r.client.Delete(t.Context(), r.get("ServiceAccount", "alpha-node")); err != nil {
				t.Fatal(err)
			}
		},
		"patch Secret": func() {
			s := r.get("Secret", "alpha-alice-keys")
			r.edit(s, func() {
				s.SetLabels(map[string]string{v1alpha1.LabelManagedBy: resources.ManagedBy, v1alpha1.LabelNetwork: "alpha"})
			})
		},
	}
	for want, change := range drift {
		change()
		if reverted := r.applyAll(); !slices.Equal(reverted, []string{want}) {
			t.Errorf("after a change, the writes are %[2]v, want %[1]s", want, reverted)
		}
		if again := r.applyAll(); len(again) > 0 {
			t.Errorf("after %q, redundant writes: %v", want, again)
		}
	}
	s := r.get("Service", "alpha-api").(*corev1.Service)
	r.edit(s, func() { s.Annotations = map[string]string{"example.com/mine": "yes"} })
	version := s.ResourceVersion
	r.applyAll()
	if s = r.get("Service", "alpha-api").(*corev1.Service); s.ResourceVersion != version || s.Annotations["example.com/mine"] != "yes" {
		t.Errorf("an annotation of a user was removed: %v", s.Annotations)
	}
	if again := r.applyAll(); len(again) > 0 {
		t.Errorf("redundant writes: %v", again)
	}
}

// After a restart, everything is applied once, which changes nothing.
func TestRestart(t *testing.T) {
	r := newTestApplier(t, quickstart)
	r.applyAll()
	r.Applier = apply.New(r.client, r.client, func(string, string, error) {})
	r.applyAll() // the first update of a claim adds defaults
	versions := r.resourceVersions()
	r.Applier = apply.New(r.client, r.client, func(verb, kind string, _ error) { r.writes = append(r.writes, verb+" "+kind) })
	r.applyAll()
	if now := r.resourceVersions(); !maps.Equal(now, versions) {
		t.Errorf("versions %v, now %v", versions, now)
	}
	if again := r.applyAll(); len(again) > 0 {
		t.Errorf("redundant writes: %v", again)
	}
}

func (r *testApplier) resourceVersions() map[string]string {
	out := map[string]string{}
	for _, o := range r.objects() {
		out[o.GetObjectKind().GroupVersionKind().Kind+" "+o.GetName()] = r.live(o).GetResourceVersion()
	}
	return out
}

// An image that an admission policy rewrites is not written again, unless the desired image
// changes.
func TestImageRewritePolicy(t *testing.T) {
	suitetest.FullOnly(t, "it needs admission policies")
	r := newTestApplier(t, quickstart)
	testkube.MirrorImages(t, testkube.Shared(), r.network.Namespace, "mirror.example/")
	image := func() string {
		return r.get("StatefulSet", "alpha-alice").(*appsv1.StatefulSet).Spec.Template.Spec.Containers[0].Image
	}
	await.NoError(t, "the policy is in force", func() error {
		if r.applyAll(); image() != "mirror.example/posnet.example/node:v1" {
			err := fmt.Errorf("the image is %s", image())
			return errors.Join(err, r.client.Delete(t.Context(), r.get("StatefulSet", "alpha-alice")))
		}
		return nil
	})
	r.applyAll()
	if again := r.applyAll(); len(again) > 0 {
		t.Errorf("redundant writes: %v", again)
	}
	r.network.Spec.Image = "posnet.example/node:v2"
	if changed := r.applyAll(); len(changed) != 4 || image() != "mirror.example/posnet.example/node:v2" {
		t.Errorf("the writes for a new image are %v, and the image is %s", changed, image())
	}
	if again := r.applyAll(); len(again) > 0 {
		t.Errorf("redundant writes: %v", again)
	}
}

func TestForeignVolumeClaim(t *testing.T) {
	r := newTestApplier(t, quickstart)
	foreign := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.network.Namespace, Name: "data-alpha-alice-0", Labels: map[string]string{v1alpha1.LabelInstance: "alpha"}},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
	}
	if err := r.client.Create(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}
	err := r.applyOne(r.desired("PersistentVolumeClaim", foreign.Name))
	if !strings.Contains(fmt.Sprint(err), "PersistentVolumeClaim data-alpha-alice-0 exists and does not belong to this network") {
		t.Errorf("the error is %v", err)
	}
	if now := r.get("PersistentVolumeClaim", foreign.Name); now.GetResourceVersion() != foreign.ResourceVersion {
		t.Error("the claim was changed")
	}
}

func TestNameConflicts(t *testing.T) {
	r := newTestApplier(t, quickstart)
	meta := func(name string, labels map[string]string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: r.network.Namespace, Name: name, Labels: labels}
	}
	other := map[string]string{v1alpha1.LabelManagedBy: resources.ManagedBy, v1alpha1.LabelNetwork: "al"}
	owned := meta("alpha-peers", nil)
	owned.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "web", UID: "1", Controller: ptr(true)}}
	foreign := map[string]client.Object{
		"ConfigMap alpha-genesis exists and does not belong to this network": &corev1.ConfigMap{ObjectMeta: meta("alpha-genesis", nil), Data: map[string]string{"a": "b"}},
		"Secret alpha-bob-keys exists and belongs to network al":             &corev1.Secret{ObjectMeta: meta("alpha-bob-keys", other)},
		"Service alpha-api exists and does not belong to this network": &corev1.Service{
			ObjectMeta: meta("alpha-api", nil), Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}},
		},
		"ConfigMap alpha-peers exists and is owned by Deployment web": &corev1.ConfigMap{ObjectMeta: owned},
	}
	versions := map[string]string{}
	for want, o := range foreign {
		if err := r.client.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		versions[want] = o.GetResourceVersion()
	}
	found := 0
	for _, o := range r.objects() {
		err := r.applyOne(o)
		var conflict *apply.OwnerError
		if err != nil && !errors.As(err, &conflict) {
			t.Errorf("%s: %v", o.GetName(), err)
		}
		for want, other := range foreign {
			if strings.HasPrefix(fmt.Sprint(err), want) {
				found++
				if now := r.live(o); now.GetResourceVersion() != versions[want] || now.GetUID() != other.GetUID() {
					t.Errorf("%s was changed", o.GetName())
				}
			}
		}
	}
	if found != len(foreign) {
		t.Errorf("%d of %d conflicts were reported", found, len(foreign))
	}
}

// Retained objects of an earlier network are reused. Those that are being deleted are not.
func TestRetainedObjects(t *testing.T) {
	r := newTestApplier(t, quickstart)
	r.applyAll()
	before := r.network.DeepCopy()
	r.network.UID = "00000000-0000-4000-8000-000000000002"
	retained := r.desired("Secret", "alpha-alice-keys")
	retained.(*corev1.Secret).Data = map[string][]byte{"keys.json": []byte("fresh")}
	retained.GetAnnotations()[v1alpha1.AnnotationKey] = "fresh"
	got, err := r.CreateOnce(t.Context(), r.network, retained, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := resources.ReadKeys(got.(*corev1.Secret)); err != nil {
		t.Errorf("retained keys were replaced: %v", err)
	}
	err = r.applyOne(r.desired("StatefulSet", "alpha-alice"))
	var conflict *apply.OwnerError
	if !errors.As(err, &conflict) || !conflict.IsTerminating {
		t.Errorf("the error for the StatefulSet of the old network is %v", err)
	}
	// The keys have an owner reference only if they are deleted with the network.
	r.network = before
	for _, policy := range []v1alpha1.DeletionPolicy{v1alpha1.DeleteVolumes, v1alpha1.RetainVolumes} {
		r.network.Spec.Storage.WhenDeleted = policy
		r.applyAll()
		owner := metav1.GetControllerOf(r.get("Secret", "alpha-alice-keys"))
		if owned := owner != nil && owner.UID == r.network.UID; owned != (policy == v1alpha1.DeleteVolumes) {
			t.Errorf("with %s, the owner of the keys is %v", policy, owner)
		}
		if again := r.applyAll(); len(again) > 0 {
			t.Errorf("with %s, redundant writes: %v", policy, again)
		}
	}
}

// An outdated view of a network that is deleted with --cascade=orphan must not make it an owner again: the garbage
// collector would delete the object.
func TestOrphansAreNotAdopted(t *testing.T) {
	r := newTestApplier(t, quickstart+"  storage: {whenDeleted: Delete}\n")
	r.applyAll()
	if err := r.client.Delete(t.Context(), r.network, client.PropagationPolicy(metav1.DeletePropagationOrphan)); err != nil {
		t.Fatal(err)
	}

	for _, o := range r.objects() {
		live := r.live(o)
		r.edit(live, func() { live.SetOwnerReferences(nil) })

		if err := r.applyOne(o); !apierrors.IsConflict(err) || len(r.live(o).GetOwnerReferences()) > 0 {
			t.Errorf("%s has the owners %v, and the error is %v", o.GetName(), r.live(o).GetOwnerReferences(), err)
		}
	}
}

// An object that has replaced the deleted one is not deleted.
func TestDelete(t *testing.T) {
	r := newTestApplier(t, quickstart)
	r.applyAll()
	seen := r.get("ConfigMap", "alpha-peers")
	if err := r.client.Delete(t.Context(), seen); err != nil {
		t.Fatal(err)
	}
	r.applyAll()
	if err := r.Delete(t.Context(), seen); err != nil {
		t.Error(err)
	}
	now := r.get("ConfigMap", "alpha-peers")
	if now == nil {
		t.Fatal("the new object was deleted")
	}
	if err := r.Delete(t.Context(), now); err != nil || r.get("ConfigMap", "alpha-peers") != nil {
		t.Errorf("the object still exists: %v", err)
	}
	if err := r.Delete(t.Context(), now); err != nil {
		t.Errorf("deleting it again: %v", err)
	}
}

func ptr[T any](v T) *T { return &v }
