package resources

import (
	"cmp"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// Files in a pod. ConfigMaps are mounted as directories, because the kubelet does not update single
// mounted files.
const (
	nodeCommand = "/usr/local/bin/node"

	genesisVolume = "genesis"
	configVolume  = "config"
	peersVolume   = "peers"
	keysVolume    = "keys"
	dataVolume    = "data"

	genesisPath = "/etc/posnet/genesis"
	configPath  = "/etc/posnet/config"
	peersPath   = "/etc/posnet/peers"
	keysPath    = "/etc/posnet/keys"
	dataPath    = "/data"
)

const (
	// runAsUser is also the group: "nonroot" of distroless images.
	runAsUser = 65532
	// keysMode allows the group of the node to read the Secret, whose files belong to root.
	keysMode = 0o440
	// terminationGracePeriodSeconds is enough to finish a block and close the store.
	terminationGracePeriodSeconds = 30
	// startupTimeoutSeconds limits the recovery of the store after a crash. Then the pod is
	// restarted.
	startupTimeoutSeconds = 600
)

// podTemplate must return the same template as earlier releases for a node whose image is in the spec. Otherwise an
// upgrade of the operator would restart it, with a template that its program may not understand.
func podTemplate(in Input, node topology.Node, terms []spreadTerm) corev1.PodTemplateSpec {
	in.Network = withOverrides(in.Network, node.Overrides)
	n, template := in.Network, in.Network.Spec.Template
	spec := podSpec(n, nodeContainer(in), terminationGracePeriodSeconds)
	if in.AssignedUser {
		UseAssignedUser(&spec)
	}
	AddPullSecrets(&spec, in.ImagePullSecrets)
	spec.Volumes = volumes(n.Name, node)
	spec.Affinity = affinity(in, terms)
	spec.TopologySpreadConstraints = template.TopologySpreadConstraints
	return corev1.PodTemplateSpec{ObjectMeta: podMeta(n, ValidatorLabels(n.Name, node.Name)), Spec: spec}
}

// podMeta adds the labels and annotations of the manifest to the labels of the operator.
func podMeta(n *v1alpha1.PosNetwork, own map[string]string) metav1.ObjectMeta {
	template := n.Spec.Template
	return metav1.ObjectMeta{Labels: labels.Merge(template.Labels, own), Annotations: template.Annotations}
}

// podSpec returns what all pods of a network have in common. They comply with the Pod Security level restricted.
func podSpec(n *v1alpha1.PosNetwork, c corev1.Container, gracePeriodSeconds int64) corev1.PodSpec {
	template := n.Spec.Template
	return corev1.PodSpec{
		ServiceAccountName:            ServiceAccountName(n.Name),
		AutomountServiceAccountToken:  ptr.To(false),
		EnableServiceLinks:            ptr.To(false),
		TerminationGracePeriodSeconds: &gracePeriodSeconds,
		SecurityContext: &corev1.PodSecurityContext{
			RunAsNonRoot:        ptr.To(true),
			RunAsUser:           ptr.To(int64(runAsUser)),
			RunAsGroup:          ptr.To(int64(runAsUser)),
			FSGroup:             ptr.To(int64(runAsUser)),
			FSGroupChangePolicy: ptr.To(corev1.FSGroupChangeOnRootMismatch),
			SeccompProfile:      &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
		Containers:        []corev1.Container{c},
		NodeSelector:      template.NodeSelector,
		Tolerations:       template.Tolerations,
		PriorityClassName: template.PriorityClassName,
		RuntimeClassName:  template.RuntimeClassName,
		ImagePullSecrets:  template.ImagePullSecrets,
	}
}

// UseAssignedUser removes user and groups from a pod of this package, for a cluster that assigns them at
// admission, as OpenShift does. Elsewhere, the node could read neither its keys nor its volume.
func UseAssignedUser(spec *corev1.PodSpec) {
	spec.SecurityContext.RunAsUser = nil
	spec.SecurityContext.RunAsGroup = nil
	spec.SecurityContext.FSGroup = nil
}

// AddPullSecrets adds pull secrets after those that a pod has. Server-side apply would reject a duplicate.
func AddPullSecrets(spec *corev1.PodSpec, names []string) {
	for _, name := range names {
		secret := corev1.LocalObjectReference{Name: name}
		if !slices.Contains(spec.ImagePullSecrets, secret) {
			spec.ImagePullSecrets = append(slices.Clip(spec.ImagePullSecrets), secret) // the list belongs to the network
		}
	}
}

// memoryLimit makes Go collect garbage before the container exceeds its limit. A tenth remains for memory that Go
// does not count. Without a limit in the manifest, the kubelet supplies that of a LimitRange or of its node.
func memoryLimit(n *v1alpha1.PosNetwork) corev1.EnvVar {
	const name = "GOMEMLIMIT"
	if limit := n.Spec.Template.Resources.Limits.Memory().Value(); limit > 0 {
		return corev1.EnvVar{Name: name, Value: strconv.FormatInt(limit-limit/10, 10)}
	}

	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{
		ResourceFieldRef: &corev1.ResourceFieldSelector{Resource: "limits.memory", Divisor: resource.MustParse("1")},
	}}
}

// environment returns the variables of the operator and of the manifest. The last one of a name applies.
func environment(n *v1alpha1.PosNetwork) []corev1.EnvVar {
	env := []corev1.EnvVar{memoryLimit(n)}
	for _, v := range n.Spec.Template.Env {
		variable := corev1.EnvVar{Name: v.Name, Value: v.Value}
		if i := slices.IndexFunc(env, func(other corev1.EnvVar) bool { return other.Name == v.Name }); i >= 0 {
			env[i] = variable
		} else {
			env = append(env, variable)
		}
	}

	return env
}

// container returns a container with the image of a network, or a default if the network has none.
func container(n *v1alpha1.PosNetwork, name, defaultImage string, command ...string) corev1.Container {
	return corev1.Container{
		Name:            name,
		Image:           cmp.Or(n.Spec.Image, defaultImage),
		ImagePullPolicy: n.Spec.Template.ImagePullPolicy,
		Command:         append([]string{nodeCommand}, command...),
		Env:             environment(n),
		Resources:       resourceRequirements(n),
		// The operator reports the last line of the log.
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
		SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: ptr.To(false),
			ReadOnlyRootFilesystem:   ptr.To(true),
			Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
}

func nodeContainer(in Input) corev1.Container {
	c := container(in.Network, "node", in.Image,
		"--genesis", genesisPath+"/"+GenesisFile, "--config", configPath+"/"+ConfigFile, "--keys", keysPath+"/"+KeysFile)
	c.Ports = containerPorts(in.Network)
	c.VolumeMounts = []corev1.VolumeMount{
		{Name: genesisVolume, MountPath: genesisPath, ReadOnly: true},
		{Name: configVolume, MountPath: configPath, ReadOnly: true},
		{Name: peersVolume, MountPath: peersPath, ReadOnly: true},
		{Name: keysVolume, MountPath: keysPath, ReadOnly: true},
		{Name: dataVolume, MountPath: dataPath},
	}
	c.StartupProbe = probe("/healthz", 1, startupTimeoutSeconds)
	c.ReadinessProbe = probe("/readyz", 2, 3)
	c.LivenessProbe = probe("/healthz", 10, 6) // restarts a node that has not responded for a minute
	return c
}

func containerPorts(n *v1alpha1.PosNetwork) []corev1.ContainerPort {
	ports := []corev1.ContainerPort{containerPort(portNameAPI, PortAPI), containerPort(portNameP2P, PortP2P), containerPort(portNameMetrics, PortMetrics)}
	if n.Spec.Console.Enabled {
		ports = append(ports, containerPort(portNameConsole, PortConsole))
	}
	return ports
}

func containerPort(name string, number int32) corev1.ContainerPort {
	return corev1.ContainerPort{Name: name, ContainerPort: number, Protocol: corev1.ProtocolTCP}
}

// resourceRequirements returns those of the manifest, or small requests by default: without any, a
// validator on a busy node gets too little CPU time and counts as offline.
func resourceRequirements(n *v1alpha1.PosNetwork) corev1.ResourceRequirements {
	r := n.Spec.Template.Resources
	if hasResources(r) {
		return r
	}
	return corev1.ResourceRequirements{Requests: corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse("25m"),
		corev1.ResourceMemory: resource.MustParse("64Mi"),
	}}
}

// probe uses the metrics port, because clients can use up the connections of the API port.
func probe(page string, periodSeconds, failures int32) *corev1.Probe {
	return &corev1.Probe{
		ProbeHandler:     corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: page, Port: intstr.FromString(portNameMetrics)}},
		PeriodSeconds:    periodSeconds,
		TimeoutSeconds:   5,
		FailureThreshold: failures,
	}
}

func volumes(network string, node topology.Node) []corev1.Volume {
	configMap := func(volume, name string) corev1.Volume {
		return corev1.Volume{Name: volume, VolumeSource: corev1.VolumeSource{
			ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}},
		}}
	}
	return []corev1.Volume{
		configMap(genesisVolume, GenesisName(network)),
		configMap(configVolume, configName(network, node)),
		configMap(peersVolume, PeersName(network)),
		{Name: keysVolume, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
			SecretName: KeysName(network, node.Name), DefaultMode: ptr.To(int32(keysMode)),
		}}},
		{Name: dataVolume, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: ClaimName(network, node.Name)},
		}},
	}
}
