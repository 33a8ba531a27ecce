package lifecycle

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestObsoleteValidator(t *testing.T) {
	type input struct {
		*fixture
		nodes []topology.Node
		chain *stakeplan.Chain
	}
	const all = "alpha-d alpha-d-keys data-alpha-d-0"

	for name, tt := range map[string]struct {
		change func(*input)
		want   string
	}{
		"it has left":                {func(*input) {}, all},
		"the policy is Retain":       {func(in *input) { in.Network.Spec.Storage.WhenDeleted = v1alpha1.RetainVolumes }, "alpha-d"},
		"there is no policy":         {func(in *input) { in.Network.Spec.Storage.WhenDeleted = "" }, "alpha-d"},
		"the chain is unknown":       {func(in *input) { in.chain = nil }, ""},
		"it is on the chain":         {func(in *input) { in.chain.Set.Validators = []message.Validator{{Name: "d"}} }, ""},
		"it is in the spec":          {func(in *input) { in.Network.Spec.Validators[0].Name = "d" }, ""},
		"its node is needed":         {func(in *input) { in.nodes[0].Name = "d" }, ""},
		"its StatefulSet is foreign": {func(in *input) { in.orphan("alpha-d") }, "alpha-d-keys data-alpha-d-0"},
		"a user has copied its keys": {func(in *input) { add(in.fixture, &corev1.Secret{}, "alpha-d-keys-copy", "d") }, all},
	} {
		in := input{newFixture(), []topology.Node{{Name: "a"}}, &stakeplan.Chain{}}
		in.Network.Spec.Storage.WhenDeleted = v1alpha1.DeleteVolumes
		desired := slices.Clone(in.Objects[1:]) // the operator cannot render a Secret of the authority that is damaged
		in.addValidator("d")

		tt.change(&in)
		wantNames(t, name, in.Obsolete(desired, in.nodes, in.chain), tt.want)
	}
}

func TestObsoleteConfiguration(t *testing.T) {
	const old = "alpha-a-config-0123456789"
	mount := func(name string) []corev1.Volume {
		source := &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}}
		return []corev1.Volume{{Name: "data"}, {VolumeSource: corev1.VolumeSource{ConfigMap: source}}}
	}

	for name, tt := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"nothing mounts it":      {unchanged, old},
		"the pod mounts another": {func(f *fixture) { f.Pods["a"].Spec.Volumes = mount("other") }, old},
		"no pod and no StatefulSet": {func(f *fixture) {
			clear(f.Pods)
			clear(f.StatefulSets)
		}, old},
		"the pod mounts it":       {func(f *fixture) { f.Pods["a"].Spec.Volumes = mount(old) }, ""},
		"the template mounts it":  {func(f *fixture) { f.StatefulSets["a"].Spec.Template.Spec.Volumes = mount(old) }, ""},
		"the status is outdated":  {func(f *fixture) { f.StatefulSets["a"].Generation++ }, ""},
		"a rollout is incomplete": {func(f *fixture) { f.StatefulSets["a"].Status.UpdateRevision = "new" }, ""},
		"it is foreign":           {func(f *fixture) { f.orphan(old) }, ""},
	} {
		f := newFixture()
		desired := slices.Clone(f.Objects)
		add(f, &corev1.ConfigMap{}, old, "a")

		tt.change(f)
		wantNames(t, name, f.Obsolete(desired, nil, nil), tt.want)
	}
}

func TestObsoleteBudgets(t *testing.T) {
	f := newFixture()
	others := slices.Clone(f.Objects)
	desired := []resources.Object{add(f, &policyv1.PodDisruptionBudget{}, "alpha-a", "a")}
	add(f, &policyv1.PodDisruptionBudget{}, "alpha-b", "b") // its StatefulSet has the same name
	add(f, &policyv1.PodDisruptionBudget{}, "alpha-c", "c").OwnerReferences = nil
	add(f, &corev1.Service{}, "alpha-api", "")

	wantNames(t, "only budgets", f.ObsoleteBudgets(desired), "alpha-b")
	wantNames(t, "all objects", f.Obsolete(append(others, desired...), nil, nil), "alpha-api alpha-b")
}

func TestCopiesAreNotExpected(t *testing.T) {
	for _, tt := range []struct {
		o               resources.Object
		name, validator string
	}{
		{&corev1.Secret{}, "alpha-authority", ""},
		{&corev1.ConfigMap{}, "alpha-genesis", ""},
		{&corev1.ConfigMap{}, "alpha-peers", ""},
		{&corev1.Service{}, "alpha-nodes", ""},
		{&corev1.Service{}, "alpha-api", ""},
		{&corev1.ServiceAccount{}, "alpha-node", ""},
		{&networkingv1.NetworkPolicy{}, "alpha", ""},
		{&policyv1.PodDisruptionBudget{}, "alpha", ""},
		{&policyv1.PodDisruptionBudget{}, "alpha-a", "a"},
		{&appsv1.StatefulSet{}, "alpha-a", "a"},
		{&corev1.Pod{}, "alpha-a-0", "a"},
		{&corev1.Secret{}, "alpha-a-keys", "a"},
		{&corev1.ConfigMap{}, "alpha-a-config", "a"},
		{&corev1.ConfigMap{}, "alpha-a-config-0123456789", "a"},
		{&corev1.PersistentVolumeClaim{}, "data-alpha-a-0", "a"},
	} {
		for name, want := range map[string]bool{tt.name: true, tt.name + "-copy": false, "-config": false} {
			if got := hasExpectedName("alpha", add(newFixture(), tt.o, name, tt.validator)); got != want {
				t.Errorf("%T %s: got %t, want %t", tt.o, name, got, want)
			}
		}
	}
}
