package cluster

import (
	"maps"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/inherit"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

func TestExperimentTakesNoClientsOfAService(t *testing.T) {
	const (
		template = "template: {labels: {app: chain}}, "
		load     = "load: {rate: 1}, "
	)

	for name, tt := range map[string]struct {
		spec, test, step string
		selector         string
		isRefused        bool
	}{
		"a label of the template":    {spec: template, selector: "app=chain", isRefused: true},
		"a validator":                {selector: "posnet.dev/validator=ann", isRefused: true},
		"all pods of posnet":         {selector: "app.kubernetes.io/name=posnet", isRefused: true},
		"the load":                   {test: load, selector: "app.kubernetes.io/component=load", isRefused: true},
		"another validator":          {selector: "posnet.dev/validator=ben"},
		"another value":              {spec: template, selector: "app=shop"},
		"a test without a load":      {selector: "app.kubernetes.io/component=load"},
		"labels of different pods":   {test: load, selector: "app.kubernetes.io/component=load,posnet.dev/validator=ann"},
		"only the original":          {spec: template, selector: "app=chain,posnet.dev/network=study"},
		"a Service with no selector": {spec: template},
		"an inherited label, and one of all networks": {
			spec: "inheritedMetadata: {labels: {app: chain}}, ", selector: "app=chain,posnet.dev/validator=ann", isRefused: true,
		},
		"a validator that a step adds": {
			step: ", apply: {validators: [{name: ben, stake: 1}]}", selector: "posnet.dev/validator=ben", isRefused: true,
		},
		"a label that a step adds": {
			step: ", apply: {validators: [{name: ann, template: {labels: {app: chain}}}]}", selector: "app=chain", isRefused: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
				var err error
				if m.selector, err = labels.ConvertSelectorToLabelsMap(tt.selector); err != nil {
					t.Fatal(err)
				}
				m.files = strings.NewReplacer(
					"spec: {validators", "spec: {"+tt.spec+"validators", "steps:", tt.test+"steps:", "for: 10s", "for: 10s"+tt.step,
				).Replace(study)

				if !tt.isRefused {
					m.run("--runs 1", 0)
					return
				}
				m.run("--runs 1", usage.ExitUnknown, "own", tt.selector)
				m.expectRequests(changes, "")
			})
		})
	}
}

func TestExternalNameIgnoresItsSelector(t *testing.T) {
	pod := labels.Set{"app": "chain"}

	if selectsAny(&corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, Selector: pod}, []labels.Set{pod}) {
		t.Error("the Service selects the pod")
	}
}

const labeledNetwork = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: study}
spec:
  inheritedMetadata: {labels: {a: inherited, b: inherited, c: inherited}}
  template: {labels: {b: template, c: template}}
  validators:
    - {name: ann, stake: 1, replicas: 2, template: {labels: {c: own}}}
    - {name: archive, stake: 0}
`

func TestPodLabelsAreThoseOfTheOperator(t *testing.T) {
	n, err := manifest.Read("study", strings.NewReader(labeledNetwork))
	if err != nil {
		t.Fatal(err)
	}

	var want []labels.Set
	for _, pod := range podsOfOperator(t, n) {
		inherit.Add(pod, n.Spec.InheritedMetadata, pod)
		maps.DeleteFunc(pod.Labels, func(_, value string) bool { return value == n.Name })
		want = append(want, pod.Labels)
	}

	if got := append(nodeLabels(&n.Spec), podLabels(&n.Spec, "load")); !slices.EqualFunc(got, want, labels.Equals) {
		t.Errorf("the labels are\n%v\nbut the operator sets\n%v", got, want)
	}
}

// podsOfOperator returns the pods of the nodes, and that of the load. The name and the UID of the test are the network's name.
func podsOfOperator(t *testing.T, n *v1alpha1.PosNetwork) (pods []*corev1.PodTemplateSpec) {
	key := func(name string) types.PublicKey { return types.NewPrivateKey(types.SumHash([]byte(name))).Public() }

	in := topology.Input{Name: n.Name, Spec: &n.Spec, Keys: map[string]topology.Keys{}, Authority: key("authority"), Time: 1}
	state := converge.State{Spec: &n.Spec, IsStarting: true}
	for _, v := range topology.Validators(&n.Spec) {
		in.Keys[v.Name] = topology.Keys{Sign: key(v.Name), VRF: key(v.Name + "/vrf")}
		state.Validators = append(state.Validators, converge.Validator{Name: v.Name, Stake: v.Stake, IsNew: true})
	}
	in.HostConfigs = resources.HostConfigs(n, in.Keys)

	nodes, err := topology.New(in)
	if err != nil {
		t.Fatal(err)
	}
	budget := converge.Step(state, new(converge.Memory), converge.Cluster).Budget
	objects, err := resources.New(resources.Input{Network: n, Topology: nodes, Genesis: nodes.Genesis, Image: "node", Budget: *budget})
	if err != nil {
		t.Fatal(err)
	}

	for _, v := range objects.Validators {
		pod := &v.StatefulSet.Spec.Template
		pod.Labels[appsv1.PodIndexLabel] = "0" // Kubernetes adds it
		pods = append(pods, pod)
	}

	test := &v1alpha1.PosTest{Name: "study", UID: "study", Spec: v1alpha1.PosTestSpec{Load: &v1alpha1.TestLoad{Rate: 1}}}
	for _, object := range resources.Load(n, test, "node") {
		if job, isJob := object.(*batchv1.Job); isJob {
			pods = append(pods, &job.Spec.Template)
		}
	}
	return pods
}
