package apply_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/apply"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const (
	clusterIP    = corev1.ServiceTypeClusterIP
	nodePort     = corev1.ServiceTypeNodePort
	loadBalancer = corev1.ServiceTypeLoadBalancer
	externalName = corev1.ServiceTypeExternalName

	rangesKey = corev1.AnnotationLoadBalancerSourceRangesKey
	trusted   = "192.0.2.0/24"
)

func (r *testApplier) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// patch changes an object by a strategic merge patch of a field manager.
func (r *testApplier) patch(o client.Object, manager, patch string) {
	r.t.Helper()
	raw := client.RawPatch(apitypes.StrategicMergePatchType, []byte(patch))
	r.check(r.client.Patch(r.t.Context(), o.DeepCopyObject().(client.Object), raw, client.FieldOwner(manager)))
}

// assertSettled fails if an object that was just applied is written again.
func (r *testApplier) assertSettled(desired client.Object) {
	r.t.Helper()
	r.writes = nil
	r.check(r.applyOne(desired))
	if len(r.writes) > 0 {
		r.t.Errorf("redundant writes: %v", r.writes)
	}
}

// service returns the desired Service for clients.
func (r *testApplier) service(access v1alpha1.APIService) *corev1.Service {
	r.t.Helper()
	r.network.Spec.API.Service = access
	return r.desired("Service", "alpha-api").(*corev1.Service)
}

func (r *testApplier) liveService(like *corev1.Service) *corev1.Service {
	r.t.Helper()
	return r.live(like).(*corev1.Service)
}

// typeDependentFields are the fields that Kubernetes allows only for some types, as patches of a user.
var typeDependentFields = []struct {
	from  corev1.ServiceType
	patch string
}{
	{clusterIP, `{}`},
	{clusterIP, `{"spec":{"externalIPs":["192.0.2.1"],"externalTrafficPolicy":"Local"}}`},
	{nodePort, `{}`},
	{nodePort, `{"spec":{"externalTrafficPolicy":"Local","ports":[{"port":9000,"nodePort":30001}]}}`},
	{loadBalancer, `{}`},
	{loadBalancer, `{"spec":{"loadBalancerSourceRanges":["` + trusted + `"]}}`},
	{loadBalancer, `{"metadata":{"annotations":{"` + rangesKey + `":"` + trusted + `"}}}`},
	{loadBalancer, `{"spec":{"loadBalancerClass":"example.com/other","loadBalancerIP":"192.0.2.1"}}`},
	{loadBalancer, `{"spec":{"allocateLoadBalancerNodePorts":false}}`},
	{loadBalancer, `{"spec":{"externalTrafficPolicy":"Local","healthCheckNodePort":30002}}`},
	{externalName, `{"spec":{"externalName":"example.com"}}`},
}

// Every type is reached from every other one, whatever a user has set on the Service.
func TestServiceTypeChanges(t *testing.T) {
	suitetest.FullOnly(t, "it needs the defaults and the validation of a real API server")
	r := newTestApplier(t, quickstart)
	desired := map[corev1.ServiceType]*corev1.Service{}
	all := []corev1.ServiceType{clusterIP, nodePort, loadBalancer}
	for _, to := range suitetest.ByTier(t, all[:1], all) {
		desired[to] = r.service(v1alpha1.APIService{Type: to})
	}

	for _, tt := range typeDependentFields {
		for to, want := range desired {
			// Some fields can only be set together with the type.
			r.check(r.applyOne(desired[clusterIP]))
			r.patch(want, "kubectl-patch", withType(t, tt.patch, tt.from))
			before := r.liveService(want)

			err := r.applyOne(want)
			got := r.liveService(want)
			switch {
			case err != nil || got.Spec.Type != to || got.UID != before.UID:
				t.Errorf("from %s with %s to %s: error %v, Service %+v", tt.from, tt.patch, to, err, got.Spec)
			case to == tt.from && got.Spec.String()+got.Annotations[rangesKey] != before.Spec.String()+before.Annotations[rangesKey]:
				t.Errorf("%s with %s has lost a field of the user: %+v", to, tt.patch, got)
			default:
				r.assertSettled(want)
			}
			r.check(r.client.Delete(t.Context(), got))
		}
	}
}

// withType adds spec.type to a patch.
func withType(t *testing.T, patch string, serviceType corev1.ServiceType) string {
	t.Helper()
	fields := map[string]map[string]any{"spec": {}}
	if err := json.Unmarshal([]byte(patch), &fields); err != nil {
		t.Fatal(err)
	}
	fields["spec"]["type"] = serviceType

	text, err := json.Marshal(fields)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A restricted load balancer of the manifest is closed without being open to all clients in between.
func TestCloseLoadBalancer(t *testing.T) {
	suitetest.FullOnly(t, "it needs the defaults and the validation of a real API server")
	r := newTestApplier(t, quickstart)
	annotations := map[string]string{rangesKey: trusted}
	open := r.service(v1alpha1.APIService{
		Type: loadBalancer, Annotations: annotations, AppProtocol: "kubernetes.io/ws",
		LoadBalancerSourceRanges: []string{trusted}, LoadBalancerClass: "example.com/internal",
	})
	r.Applier = apply.New(r.client, r.client, func(verb, _ string, _ error) {
		s := r.liveService(open).Spec
		if s.Type == loadBalancer && !slices.Equal(s.LoadBalancerSourceRanges, []string{trusted}) {
			t.Errorf("after a write (%s), the load balancer admits %v", verb, s.LoadBalancerSourceRanges)
		}
	})

	for _, to := range []corev1.ServiceType{nodePort, clusterIP} {
		r.check(r.applyOne(open))
		s := r.liveService(open).Spec
		if s.Type != loadBalancer || *s.LoadBalancerClass != "example.com/internal" || *s.Ports[0].AppProtocol != "kubernetes.io/ws" {
			t.Errorf("the Service is %+v", s)
		}

		r.check(r.applyOne(r.service(v1alpha1.APIService{Type: to, Annotations: annotations})))
		if s := r.liveService(open).Spec; s.Type != to || s.Ports[0].AppProtocol != nil {
			t.Errorf("the Service is %+v, want %s", s, to)
		}
	}

	r.check(r.applyOne(open))
	err := r.applyOne(r.service(v1alpha1.APIService{Annotations: map[string]string{"not a key": ""}}))
	if s := r.liveService(open).Spec; err == nil || s.Type != clusterIP {
		t.Errorf("with an invalid annotation, the type is %s and the error %v", s.Type, err)
	}
}

// Kubernetes refuses another class for a load balancer. The remedy in the error works.
func TestLoadBalancerClassChange(t *testing.T) {
	suitetest.FullOnly(t, "it needs the defaults and the validation of a real API server")
	r := newTestApplier(t, quickstart)
	r.check(r.applyOne(r.service(v1alpha1.APIService{Type: loadBalancer})))

	for _, class := range []string{"example.com/a", "example.com/b", ""} {
		desired := r.service(v1alpha1.APIService{Type: loadBalancer, LoadBalancerClass: class})
		err := r.applyOne(desired)
		if !apierrors.IsInvalid(err) || !strings.Contains(fmt.Sprint(err), "or delete the Service") {
			t.Errorf("the error for class %q is %v", class, err)
		}

		r.check(r.client.Delete(t.Context(), r.live(desired)))
		r.check(r.applyOne(desired))
	}
}
