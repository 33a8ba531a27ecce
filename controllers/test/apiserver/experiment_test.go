package apiserver

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// study names the network alpha, which exists in each experimentEnv with another spec.
const study = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: alpha}
spec:
  validators: [{name: ann, stake: 3}]
  api: {service: {type: NodePort}}
` + activeBuilder + `---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: study}
spec:
  network: alpha
  load: {rate: 10}
  measures: {height: height}
  steps: [{name: measure, until: "blocks >= 2 && load.committed >= 1", for: 5m}]
`

// experimentEnv is a namespace with the network alpha. It has no operator at first.
type experimentEnv struct {
	pluginEnv
	file string // has the study
}

func newExperimentEnv(t *testing.T) experimentEnv {
	t.Helper()
	suitetest.NeedProgram(t, "kubectl")
	suitetest.DependOnSources(t, "config")

	r := experimentEnv{pluginEnv{testEnv: newEnvWithoutOperator(t)}, filepath.Join(t.TempDir(), "study.yaml")}
	r.kubeconfig = testkube.Shared().Kubeconfig(t)
	r.context = leaveContext(t, r.kubeconfig)
	r.apply("alpha", singleValidator)

	if err := os.WriteFile(r.file, []byte(study), 0o600); err != nil {
		t.Fatal(err)
	}
	return r
}

func (r experimentEnv) command(flags string) string { return "test -f " + r.file + " " + flags }

// editRules returns those of the cluster role edit. This cluster lacks the controller that aggregates them.
func (r experimentEnv) editRules() (rules []rbacv1.PolicyRule) {
	for _, name := range []string{"system:aggregate-to-edit", "system:aggregate-to-view"} {
		role := &rbacv1.ClusterRole{Name: name}
		r.exists(role)
		rules = append(rules, role.Rules...)
	}

	text, err := os.ReadFile("../../../config/rbac/user_roles.yaml")
	for one := range strings.SplitSeq(string(text), "\n---\n") {
		var role rbacv1.ClusterRole
		err = errors.Join(err, yaml.Unmarshal([]byte(one), &role))
		rules = append(rules, role.Rules...)
	}
	if err != nil {
		r.t.Fatal(err)
	}
	return rules
}

// inventory names all objects of the namespace but Events, with what a replacement or an edit would change.
func (r experimentEnv) inventory() (names []string) {
	cluster := testkube.Shared()

	for _, o := range cluster.Objects(r.t, cluster.KindsInUse(r.t, r.namespace, nil), client.InNamespace(r.namespace)) {
		if o.GetKind() != "Event" {
			names = append(names, fmt.Sprintln(o.GetKind(), o.GetName(), o.GetUID(), o.GetGeneration()))
		}
	}
	return names
}

// expectNoRun requires that a function creates no test, not even for a moment. A run begins with its test.
func (r experimentEnv) expectNoRun(run func()) {
	r.t.Helper()
	tests := r.watch(&v1alpha1.PosTestList{}, fields.Everything())
	defer tests.Stop()

	run()

	r.createTest("marker", "  network: none\n")
	if first, _ := (<-tests.ResultChan()).Object.(*v1alpha1.PosTest); first == nil || first.Name != "marker" {
		r.t.Errorf("the first test is %+v", first)
	}
}

// results returns the rows in the output of -o json.
func results(t *testing.T, output string) []map[string]any {
	t.Helper()

	var printed struct {
		Status struct {
			Results []map[string]any `json:"results"`
		} `json:"status"`
	}
	if err := json.Unmarshal([]byte(output), &printed); err != nil {
		t.Fatalf("%v in\n%s", err, output)
	}
	return printed.Status.Results
}

func TestExperiment(t *testing.T) {
	t.Parallel()
	r := newExperimentEnv(t)
	r.startRealTimeOperator()
	r.awaitReady("alpha")

	editor := r.asUser(r.editRules()...)
	before := r.inventory()

	const flags = "--vary validators.ann.stake=4,5 -o json --csv "
	laptop := r.newShell()
	ofCluster, ofLaptop := filepath.Join(laptop.Dir, "cluster.csv"), filepath.Join(laptop.Dir, "laptop.csv")

	rows := results(t, editor.run(r.command(flags+ofCluster), 0))
	isTemporaryPod := func(o string) bool { return strings.HasPrefix(o, "Pod ") && !slices.Contains(before, o) }
	if now := r.inventory(); slices.ContainsFunc(now, isTemporaryPod) {
		t.Errorf("the command has ended before its pods:\n%s", now)
	}
	await.NoError(t, "the namespace has its earlier objects", func() error {
		if now := r.inventory(); !slices.Equal(now, before) {
			return fmt.Errorf("it has\n%s\nand had\n%s", now, before)
		}
		return nil
	})

	t.Log("the rows are like those of a laptop")
	want := results(t, laptop.run("posnet "+r.command(flags+ofLaptop)))
	shape := func(row map[string]any) string {
		var figures []string
		if row["step"] == "measure" { // those of the final check depend on how many blocks it happens to see
			figures = slices.Sorted(maps.Keys(row))
		}
		return fmt.Sprint(row["test"], row["settings"], row["run"], row["step"], row["verdict"], row["stake"], figures)
	}
	if !slices.EqualFunc(rows, want, func(a, b map[string]any) bool { return shape(a) == shape(b) }) || len(rows) != 4 {
		t.Errorf("the rows are\n%v\nand on a laptop\n%v", rows, want)
	}
	if a, b := laptop.run("head -n 1 "+ofCluster), laptop.run("head -n 1 "+ofLaptop); a != b {
		t.Errorf("the columns are\n%sand on a laptop\n%s", a, b)
	}
}

func TestExperimentWaitsForAQuota(t *testing.T) {
	t.Parallel()
	r := newExperimentEnv(t)
	r.startRealTimeOperator()

	quota := &corev1.ResourceQuota{ObjectMeta: r.objectMeta("one-network")}
	quota.Spec.Hard = corev1.ResourceList{"count/posnetworks.posnet.dev": resource.MustParse("1")}
	r.create(quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: quota.Spec.Hard} // as the quota controller does
	if err := r.client.Status().Update(t.Context(), quota); err != nil {
		t.Fatal(err)
	}
	r.awaitRefusal(singleValidator, "exceeded quota")

	tests := r.watch(&v1alpha1.PosTestList{}, fields.Everything())
	defer tests.Stop()
	wait := r.start(r.command("--runs 1"), 0, "room in a quota", quota.Name)

	await.NoError(t, "the command takes its test back", func() error {
		select {
		case event := <-tests.ResultChan():
			if event.Type == watch.Deleted {
				return nil
			}
		default:
		}
		return errors.New("no test is deleted")
	})
	r.delete(quota)
	wait()
}

// awaitRefusal waits until the API server refuses a further network.
func (r experimentEnv) awaitRefusal(spec, reason string) {
	r.t.Helper()

	await.NoError(r.t, "a network is refused", func() error {
		err := r.client.Create(r.t.Context(), manifest(r.t, r.namespace, "probe", spec), client.DryRunAll)
		if err == nil || !strings.Contains(err.Error(), reason) {
			return fmt.Errorf("the result is %v", err)
		}
		return nil
	})
}

func TestExperimentWithoutARight(t *testing.T) {
	t.Parallel()

	for _, missing := range []string{"delete postests", "create posnetworks", "list persistentvolumeclaims", "list services"} {
		t.Run(missing, func(t *testing.T) {
			r := newExperimentEnv(t)

			var rules []rbacv1.PolicyRule
			for _, resource := range []string{"postests", "posnetworks", "pods", "persistentvolumeclaims", "services"} {
				verbs := slices.DeleteFunc([]string{"get", "list", "create", "delete"}, func(verb string) bool {
					return verb+" "+resource == missing
				})
				rules = append(rules, rbacv1.PolicyRule{APIGroups: []string{"", "posnet.dev"}, Resources: []string{resource}, Verbs: verbs})
			}

			user := r.asUser(rules...)
			r.expectNoRun(func() { user.run(r.command("--runs 1"), usage.ExitUnknown, strings.Fields(missing)...) })
		})
	}
}

func TestExperimentWithARefusedCombination(t *testing.T) {
	t.Parallel()
	r := newExperimentEnv(t)
	const reason = "the image is not allowed"

	policy := &admissionv1.ValidatingAdmissionPolicy{Name: r.namespace}
	binding := &admissionv1.ValidatingAdmissionPolicyBinding{Name: r.namespace}
	binding.Spec = admissionv1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName: policy.Name, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
	}
	err := yaml.UnmarshalStrict([]byte(`
matchConstraints:
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: `+r.namespace+`}}
  resourceRules: [{apiGroups: [posnet.dev], apiVersions: ["*"], resources: [posnetworks], operations: [CREATE]}]
validations: [{expression: "object.spec.image != 'node:new'", message: `+reason+`}]`), &policy.Spec)
	if err != nil {
		t.Fatal(err)
	}

	for _, o := range []client.Object{policy, binding} {
		r.create(o)
		defer r.delete(o)
	}
	r.awaitRefusal(singleValidator+"  image: node:new\n", reason)

	r.expectNoRun(func() {
		r.run(r.command("--vary image=node:old,node:new"), usage.ExitUnknown, "image=node:new", reason)
	})
}

// A test cannot guess the name of a run. So a script before kubectl gives it to a network when the command asks for it.
func TestExperimentWithATakenName(t *testing.T) {
	r := newExperimentEnv(t)

	kubectl, err := exec.LookPath("kubectl")
	if err != nil {
		t.Fatal(err)
	}
	script := fmt.Sprintf(`#!/bin/sh
if [ "$1 $2" = "get posnetworks.posnet.dev,postests.posnet.dev" ]; then
  %[1]q %[2]s >/dev/null <<END
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: $3}
spec: {validators: [{name: owner, stake: 1}]}
END
fi
exec %[1]q "$@"
`, kubectl, strings.Join(r.withFlags("create --filename=-"), " "))

	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "kubectl"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))

	r.expectNoRun(func() { r.run(r.command("--runs 2"), usage.ExitUnknown, "is taken") })

	var networks v1alpha1.PosNetworkList
	if err := r.client.List(t.Context(), &networks, client.InNamespace(r.namespace)); err != nil {
		t.Fatal(err)
	}
	if len(networks.Items) != 2 || networks.Items[1].Spec.Validators[0].Name != "owner" || networks.Items[1].Generation != 1 {
		t.Errorf("the networks are %+v", networks.Items)
	}
}
