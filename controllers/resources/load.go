package resources

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// loadTTL is how long the Job of a load generator remains after its pod has ended, in seconds. The operator
// finds Jobs only through their pods, and an evicted pod is gone.
const loadTTL = 5

// maxLoadNodes limits the command line of a load generator. It is twice the size of the largest network.
const maxLoadNodes = 200

// LoadName returns the name of the objects of a test's load generator.
func LoadName(test string) string { return test + "-load" }

// Load returns the Job that generates the load of a test and its NetworkPolicy. image is used if neither the test
// nor the network has one.
func Load(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest, image string) []Object {
	labels := NetworkLabels(n.Name)
	labels[v1alpha1.LabelComponent], labels[v1alpha1.LabelTest] = "load", t.Name
	labels[v1alpha1.LabelTestUID] = string(t.UID)
	m := metav1.ObjectMeta{
		Name: LoadName(t.Name), Namespace: t.Namespace, Labels: labels,
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(t, v1alpha1.GroupVersion.WithKind(v1alpha1.TestKind))},
	}
	return []Object{
		&networkingv1.NetworkPolicy{ObjectMeta: m, Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: map[string]string{v1alpha1.LabelTest: t.Name}},
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress},
			Ingress:     []networkingv1.NetworkPolicyIngressRule{{Ports: []networkingv1.NetworkPolicyPort{policyPort(corev1.ProtocolTCP, PortAPI)}}},
			Egress: []networkingv1.NetworkPolicyEgressRule{
				{
					To:    []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: podSelector(n.Name)}}},
					Ports: []networkingv1.NetworkPolicyPort{policyPort(corev1.ProtocolTCP, PortAPI)},
				},
				{Ports: dnsPorts()},
			},
		}},
		&batchv1.Job{ObjectMeta: m, Spec: batchv1.JobSpec{
			BackoffLimit:            ptr.To(int32(0)),
			TTLSecondsAfterFinished: ptr.To(int32(loadTTL)),
			Template:                corev1.PodTemplateSpec{ObjectMeta: podMeta(n, labels), Spec: loadPod(n, t, image)},
		}},
	}
}

// loadNodes returns the nodes of a network, and those that the steps of a test add. The command line of a running
// generator cannot change, so it gets them all at its start. It skips the nodes that do not exist.
func loadNodes(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest) []string {
	names := topology.ValidatorNames(&n.Spec)
	for _, s := range t.Spec.Steps {
		var edit v1alpha1.PosNetworkSpec
		if s.Apply == nil || json.Unmarshal(s.Apply.Raw, &edit) != nil { // a test with an invalid edit gets no load
			continue
		}

		for _, name := range topology.ValidatorNames(&edit) {
			if len(names) < maxLoadNodes && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

func loadPod(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest, image string) corev1.PodSpec {
	command := []string{"load", "--rate", strconv.Itoa(int(t.Spec.Load.Rate)), "--listen", portSuffix(PortAPI)}
	if size := t.Spec.Load.DataBytes; size > 0 { // a generator of 0.10.0 exits at this flag, instead of sending no data
		command = append(command, "--data-bytes", strconv.Itoa(int(size)))
	}
	for _, v := range loadNodes(n, t) {
		command = append(command, NodeAddress(n, v))
	}
	c := container(withLoadSettings(n, t.Spec.Load), "load", image, command...)
	c.Ports = []corev1.ContainerPort{containerPort(portNameAPI, PortAPI)}
	spec := podSpec(n, c, 1)
	spec.RestartPolicy = corev1.RestartPolicyNever // the accounts are in memory
	if a := n.Spec.Template.Affinity; a != nil && a.NodeAffinity != nil {
		// The other rules distribute validators, and could leave no node for this pod.
		spec.Affinity = &corev1.Affinity{NodeAffinity: a.NodeAffinity}
	}
	return spec
}

// withLoadSettings returns the network as the load generator sees it: with its own image and resources.
func withLoadSettings(n *v1alpha1.PosNetwork, load *v1alpha1.TestLoad) *v1alpha1.PosNetwork {
	own := *n
	own.Spec.Image = cmp.Or(load.Image, n.Spec.Image)
	own.Spec.Template.Resources = ptr.Deref(load.Resources, n.Spec.Template.Resources)

	return &own
}
