package speccheck_test

import (
	"fmt"
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/speccheck"
)

func TestAdviceOnEmptyPeer(t *testing.T) {
	spec := &v1alpha1.PosNetworkSpec{Builder: v1alpha1.Builder{When: "pool.size >= 1"}}
	spec.API.NetworkPolicyPeers = []networkingv1.NetworkPolicyPeer{{}}
	if errs := speccheck.Spec(spec, nil); !strings.Contains(fmt.Sprint(errs), "set podSelector, namespaceSelector or ipBlock") {
		t.Errorf("with an empty peer: %v", errs)
	}

	spec.API.NetworkPolicyPeers = []networkingv1.NetworkPolicyPeer{
		{PodSelector: &metav1.LabelSelector{}},
		{NamespaceSelector: &metav1.LabelSelector{}},
		{IPBlock: &networkingv1.IPBlock{CIDR: "192.0.2.0/24"}},
	}
	if errs := speccheck.Spec(spec, nil); len(errs) > 0 {
		t.Errorf("with the advised fields: %v", errs)
	}
}
