package controllers

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// operatorName is the value of resources.LabelName of the operator's pods in each installation.
const operatorName = "posnet-operator"

// restrictClients applies spec.api.networkPolicyPeers to the NetworkPolicies among the objects of a network or of its
// load generator. The peers replace each rule that admits all clients, and posnet's own pods keep access to the API.
func (r *Reconciler) restrictClients(n *v1alpha1.PosNetwork, objects []resources.Object) {
	peers := n.Spec.API.NetworkPolicyPeers
	if len(peers) == 0 {
		return
	}

	for _, o := range objects {
		policy, isPolicy := o.(*networkingv1.NetworkPolicy)
		if !isPolicy {
			continue
		}

		for i := range policy.Spec.Ingress {
			if rule := &policy.Spec.Ingress[i]; len(rule.From) == 0 {
				rule.From = slices.Clone(peers)
			}
		}
		policy.Spec.Ingress = append(policy.Spec.Ingress, networkingv1.NetworkPolicyIngressRule{
			From:  r.ownClients(n),
			Ports: []networkingv1.NetworkPolicyPort{{Protocol: new(corev1.ProtocolTCP), Port: new(intstr.FromInt(resources.PortAPI))}},
		})
	}
}

// ownClients returns the load generators of a network, and the operator, which polls the nodes and takes snapshots.
func (r *Reconciler) ownClients(n *v1alpha1.PosNetwork) []networkingv1.NetworkPolicyPeer {
	load := map[string]string{resources.LabelNetwork: n.Name, resources.LabelComponent: "load"}
	clients := []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: load}}}
	if r.namespace == "" {
		return clients
	}

	return append(clients, networkingv1.NetworkPolicyPeer{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: r.namespace}},
		PodSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{resources.LabelName: operatorName}},
	})
}
