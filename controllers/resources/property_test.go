package resources_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
	psa "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest"
)

// drawNetwork returns a random valid network. Its names have few different letters, which makes
// conflicts likely.
func drawNetwork(rt *rapid.T) *v1alpha1.PosNetwork {
	label := func(first string) *rapid.Generator[string] {
		return rapid.StringMatching(first + `([-a0]{0,22}[a0])?`)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: %s}\nspec:\n", label("a").Draw(rt, "network"))
	text.WriteString("  validators:\n")
	taken, minStake := map[string]bool{}, int64(1)
	for _, name := range rapid.SliceOfN(rapid.OneOf(label("[a0]"), rapid.SampledFrom([]string{"a", "a-0", "a-0-0", "keys", "authority", "node"})), 1, 6).Draw(rt, "validators") {
		replicas := rapid.IntRange(0, 12).Draw(rt, "replicas") // 0: not set
		names := []string{name}
		for i := 1; i < replicas; i++ {
			names = append(names, fmt.Sprintf("%s-%d", name, i))
		}
		if slices.ContainsFunc(names, func(n string) bool { return taken[n] }) {
			continue
		}
		for _, n := range names {
			taken[n] = true
		}
		fmt.Fprintf(&text, "  - {name: %q, stake: %d", name, rapid.Int64Range(minStake, 9).Draw(rt, "stake"))
		minStake = 0 // the others may be full nodes
		if replicas > 0 {
			fmt.Fprintf(&text, ", replicas: %d", replicas)
		}
		text.WriteString("}\n")
	}
	fmt.Fprintf(&text, "  console: {enabled: %v}\n  disruption: {allowQuorumLoss: %v}\n  storage: {whenDeleted: %s}\n",
		rapid.Bool().Draw(rt, "console"), rapid.Bool().Draw(rt, "allowQuorumLoss"), rapid.SampledFrom([]string{"Retain", "Delete"}).Draw(rt, "whenDeleted"))
	n, err := manifest.Read("drawn", strings.NewReader(text.String()))
	if err != nil {
		rt.Fatalf("%v\n%s", err, text.String())
	}
	own := rapid.SampledFrom([]string{"team", v1alpha1.LabelNetwork, v1alpha1.LabelValidator, v1alpha1.LabelName, v1alpha1.LabelComponent})
	n.Spec.Template.Labels = rapid.MapOf(own, rapid.Just("custom")).Draw(rt, "labels")
	n.Spec.Template.Annotations = rapid.MapOf(own, rapid.Just("custom")).Draw(rt, "annotations")
	return withServerFields(n)
}

func TestGeneratedManifests(t *testing.T) {
	restricted, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(rt *rapid.T) {
		n := drawNetwork(rt)
		in := input(t, n)
		o := objects(t, in)
		checkNames(rt, o)
		checkMetadata(rt, n, o)
		for _, v := range o.Validators {
			checkPod(rt, restricted, in, v)
		}
		checkSelectors(rt, n, o)
	})
}

// checkNames checks that names are unique and valid.
func checkNames(rt *rapid.T, o *resources.Objects) {
	seen := map[string]bool{}
	once := func(kind, name string, wrong []string) {
		if id := kind + " " + name; seen[id] {
			rt.Fatalf("there are two of %s", id)
		} else if seen[id] = true; len(wrong) > 0 {
			rt.Fatalf("%s: %v", id, wrong)
		}
	}
	for _, one := range o.All() {
		kind, name := one.GetObjectKind().GroupVersionKind().Kind, one.GetName()
		switch one.(type) {
		case *corev1.Service:
			once(kind, name, validation.IsDNS1035Label(name))
		case *appsv1.StatefulSet:
			once(kind, name, validation.IsDNS1123Label(name))
			// A label of the pod contains the name of the set, a dash and a hash of up to ten
			// digits.
			if len(name) > 63-11 {
				rt.Fatalf("the StatefulSet %s has a name of %d characters", name, len(name))
			}
			once("Pod", name+"-0", validation.IsDNS1123Label(name+"-0"))
		default:
			once(kind, name, validation.IsDNS1123Subdomain(name))
		}
	}
}

func checkMetadata(rt *rapid.T, n *v1alpha1.PosNetwork, o *resources.Objects) {
	for _, one := range o.All() {
		kind := one.GetObjectKind().GroupVersionKind()
		if kind.Kind == "" || kind.Version == "" || one.GetNamespace() != n.Namespace {
			rt.Fatalf("%T %s: kind %v, namespace %q", one, one.GetName(), kind, one.GetNamespace())
		}
		for key, value := range one.GetLabels() {
			if wrong := append(validation.IsQualifiedName(key), validation.IsValidLabelValue(value)...); len(wrong) > 0 {
				rt.Fatalf("%s %s: label %s=%s: %v", kind.Kind, one.GetName(), key, value, wrong)
			}
		}
		l := one.GetLabels()
		if l[v1alpha1.LabelNetwork] != n.Name || l[v1alpha1.LabelManagedBy] != resources.ManagedBy || l[v1alpha1.LabelName] != "posnet" {
			rt.Fatalf("%s %s: labels %v", kind.Kind, one.GetName(), l)
		}
		_, isSecret := one.(*corev1.Secret)
		_, isClaim := one.(*corev1.PersistentVolumeClaim)
		retained := isSecret || isClaim || one.GetName() == resources.GenesisName(n.Name)
		owned := metav1.IsControlledBy(one, n)
		if want := !retained || n.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes; owned != want {
			rt.Fatalf("%s %s is deleted with its network: %v, want %v", kind.Kind, one.GetName(), owned, want)
		}
		if !owned {
			checkGitOps(rt, one)
		} else if !retained && l[v1alpha1.LabelInstance] != n.Name {
			rt.Fatalf("%s %s: labels %v", kind.Kind, one.GetName(), l)
		}
	}
}

// checkGitOps checks that GitOps tools do not prune an object without an owner. Argo CD regards an
// object with the label app.kubernetes.io/instance as part of the application with that name, and
// prunes it if the sources do not contain it.
func checkGitOps(rt *rapid.T, o resources.Object) {
	a := o.GetAnnotations()
	if _, tracked := o.GetLabels()[v1alpha1.LabelInstance]; tracked ||
		!strings.Contains(a["argocd.argoproj.io/sync-options"], "Prune=false") || a["kustomize.toolkit.fluxcd.io/prune"] != "disabled" {
		rt.Fatalf("%T %s may be pruned: labels %v, annotations %v", o, o.GetName(), o.GetLabels(), a)
	}
}

// checkPod checks that the pod complies with the Pod Security level restricted, and mounts its
// objects.
func checkPod(rt *rapid.T, restricted policy.Evaluator, in resources.Input, v resources.Validator) {
	pod := v.StatefulSet.Spec.Template
	level := psa.LevelVersion{Level: psa.LevelRestricted, Version: psa.LatestVersion()}
	if result := policy.AggregateCheckResults(restricted.EvaluatePod(level, &pod.ObjectMeta, &pod.Spec)); !result.Allowed {
		rt.Fatalf("%s: %s", v.StatefulSet.Name, result.ForbiddenDetail())
	}
	mounted := map[string]bool{}
	for _, volume := range pod.Spec.Volumes {
		switch {
		case volume.Secret != nil:
			mounted[volume.Secret.SecretName] = true
		case volume.ConfigMap != nil:
			mounted[volume.ConfigMap.Name] = true
		case volume.PersistentVolumeClaim != nil:
			mounted[volume.PersistentVolumeClaim.ClaimName] = true
		}
	}
	for _, name := range []string{v.Keys.Name, v.Config.Name, v.Claim.Name, resources.GenesisName(in.Network.Name), resources.PeersName(in.Network.Name)} {
		if !mounted[name] || len(mounted) != 5 {
			rt.Fatalf("%s mounts %v", v.StatefulSet.Name, mounted)
		}
	}
	k, err := resources.ReadKeys(v.Keys)
	if err != nil || !reflect.DeepEqual(k, in.Keys[v.Name]) {
		rt.Fatalf("the keys of %s read back as %v, error %v", v.Name, k, err)
	}
}

// checkSelectors checks that each pod is selected by one StatefulSet and both Services, and that of a
// validator by one budget.
func checkSelectors(rt *rapid.T, n *v1alpha1.PosNetwork, o *resources.Objects) {
	for _, v := range o.Validators {
		pod := labels.Set(v.StatefulSet.Spec.Template.Labels)
		count := map[string]int{}
		for _, one := range o.All() {
			var selector *metav1.LabelSelector
			switch one := one.(type) {
			case *appsv1.StatefulSet:
				selector = one.Spec.Selector
			case *policyv1.PodDisruptionBudget:
				selector = one.Spec.Selector
			case *corev1.Service:
				selector = metav1.SetAsLabelSelector(one.Spec.Selector)
			default:
				continue
			}
			s, err := metav1.LabelSelectorAsSelector(selector)
			if err != nil {
				rt.Fatal(err)
			}
			if s.Matches(pod) {
				count[fmt.Sprintf("%T", one)]++
			}
		}
		budgets := 1
		if v.Role == resources.RoleFullNode {
			budgets = 0
		}
		if count["*v1.StatefulSet"] != 1 || count["*v1.PodDisruptionBudget"] != budgets || count["*v1.Service"] != 2 {
			rt.Fatalf("%s of %s is selected by %v", v.Name, n.Name, count)
		}
	}
}
