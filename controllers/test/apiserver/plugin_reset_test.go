package apiserver

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const quickstartSpec = singleValidator + quietBuilder

// newQuickstartEnv returns a small network with the name that the manual uses, and a shell in its namespace.
func newQuickstartEnv(t *testing.T) (pluginEnv, shell) {
	t.Helper()

	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	s := r.newShell()
	s.run("kubectl config set-context --current --namespace " + r.namespace)
	r.kubeconfig = testkube.Shared().Kubeconfig(t)
	r.context = leaveContext(t, r.kubeconfig)

	r.startRealTimeOperator()
	r.apply("quickstart", quickstartSpec+ledgerWith(5))
	r.awaitReady("quickstart")
	return r, s
}

// resetPage has the code blocks of docs/reset.md, except for the PosSnapshot that test/gitops deploys.
type resetPage struct{ reset, snapshot, printID, manifest, nightly string }

func readResetPage(t *testing.T) resetPage {
	t.Helper()

	blocks := manualtest.Read(t, "../../../docs/reset.md").Select("script or manifest", func(b manualtest.Block) bool {
		return b.Language == "sh" || b.Language == "yaml"
	})
	if len(blocks) != 6 {
		t.Fatalf("docs/reset.md has %d blocks, but the tests run 6", len(blocks))
	}
	return resetPage{blocks[0].Code, blocks[1].Code, blocks[2].Code, blocks[3].Code, blocks[5].Code}
}

func TestResetAsInTheManual(t *testing.T) {
	t.Parallel()
	r, s := newQuickstartEnv(t)
	page := readResetPage(t)
	chain := r.saveChain("quickstart")
	assertReset := func(script string, balance uint64) {
		t.Helper()
		output := s.run(script)
		chain = chain.assertReplaced()
		r.assertContains(output, chain.id)
		r.assertBalanceOfDev0("quickstart", balance)
	}

	r.assertContains(s.run("exec 2>&1; ! "+page.reset), "answer y, or add --yes")
	chain.assertKept()
	assertReset("echo y | "+page.reset, 5)

	t.Log("saved accounts")
	url := " --url " + r.kubelet.Address(r.pods("quickstart")["alice"]) // the fake kubelet forwards no port
	s.run("posnet mint dev0 4" + url)
	r.run("reset --yes --snapshot possnapshot/saved", usage.ExitFailed, "create it, or set another --snapshot")
	r.createSnapshot("saved", "quickstart")
	r.awaitSnapshot("saved", "True Saved")
	s.run("posnet mint dev0 2" + url)

	assertReset(strings.Replace(page.snapshot, "kubectl posnet snapshot save", "posnet snapshot save"+url, 1), 11)
	assertReset("kubectl posnet reset --yes --snapshot possnapshot/saved", 9)
	r.assertContains(s.run("! kubectl posnet reset --snapshot - <monday.yaml 2>&1"), "leaves no input for the confirmation")
	assertReset("kubectl posnet reset --yes --snapshot - <monday.yaml", 11)
	s.run("kubectl delete possnapshots --all")
	assertReset("kubectl posnet reset --yes", 5)

	t.Log("a manifest, after the command has written the field")
	edit := regexp.MustCompile("[0-9a-f]{64}").ReplaceAllString(page.manifest, s.run(page.printID))
	r.apply("quickstart", quickstartSpec+ledgerWith(5)+strings.TrimPrefix(edit, "spec:\n"))
	chain.awaitReplaced()
	if version := r.get("quickstart").Status.ProtocolVersion; version != 3 {
		t.Errorf("the chain with staking has protocol version %d", version)
	}
}

func TestResetWithPlugin(t *testing.T) {
	t.Parallel()
	r, s := newQuickstartEnv(t)
	spec := quickstartSpec + ledgerWith(5)
	old := r.saveChain("quickstart")

	t.Log("a command that fails leaves no request")
	r.apply("quickstart", singleValidator+ledgerWith(5)+"  builder: {when: height}\n")
	r.run("reset --yes", usage.ExitFailed, "spec.builder.when")
	r.apply("quickstart", spec+"  paused: true\n")
	r.run("reset --yes", usage.ExitFailed, "not reset: network quickstart is paused")
	r.apply("quickstart", spec+"  hibernate: true\n")
	r.awaitCondition("quickstart", v1alpha1.ConditionReady, "True Hibernated")
	old.assertKept()

	t.Log("a suspended network stays suspended")
	var result map[string]any
	if err := json.Unmarshal([]byte(s.run("kubectl posnet reset --yes -o json")), &result); err != nil {
		t.Fatal(err)
	}
	next := old.assertReplaced()
	for field, want := range map[string]any{"name": "quickstart", "networkId": next.id, "previousNetworkId": old.id, "hibernated": true} {
		if result[field] != want {
			t.Errorf("%s is %v, want %v", field, result[field], want)
		}
	}
	if pods := r.pods("quickstart"); len(pods) > 0 {
		t.Errorf("the suspended network has %d pods", len(pods))
	}
	r.apply("quickstart", spec)
	if id := old.awaitReplaced().id; id != next.id {
		t.Errorf("the network resumes with the chain %s, want %s", id, next.id)
	}

	t.Log("a fork has no request, and keeps its chain and the clients")
	r.run("fork quickstart beta --take-service", 0)
	if request := r.get("beta").Spec.Reset; request != nil {
		t.Errorf("the fork has the request %+v", request)
	}
	fork := r.saveChain("beta")
	r.run("reset quickstart --yes", 0, "beta")
	next.assertReplaced()
	fork.assertKept()
	service := &corev1.Service{ObjectMeta: r.objectMeta("quickstart-api")}
	if !r.exists(service) || service.Spec.Selector["posnet.dev/network"] != "beta" {
		t.Errorf("the Service selects %v", service.Spec.Selector)
	}
}

func TestAdviceOnReset(t *testing.T) {
	t.Parallel()
	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	s := r.newShell()
	host := r.kubelet.AddHost("worker", "alpha-alice-0")
	r.grantHostRights()
	r.startRealTimeOperator()
	r.addSleeper()
	r.create(&storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: r.namespace}, Provisioner: "example.com/local"})
	r.apply("alpha", singleValidator+quietBuilder+"  storage: {storageClassName: "+r.namespace+"}\n")
	r.await("alpha", "there is a block", hasBlock)

	r.stop() // it would restore one copy of the genesis from the other
	r.delete(&corev1.Secret{ObjectMeta: r.objectMeta("alpha-authority")})
	r.delete(&corev1.ConfigMap{ObjectMeta: r.objectMeta("alpha-genesis")})
	r.startRealTimeOperator()
	s.followReset("alpha", "restore them from a backup, or start a new chain")

	r.provisionLocalVolume("alice", host.Name)
	host.PowerOff()
	host.NoticeLoss()
	s.followReset("alpha", "because no other host has this one")
}

// followReset runs the command that the status advises after some words, and confirms it.
func (s shell) followReset(network, words string) {
	s.env.t.Helper()

	command := s.awaitAdvice(network, words+`: (kubectl posnet reset -n \S+ \w+)`)
	old := s.env.get(network).Status.NetworkID
	s.run("echo y | " + command)
	s.env.await(network, "a new chain has a block", func(n *v1alpha1.PosNetwork) bool {
		return isReady(n) && hasBlock(n) && n.Status.NetworkID != old
	})
}

// nightlyJob has the commands of the sample's CronJob.
type nightlyJob struct {
	shell shell
	pod   corev1.PodSpec
}

func (s shell) applyNightlyJob() nightlyJob {
	r := s.env
	r.t.Helper()
	suitetest.DependOnSources(r.t, "config")

	inRepository := s
	inRepository.Dir = "../../.."
	inRepository.run(readResetPage(r.t).nightly)
	cron := &batchv1.CronJob{ObjectMeta: r.objectMeta("quickstart-reset")}
	if !r.exists(cron) {
		r.t.Fatal("the sample has no CronJob")
	}

	job := nightlyJob{s, cron.Spec.JobTemplate.Spec.Template.Spec}
	await.NoError(r.t, "the role is in force", func() error { return job.kubectl("get", "posnet/quickstart") })
	return job
}

// kubectl has only the rights of the ServiceAccount.
func (j nightlyJob) kubectl(args ...string) error {
	r := j.shell.env
	program := j.shell.Program
	program.Path = "kubectl"

	user := fmt.Sprintf("--as=system:serviceaccount:%s:%s", r.namespace, j.pod.ServiceAccountName)
	_, err := program.CombinedOutput(r.t.Context(), append(args, user)...)
	return err
}

func (j nightlyJob) run(network string) error {
	return j.runContainers(network, slices.Concat(j.pod.InitContainers, j.pod.Containers))
}

func (j nightlyJob) runContainers(network string, containers []corev1.Container) error {
	for _, container := range containers {
		args := slices.Clone(container.Args)
		args[slices.Index(args, "posnet/quickstart")] = "posnet/" + network
		if err := j.kubectl(args...); err != nil {
			return err
		}
	}
	return nil
}

func TestNightlyReset(t *testing.T) {
	t.Parallel()
	r, s := newQuickstartEnv(t)
	r.addSleeper()
	job := s.applyNightlyJob()

	for range 2 {
		old := r.saveChain("quickstart")
		if err := job.run("quickstart"); err != nil {
			t.Fatal(err)
		}
		old.assertReplaced()
	}

	old := r.saveChain("quickstart")
	r.edit("quickstart", func(s *v1alpha1.PosNetworkSpec) {
		s.Reset = &v1alpha1.Reset{NetworkID: old.id, AfterSnapshot: "monday"}
	})
	r.awaitResetState("quickstart", v1alpha1.ResetWaiting)
	if err := job.run("quickstart"); err == nil || r.get("quickstart").Spec.Reset.AfterSnapshot == "" {
		t.Errorf("the Job has replaced a request that waits for its snapshot: %v", err)
	}

	if err := job.run("sleeper"); !strings.Contains(fmt.Sprint(err), "Forbidden") || r.get("sleeper").Spec.Reset != nil {
		t.Errorf("the role can reset another network: %v", err)
	}
}

func TestNightlyJobFailsIfGitReplacesItsRequest(t *testing.T) {
	t.Parallel()
	r, s := newQuickstartEnv(t)
	job := s.applyNightlyJob()

	first := r.saveChain("quickstart")
	if err := job.run("quickstart"); err != nil {
		t.Fatal(err)
	}
	second := r.saveChain("quickstart")

	// The pause keeps the request of the next night waiting.
	steps := slices.Concat(job.pod.InitContainers, job.pod.Containers)
	wait := slices.IndexFunc(steps, func(c corev1.Container) bool { return c.Name == "wait" })
	r.edit("quickstart", func(s *v1alpha1.PosNetworkSpec) { s.Paused = true })
	if err := job.runContainers("quickstart", steps[:wait]); err != nil {
		t.Fatal(err)
	}

	r.edit("quickstart", func(s *v1alpha1.PosNetworkSpec) {
		s.Paused = false
		s.Reset = &v1alpha1.Reset{NetworkID: first.id}
	})
	r.awaitResetState("quickstart", v1alpha1.ResetComplete)

	if err := job.runContainers("quickstart", steps[wait:]); err == nil {
		t.Error("the Job has succeeded without a reset")
	}
	second.assertKept()
}

func TestNoFalseResetAfterARestore(t *testing.T) {
	t.Parallel()
	r, s := newQuickstartEnv(t)
	job := s.applyNightlyJob()
	old := r.saveChain("quickstart")

	r.delete(r.get("quickstart")) // its data is retained, as if a backup had brought it back
	r.awaitNoPods("quickstart")
	r.deploy("quickstart", quickstartSpec+ledgerWith(5)+old.request())
	r.awaitReady("quickstart")

	r.run("reset --yes", usage.ExitFailed, "spec.reset")
	if err := job.run("quickstart"); err == nil {
		t.Error("the Job has succeeded without a reset")
	}
	if id := r.get("quickstart").Status.NetworkID; id != old.id {
		t.Fatalf("the restored chain %s is replaced by %s", old.id, id)
	}

	r.deploy("quickstart", quickstartSpec+ledgerWith(5))
	r.await("quickstart", "the request is gone", func(n *v1alpha1.PosNetwork) bool { return n.Status.Reset == nil })
	if err := job.run("quickstart"); err != nil || r.get("quickstart").Status.NetworkID == old.id {
		t.Errorf("the Job has not reset the chain: %v", err)
	}
}
