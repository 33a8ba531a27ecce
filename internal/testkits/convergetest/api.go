package convergetest

import (
	"context"
	"errors"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	kube "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

var networkKey = kube.ObjectKey{Namespace: "games", Name: "model"}

var scheme = sync.OnceValue(func() *runtime.Scheme {
	s := runtime.NewScheme()
	check(errors.Join(clientgoscheme.AddToScheme(s), v1alpha1.AddToScheme(s)))

	return s
})

// api is the API server with its admission, and the client of the users.
type api struct {
	world  *world
	server *memcluster.Server
	client kube.Client
}

func newAPI(w *world) *api {
	a := &api{world: w, server: memcluster.NewServer(scheme(), w.clock)}
	a.client = a.server.Connect().Client()
	a.server.Admit = a.admit

	class := &storagev1.StorageClass{Provisioner: "example.com/disks", VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer)}
	class.Name = "standard"
	class.Annotations = map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}
	a.server.Put(class)

	return a
}

func (a *api) admit(e memcluster.Event) error {
	w := a.world
	switch o := e.New.(type) {
	case *corev1.PersistentVolumeClaim:
		if e.Old == nil {
			o.Finalizers = []string{"kubernetes.io/pvc-protection"}
			o.Status.Phase = corev1.ClaimPending
		}
	case *appsv1.StatefulSet:
		if image := o.Spec.Template.Spec.Containers[0].Image; isInvalid(image) {
			cause := field.Invalid(field.NewPath("spec", "template"), image, "the template is invalid")
			return a.reject(e, apierrors.NewInvalid(schema.GroupKind{Kind: e.Kind}, o.Name, field.ErrorList{cause}))
		}
		return a.applyPolicy(e, setWrites)
	case *policyv1.PodDisruptionBudget:
		return a.applyPolicy(e, budgetWrites)
	case *v1alpha1.PosNetwork:
		if mutate := w.Mutation.Status; mutate != nil && w.operator.current != nil {
			o.Status = *o.Status.DeepCopy()
			mutate(&o.Status)
		}
	}

	return nil
}

// applyPolicy spares the users.
func (a *api) applyPolicy(e memcluster.Event, kind requests) error {
	if w := a.world; w.cluster.rejected != kind || w.operator.current == nil {
		return nil
	}

	return a.reject(e, apierrors.NewForbidden(schema.GroupResource{Resource: e.Kind}, e.New.GetName(), errors.New("a policy rejects it")))
}

func (a *api) reject(e memcluster.Event, err error) error {
	w := a.world
	w.operator.current.hasRejection = true
	if e.Kind == budgetKind {
		w.operator.current.lacksBudgets = true
		w.safety.surprise()
	}

	return err
}

func objectKey(name string) kube.ObjectKey {
	return kube.ObjectKey{Namespace: networkKey.Namespace, Name: name}
}

func objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: networkKey.Namespace, Name: name}
}

// find returns an object of the network's namespace, or nil. It must not be modified.
func find[T kube.Object](a *api, name string) T { return memcluster.Find[T](a.server, objectKey(name)) }

func (a *api) network() *v1alpha1.PosNetwork { return find[*v1alpha1.PosNetwork](a, networkKey.Name) }

func (a *api) set(i int) *appsv1.StatefulSet {
	return find[*appsv1.StatefulSet](a, resources.StatefulSetName(networkKey.Name, nodeNames[i]))
}

func (a *api) pod(i int) *corev1.Pod {
	return find[*corev1.Pod](a, resources.PodName(networkKey.Name, nodeNames[i]))
}

func (a *api) claim(i int) *corev1.PersistentVolumeClaim {
	return find[*corev1.PersistentVolumeClaim](a, resources.ClaimName(networkKey.Name, nodeNames[i]))
}

func (a *api) keys(i int) *corev1.Secret {
	return find[*corev1.Secret](a, resources.KeysName(networkKey.Name, nodeNames[i]))
}

// The remaining methods are the requests of a user, which do not fail.

func (a *api) create(o kube.Object) {
	o = o.DeepCopyObject().(kube.Object)
	o.SetResourceVersion("")
	check(a.client.Create(context.Background(), o))
}

func (a *api) update(o kube.Object) { check(a.client.Update(context.Background(), o)) }

func (a *api) delete(o kube.Object) { check(a.client.Delete(context.Background(), o)) }

func (a *api) patch(o kube.Object, patch string) {
	check(a.client.Patch(context.Background(), o.DeepCopyObject().(kube.Object), kube.RawPatch(apitypes.MergePatchType, []byte(patch))))
}
