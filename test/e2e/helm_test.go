//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// testHelm follows a team that deploys the chart of examples/payer, as docs/deploy-app.md describes. Each step
// continues from the last one, and the payer must survive them all in the same container.
func testHelm(t *testing.T, w *suite) {
	suitetest.NeedProgram(t, "kubectl")
	r := newPayerRelease(t, w)

	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"install", r.install},
		{"stake", r.editStake},
		{"command", r.resetByCommand},
		{"genesis", r.changeGenesis},
		{"nightly", r.resetByJob},
		{"rollback", r.failUpgrade},
		{"verdicts", r.runTests},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}

	r.mustHelm(t, "uninstall", r.key.Name, "--wait")
}

// payerRelease is an installation of the chart.
type payerRelease struct {
	*network
	values map[string]any // the team's file
	spec   map[string]any // its key network
	payer  apitypes.UID   // of the pod
}

func newPayerRelease(t *testing.T, w *suite) *payerRelease {
	spec := map[string]any{"template": map[string]any{"imagePullPolicy": "Never"}} // also for a mistyped image

	return &payerRelease{network: w.network("demo"), spec: spec, values: map[string]any{
		"network":      spec,
		"payer":        map[string]any{"image": w.loadPayerImage(t).String()},
		"kubectlImage": w.loadKubectlImage(t).String(),
		"nightlyReset": map[string]any{"suspend": true}, // the test may run at night
	}}
}

func (r *payerRelease) helm(t *testing.T, args ...string) error {
	_, err := r.cluster.Helm(t.Context(), append(args, "--namespace", r.namespace, "--timeout", testTimeout.String())...)
	return err
}

func (r *payerRelease) mustHelm(t *testing.T, args ...string) {
	t.Helper()
	must(t, r.helm(t, args...))
}

// deploy installs or upgrades the release with the current values, and waits for it.
func (r *payerRelease) deploy(t *testing.T, flags ...string) error {
	text, err := yaml.Marshal(r.values)
	must(t, err)
	file := filepath.Join(t.TempDir(), "values.yaml")
	must(t, os.WriteFile(file, text, 0o600))

	chart := r.host.SourcePath("examples", "payer", "chart")
	return r.helm(t, append([]string{"upgrade", r.key.Name, chart, "--install", "--wait", "--values", file}, flags...)...)
}

func (r *payerRelease) install(t *testing.T) {
	must(t, r.deploy(t))
	r.payer = r.payerPod(t).UID
	r.awaitPayment(t)
}

func (r *payerRelease) editStake(t *testing.T) {
	before := r.get(t)
	validators := slices.Clone(before.Spec.Validators)
	validators[3].Stake++
	r.spec["validators"] = validators
	must(t, r.deploy(t))

	// Ready does not wait for the block after which the stake counts, because an idle chain builds none.
	r.await(t, "the same chain has the new stake", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.TotalStake == before.Status.TotalStake+1 && n.Status.NetworkID == before.Status.NetworkID
	})
}

func (r *payerRelease) resetByCommand(t *testing.T) {
	old := r.get(t).Status.NetworkID
	newPlugin(t, r.suite).run(t, "reset", r.key.Name, "--yes")

	r.awaitPaymentAfter(t, old)
	r.checkUpgradeKeepsChain(t, "command")
}

// changeGenesis writes spec.reset, which the command has written before.
func (r *payerRelease) changeGenesis(t *testing.T) {
	old := r.get(t).Status.NetworkID
	r.spec["reset"] = map[string]any{"networkId": old}
	r.spec["staking"] = map[string]any{}
	must(t, r.deploy(t))

	r.awaitPaymentAfter(t, old)
	r.await(t, "the chain has staking", func(n *v1alpha1.PosNetwork) bool { return n.Status.Staking != nil })
}

// resetByJob overwrites the request that the values still have.
func (r *payerRelease) resetByJob(t *testing.T) {
	old := r.get(t).Status.NetworkID
	must(t, r.cluster.Kubectl(t.Context(), nil, "create", "job", "tonight", "--namespace", r.namespace, "--from=cronjob/demo-reset"))

	job := awaitObject(t, r.suite, &batchv1.JobList{}, r.objectKey("tonight"), "it has ended", func(j *batchv1.Job) bool {
		return j != nil && j.Status.Succeeded+j.Status.Failed > 0
	})
	if job.Status.Failed > 0 {
		t.Fatalf("the Job has failed: %+v", job.Status)
	}

	r.awaitPaymentAfter(t, old)
	r.checkUpgradeKeepsChain(t, "job")
}

// checkUpgradeKeepsChain deploys a change that restarts no node.
func (r *payerRelease) checkUpgradeKeepsChain(t *testing.T, label string) {
	id := r.get(t).Status.NetworkID
	r.spec["inheritedMetadata"] = map[string]any{"labels": map[string]any{"example.com/after": label}}
	must(t, r.deploy(t))

	if now := r.get(t); now.Status.NetworkID != id || now.Spec.InheritedMetadata.Labels["example.com/after"] != label {
		t.Errorf("the chain was %s, and after the upgrade the network is %+v", id, now)
	}
}

// failUpgrade requests another genesis with a mistyped image.
func (r *payerRelease) failUpgrade(t *testing.T) {
	before, pods := r.get(t), r.podIncarnations(t)

	err := r.deploy(t, "--rollback-on-failure",
		"--set-string", "network.reset.networkId="+before.Status.NetworkID,
		"--set-string", "network.image=posnet/posnet:mistyped",
		"--set", "network.ledger.devAccounts.count=3")
	if err == nil || !strings.Contains(err.Error(), "has been rolled back") {
		t.Fatalf("the upgrade must fail and be rolled back, but got: %v", err)
	}

	now := r.awaitRunning(t)
	if now.Status.NetworkID != before.Status.NetworkID || now.Spec.Image != "" {
		t.Fatalf("the chain was %s, and after the rollback the network is %+v", before.Status.NetworkID, now)
	}
	for _, name := range r.validators(t) {
		if pod := r.podKey(name).Name; r.podIncarnations(t)[pod] != pods[pod] {
			t.Errorf("%s has restarted", pod)
		}
	}
	r.awaitHeight(t, now.Status.Height+1) // only the payer causes blocks
}

func (r *payerRelease) runTests(t *testing.T) {
	run := func(want v1alpha1.Verdict) {
		err := r.helm(t, "test", r.key.Name)

		var test v1alpha1.PosTest
		must(t, r.kube.Get(t.Context(), r.objectKey("demo-test"), &test))
		if test.Status.Verdict != want || (err == nil) != (want == v1alpha1.VerdictPassed) {
			t.Fatalf("want the verdict %s, but Helm has the error %v, and the test is\n%s", want, err, formatTest(test.Status))
		}

		var job batchv1.Job
		must(t, r.kube.Get(t.Context(), r.objectKey("demo-test"), &job))
		if job.Status.Succeeded+job.Status.Failed == 0 {
			t.Errorf("Helm has given up before the end of the Job: %v", err)
		}
	}

	run(v1alpha1.VerdictPassed)

	r.values["test"] = map[string]any{"steps": []any{map[string]any{"name": "impossible", "until": "height < 0", "for": "5s"}}}
	must(t, r.deploy(t))
	run(v1alpha1.VerdictFailed)

	r.awaitPayment(t)
}

// awaitPaymentAfter requires that the network is ready with another chain, and waits for the payer.
func (r *payerRelease) awaitPaymentAfter(t *testing.T, oldID string) {
	t.Helper()

	status := r.get(t).Status
	ready := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady)
	if status.NetworkID == oldID {
		t.Fatalf("the network still has the chain %s", oldID)
	}

	paidAt := r.awaitPayment(t)
	t.Logf("the first payment on the new chain came %s after Ready was %s", paidAt.Sub(ready.LastTransitionTime.Time), ready.Status)
}

// awaitPayment checks that the ConfigMap has the current chain, and returns when the payer has first paid on it.
func (r *payerRelease) awaitPayment(t *testing.T) (paidAt time.Time) {
	t.Helper()

	status := r.get(t).Status
	var env corev1.ConfigMap
	must(t, r.kube.Get(t.Context(), r.objectKey(status.Endpoints.ConfigMap), &env))
	if env.Data["POSNET_NETWORK_ID"] != status.NetworkID {
		t.Errorf("the chain is %s, and the environment %v", status.NetworkID, env.Data)
	}

	await.NoErrorWithin(t, testTimeout, "the payer pays on the chain "+status.NetworkID, func() (err error) {
		paidAt, err = r.firstPayment(t.Context(), r.payerPod(t), status.NetworkID)
		return err
	})

	if pod := r.payerPod(t); pod.UID != r.payer || pod.Status.ContainerStatuses[0].RestartCount > 0 {
		t.Fatalf("the payer has restarted: %+v", pod.Status)
	}
	return paidAt
}

// firstPayment reads the time of the first payment on a chain from the log of the payer.
func (r *payerRelease) firstPayment(ctx context.Context, pod *corev1.Pod, id string) (time.Time, error) {
	log, err := r.clientset.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{Timestamps: true}).DoRaw(ctx)
	if err != nil {
		return time.Time{}, err
	}

	for line := range strings.Lines(string(log)) {
		if strings.Contains(line, "msg=paid network="+id) {
			return time.Parse(time.RFC3339Nano, strings.Fields(line)[0])
		}
	}
	return time.Time{}, fmt.Errorf("its log is\n%s", log)
}

func (r *payerRelease) payerPod(t *testing.T) *corev1.Pod {
	t.Helper()

	var pods corev1.PodList
	must(t, r.kube.List(t.Context(), &pods, client.InNamespace(r.namespace), client.MatchingLabels{"app.kubernetes.io/name": "payer"}))
	if len(pods.Items) != 1 {
		t.Fatalf("the payer has %d pods", len(pods.Items))
	}
	return &pods.Items[0]
}
