// Package appenv describes the ConfigMap from which applications take their environment. It is pure.
//
// The ConfigMap is not among the objects of package resources, and package lifecycle does not know its name. So a reset
// does not delete it, it is no retained data, and no node waits for it.
package appenv

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/types"
)

// The variables. Clients and commands read the first two.
const (
	urlVariable  = "POSNET_URL"
	urlsVariable = "POSNET_URLS"
	idVariable   = "POSNET_NETWORK_ID"
)

// Name returns the name of a network's ConfigMap. The names of networks and validators have no dot, so none of their
// other objects can have this name.
func Name(network string) string { return network + ".env" }

// ConfigMap returns the environment for the clients of a network. chain is the id of the chain behind its Service.
// It is omitted if it is zero, as it is while no chain exists.
func ConfigMap(n *v1alpha1.PosNetwork, chain types.Hash) *corev1.ConfigMap {
	url := resources.Endpoints(n).API
	data := map[string]string{urlVariable: url, urlsVariable: url}
	if !chain.IsZero() {
		data[idVariable] = chain.String()
	}

	owner := metav1.NewControllerRef(n, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	return &corev1.ConfigMap{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: n.Namespace, Name: Name(n.Name),
			Labels: resources.NetworkLabels(n.Name), OwnerReferences: []metav1.OwnerReference{*owner},
		},
		Data: data,
	}
}
