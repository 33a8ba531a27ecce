package controllers

import (
	"context"
	"fmt"
	"maps"
	"reflect"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/cacheindex"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/node/types"
)

// objectKinds returns an empty object and list of each kind that belongs to a network.
func objectKinds() map[client.Object]client.ObjectList {
	return map[client.Object]client.ObjectList{
		&corev1.Secret{}:                &corev1.SecretList{},
		&corev1.ConfigMap{}:             &corev1.ConfigMapList{},
		&corev1.Service{}:               &corev1.ServiceList{},
		&corev1.ServiceAccount{}:        &corev1.ServiceAccountList{},
		&corev1.Pod{}:                   &corev1.PodList{},
		&corev1.PersistentVolumeClaim{}: &corev1.PersistentVolumeClaimList{},
		&appsv1.StatefulSet{}:           &appsv1.StatefulSetList{},
		&policyv1.PodDisruptionBudget{}: &policyv1.PodDisruptionBudgetList{},
		&networkingv1.NetworkPolicy{}:   &networkingv1.NetworkPolicyList{},
	}
}

// clusterState is the state of one network in the cache. Its objects must not be modified.
type clusterState struct {
	network   *v1alpha1.PosNetwork
	objects   map[objectRef]client.Object // except pods
	unlabeled map[objectRef]unlabeledObject
	foreign   []objectRef            // with a needed name, which another network owns
	leftovers []resources.Object     // that the garbage collector deletes with an earlier network of the same name
	trialPods map[string]*corev1.Pod // by the name of their Job; see imageTrials

	// By validator.
	StatefulSets map[string]*appsv1.StatefulSet
	Pods         map[string]*corev1.Pod
	Claims       map[string]*corev1.PersistentVolumeClaim
	Placements   map[string]hosts.Placement // set by observe, not by readCluster
}

type objectRef struct{ kind, name string }

func newObjectRef(o client.Object) objectRef { return objectRef{kindOf(o), o.GetName()} }

func kindOf(o client.Object) string { return reflect.TypeOf(o).Elem().Name() }

// readCluster reads the objects of a network from a cache.
func readCluster(ctx context.Context, cache client.Reader, n *v1alpha1.PosNetwork) (*clusterState, error) {
	s := &clusterState{
		network:      n,
		objects:      map[objectRef]client.Object{},
		unlabeled:    map[objectRef]unlabeledObject{},
		trialPods:    map[string]*corev1.Pod{},
		StatefulSets: map[string]*appsv1.StatefulSet{},
		Pods:         map[string]*corev1.Pod{},
		Claims:       map[string]*corev1.PersistentVolumeClaim{},
	}
	for _, list := range objectKinds() {
		err := cache.List(ctx, list,
			client.InNamespace(n.Namespace), cacheindex.OfNetwork(n.Name), client.UnsafeDisableDeepCopy)
		if err != nil {
			return nil, fmt.Errorf("list the objects of network %s: %w", n.Name, err)
		}
		err = meta.EachListItem(list, func(item runtime.Object) error {
			if o := item.(client.Object); s.hasOtherNetwork(o) {
				s.leftovers = append(s.leftovers, o)
			} else {
				s.add(o.GetLabels()[resources.LabelValidator], o)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// clone returns a state to which objects can be added without changing s.
func (s *clusterState) clone() *clusterState {
	c := *s
	c.objects = maps.Clone(s.objects)
	c.unlabeled = maps.Clone(s.unlabeled)
	c.StatefulSets = maps.Clone(s.StatefulSets)
	c.Pods = maps.Clone(s.Pods)
	c.Claims = maps.Clone(s.Claims)
	return &c
}

// hasOtherNetwork reports whether another network owns an object.
func (s *clusterState) hasOtherNetwork(o client.Object) bool {
	owner := metav1.GetControllerOf(o)
	return owner != nil && owner.Kind == v1alpha1.Kind && owner.UID != s.network.UID
}

func (s *clusterState) add(validator string, object client.Object) {
	if pod, isPod := object.(*corev1.Pod); !isPod {
		s.objects[newObjectRef(object)] = object
	} else if job, isTrial := trialJobOf(pod); isTrial {
		s.trialPods[job] = pod
	}
	if !lifecycle.IsValidatorName(s.network.Name, validator, object) {
		return
	}

	switch o := object.(type) {
	case *corev1.Pod:
		s.Pods[validator] = o
	case *corev1.PersistentVolumeClaim:
		s.Claims[validator] = o
	case *appsv1.StatefulSet:
		s.StatefulSets[validator] = o
	}
}

// chainOfNodes returns the id of the chain that the StatefulSets run, or zero if there is none.
func (s *clusterState) chainOfNodes() types.Hash {
	var id types.Hash
	for _, set := range s.StatefulSets {
		if id.UnmarshalText([]byte(set.Annotations[resources.AnnotationNetworkID])) == nil {
			break
		}
	}
	return id
}

// live returns the existing object with the type and name of a desired one; nil: there is none.
func (s *clusterState) live(desired client.Object) client.Object {
	return s.objects[newObjectRef(desired)]
}

// find returns an object by its type and name; nil: there is none.
func find[T client.Object](s *clusterState, name string) T {
	var none T
	o, _ := s.objects[objectRef{kindOf(none), name}].(T)
	return o
}

// view returns the input of package lifecycle.
func (s *clusterState) view() lifecycle.Cluster {
	c := lifecycle.Cluster{Network: s.network, StatefulSets: s.StatefulSets, Pods: s.Pods, Claims: s.Claims}
	for _, o := range s.objects {
		c.Objects = append(c.Objects, o)
	}

	return c
}
