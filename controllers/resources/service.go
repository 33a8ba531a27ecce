package resources

import (
	"cmp"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Names of the ports, in containers and Services.
const (
	portNameAPI     = "api"
	portNameConsole = "console"
	portNameP2P     = "p2p"
	portNameMetrics = "metrics"
)

// nodesService is headless: it provides the DNS names of pods, including those that are not ready,
// because validators must connect to each other to become ready.
func nodesService(n *v1alpha1.PosNetwork) *corev1.Service {
	s := service(n, NodesName(n.Name), servicePort(portNameAPI, PortAPI), servicePort(portNameP2P, PortP2P), servicePort(portNameMetrics, PortMetrics))
	s.Spec.ClusterIP = corev1.ClusterIPNone
	s.Spec.PublishNotReadyAddresses = true
	return s
}

// apiService is for clients. It selects full nodes while one of them is ready, so that client load
// does not delay votes, and otherwise all nodes that have caught up. If the network allows guests, it
// selects validators, because only these can host guests. It can forward to all nodes of another
// network.
func apiService(in Input) *corev1.Service {
	n := in.Network
	ports := []corev1.ServicePort{servicePort(portNameAPI, PortAPI)}
	if n.Spec.Console.Enabled {
		ports = append(ports, servicePort(portNameConsole, PortConsole))
	}
	s := service(n, APIName(n.Name), ports...)
	configureAccess(s, n.Spec.API.Service)
	s.Spec.Selector = podSelector(cmp.Or(n.Spec.API.ForwardTo, n.Name))
	switch {
	case n.Spec.API.ForwardTo != "", len(in.Budget.FullNodes) == 0:
	case n.Spec.Console.Guests:
		s.Spec.Selector[v1alpha1.LabelRole] = RoleValidator
	case in.FullNodeReady:
		s.Spec.Selector[v1alpha1.LabelRole] = RoleFullNode
	}
	return s
}

// configureAccess applies spec.api.service to a Service whose first port is that of the API.
func configureAccess(s *corev1.Service, access v1alpha1.APIService) {
	s.Annotations = maps.Clone(access.Annotations)
	s.Spec.Type = cmp.Or(access.Type, s.Spec.Type)
	if access.AppProtocol != "" {
		s.Spec.Ports[0].AppProtocol = &access.AppProtocol
	}

	if s.Spec.Type != corev1.ServiceTypeLoadBalancer {
		// The API server would reject the Service, and an existing load balancer would stay open.
		delete(s.Annotations, corev1.AnnotationLoadBalancerSourceRangesKey)
		return
	}

	s.Spec.LoadBalancerSourceRanges = access.LoadBalancerSourceRanges
	if access.LoadBalancerClass != "" {
		s.Spec.LoadBalancerClass = &access.LoadBalancerClass
	}
}

func service(n *v1alpha1.PosNetwork, name string, ports ...corev1.ServicePort) *corev1.Service {
	return &corev1.Service{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: meta(n, name, NetworkLabels(n.Name)),
		Spec: corev1.ServiceSpec{
			Type:     corev1.ServiceTypeClusterIP,
			Selector: podSelector(n.Name),
			Ports:    ports,
		},
	}
}

func servicePort(name string, number int32) corev1.ServicePort {
	p := corev1.ServicePort{Name: name, Protocol: corev1.ProtocolTCP, Port: number, TargetPort: intstr.FromString(name)}
	if name == portNameConsole {
		// The console writes first. A mesh would wait for bytes of the client to detect the protocol.
		p.AppProtocol = new("tcp")
	}
	return p
}
