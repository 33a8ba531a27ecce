package operator

import (
	"context"
	"fmt"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
)

const (
	networkLabel = v1alpha1.LabelNetwork
	// revision stands for the hash of a pod template: there is one of each.
	revision = "first"
)

// podAddress gives each pod an address of the loopback network, so that all can listen on the
// port that nodes have in a cluster.
func podAddress(network, validator int) string {
	i := network*validators + validator
	return fmt.Sprintf("127.%d.%d.%d", 1+i>>14, i>>7&127, 1+i&127)
}

// startCompleteNetworks starts the pods of the networks for which the operator has created all StatefulSets.
func (b *bench) startCompleteNetworks(ctx context.Context) {
	var list appsv1.StatefulSetList
	b.check(b.client.List(ctx, &list, client.InNamespace(namespace)))

	sets := map[string][]appsv1.StatefulSet{}
	for _, set := range list.Items {
		name := set.Labels[networkLabel]
		sets[name] = append(sets[name], set)
	}

	for i := range b.size {
		if name := networkName(i); b.networks[name] == nil && len(sets[name]) == validators {
			b.check(b.startPods(ctx, i, sets[name]))
		}
	}
}

// startPods does what the StatefulSet controller and the kubelet do for a network.
func (b *bench) startPods(ctx context.Context, number int, sets []appsv1.StatefulSet) error {
	name := networkName(number)
	var file corev1.ConfigMap
	if err := b.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: resources.GenesisName(name)}, &file); err != nil {
		return err
	}
	g, err := genesis.Parse([]byte(file.Data[resources.GenesisFile]))
	if err != nil {
		return err
	}
	var nodes []fakeNode
	for i := range sets {
		n, err := b.startPod(ctx, &sets[i], hostName(i), podAddress(number, i))
		if err != nil {
			return err
		}
		nodes = append(nodes, n)
	}
	b.networks[name], err = startFakeNetwork(b.Context(), g.Network(), nodes, b.nodeLog)
	return err
}

func (b *bench) startPod(ctx context.Context, set *appsv1.StatefulSet, host, address string) (n fakeNode, err error) {
	validator := set.Labels[v1alpha1.LabelValidator]
	var secret corev1.Secret
	if err := b.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: resources.KeysName(set.Labels[networkLabel], validator)}, &secret); err != nil {
		return n, err
	}
	var keys config.Keys
	if err := jsonfile.Decode(secret.Data[resources.KeysFile], &keys); err != nil {
		return n, err
	}
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, Name: set.Name + "-0", Annotations: set.Spec.Template.Annotations, Labels: maps.Clone(set.Spec.Template.Labels),
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))},
		},
		Spec: *set.Spec.Template.Spec.DeepCopy(),
	}
	p.Spec.NodeName = host
	p.Labels[appsv1.ControllerRevisionHashLabelKey] = revision
	if err := b.client.Create(ctx, p); err != nil {
		return n, err
	}
	created := p.DeepCopy()
	p.Status = corev1.PodStatus{
		Phase: corev1.PodRunning, PodIP: address, PodIPs: []corev1.PodIP{{IP: address}},
		Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionTrue}, {Type: corev1.PodReady, Status: corev1.ConditionTrue}},
		ContainerStatuses: []corev1.ContainerStatus{{
			Name: p.Spec.Containers[0].Name, Image: image, Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
		}},
	}
	if err := b.client.Status().Patch(ctx, p, client.MergeFrom(created)); err != nil { // the operator may change the pod meanwhile
		return n, err
	}
	before := set.DeepCopy()
	set.Status = appsv1.StatefulSetStatus{
		ObservedGeneration: set.Generation, UpdateRevision: revision, CurrentRevision: revision,
		Replicas: 1, UpdatedReplicas: 1, CurrentReplicas: 1, ReadyReplicas: 1, AvailableReplicas: 1,
	}
	return fakeNode{validator, keys.Sign.Public(), address + ":9000"}, b.client.Status().Patch(ctx, set, client.MergeFrom(before))
}
