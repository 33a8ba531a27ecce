package hosts

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func newNode(ready corev1.ConditionStatus, taints ...corev1.Taint) *corev1.Node {
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: "x", Labels: map[string]string{corev1.LabelTopologyZone: "east"}},
		Spec:       corev1.NodeSpec{Taints: taints},
		Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{
			{Type: corev1.NodeMemoryPressure, Status: corev1.ConditionUnknown},
			{Type: corev1.NodeDiskPressure, Status: corev1.ConditionTrue},
			{Type: corev1.NodeReady, Status: ready},
		}},
	}
}

func tainted(key string, effect corev1.TaintEffect) Host {
	return FromNode(newNode("True", corev1.Taint{Key: key, Value: "5", Effect: effect}))
}

func cordoned(ready corev1.ConditionStatus) Host {
	n := newNode(ready)
	n.Spec.Unschedulable = true

	return FromNode(n)
}

func TestStatesOfAHost(t *testing.T) {
	type state struct{ admits, isClosed, isDraining, isLost bool }
	open, drained, lost := state{admits: true}, state{isClosed: true, isDraining: true}, state{isClosed: true, isLost: true}

	for name, tt := range map[string]struct {
		host Host
		want state
	}{
		"unknown":         {Host{Name: "x"}, state{}},
		"ready":           {FromNode(newNode("True")), open},
		"not ready":       {FromNode(newNode("False")), state{isClosed: true}},
		"new":             {FromNode(&corev1.Node{}), state{isClosed: true}},
		"silent":          {FromNode(newNode("Unknown")), lost},
		"gone":            {Host{Health: Gone}, lost},
		"cordoned":        {cordoned("True"), drained},
		"just uncordoned": {tainted(corev1.TaintNodeUnschedulable, "NoSchedule"), open},
		"Karpenter":       {tainted("karpenter.sh/disrupted", "NoSchedule"), drained},
		"older Karpenter": {tainted("karpenter.sh/disruption", "NoSchedule"), drained},
		"the autoscaler":  {tainted("ToBeDeletedByClusterAutoscaler", "NoSchedule"), drained},
		"its candidate":   {tainted("DeletionCandidateOfClusterAutoscaler", "PreferNoSchedule"), open},
		"another taint":   {tainted("gpu", "NoExecute"), state{isClosed: true}},
	} {
		_, isClosed := tt.host.Closure(nil)
		if got := (state{tt.host.Admits(nil), isClosed, tt.host.IsDraining(), tt.host.IsLost()}); got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}

func TestTimesDoNotChangeAHost(t *testing.T) {
	n := newNode("True", corev1.Taint{Key: "gpu"})
	before := FromNode(n)

	later := metav1.Unix(1000, 0)
	n.Status.Conditions[2].LastHeartbeatTime = later
	n.Spec.Taints[0].TimeAdded = &later
	if after := FromNode(n); !reflect.DeepEqual(before, after) || after.Zone != "east" {
		t.Errorf("got %+v, and then %+v", before, after)
	}
}

func TestTolerations(t *testing.T) {
	for toleration, want := range map[corev1.Toleration]bool{
		{Operator: "Exists"}:                       true,
		{Operator: "Exists", Effect: "NoSchedule"}: true,
		{Operator: "Exists", Effect: "NoExecute"}:  false,
		{Key: "other", Operator: "Exists"}:         false,
		{Key: "gpu", Value: "5"}:                   true,
		{Key: "gpu", Value: "6"}:                   false,
		{Key: "gpu", Operator: "Lt", Value: "6"}:   true,
		{Key: "gpu", Operator: "Lt", Value: "5"}:   false,
		{Key: "gpu", Operator: "Gt", Value: "4"}:   true,
		{Key: "gpu", Operator: "Gt", Value: "5"}:   false,
	} {
		if got := tainted("gpu", "NoSchedule").Admits([]corev1.Toleration{toleration}); got != want {
			t.Errorf("%+v: got %t", toleration, got)
		}
	}
}

// minikube's provisioner creates such volumes.
func TestDirectoryOfAHostIsLocalWithoutAnAffinity(t *testing.T) {
	var v corev1.PersistentVolume
	v.Spec.HostPath = &corev1.HostPathVolumeSource{Path: "/data"}

	kind, pin := VolumeOf(&v, "x")
	if kind != LocalVolume || !pin.Selects(Host{Name: "x"}) || pin.Selects(Host{Name: "y"}) {
		t.Errorf("got %v on %+v", kind, pin)
	}
}

func TestVolumeOf(t *testing.T) {
	type terms = []corev1.NodeSelectorTerm
	term := func(key string, operator corev1.NodeSelectorOperator, values ...string) corev1.NodeSelectorTerm {
		return corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: key, Operator: operator, Values: values}}}
	}
	const hostname = corev1.LabelHostname

	for name, tt := range map[string]struct {
		terms terms
		want  Volume
	}{
		"no affinity":             {nil, MovableVolume},
		"a zone":                  {terms{term(corev1.LabelTopologyZone, "In", "east")}, MovableVolume},
		"a host name":             {terms{term(hostname, "In", "x.internal")}, LocalVolume},
		"the name of a Node":      {terms{{MatchFields: term("metadata.name", "In", "y").MatchExpressions}}, LocalVolume},
		"the label of a driver":   {terms{term("topology.topolvm.io/node", "In", "x")}, LocalVolume},
		"replicas on two hosts":   {terms{term(hostname, "In", "x", "y")}, MovableVolume},
		"the same with two terms": {terms{term(hostname, "In", "x"), term(hostname, "In", "y")}, MovableVolume},
		"all hosts but one":       {terms{term(hostname, "NotIn", "y")}, MovableVolume},
	} {
		var v corev1.PersistentVolume
		if tt.terms != nil {
			v.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: tt.terms}}
		}

		if got, _ := VolumeOf(&v, "x"); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
