// Package gitops_test deploys a network with Helm 3 and with the library that applies Flux's objects. The API server,
// the operator and the nodes are real, and only the kubelet is simulated. "make gitops" runs it.
//
// It is a module of its own, because no other part of posnet needs Flux.
package gitops_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/go-logr/logr"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/clientcmd"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(kubetest.Main(m))
}

const (
	root = "../../"

	// networkName is the name in the sample of the nightly reset.
	networkName = "quickstart"
)

// testEnv is a namespace with an operator.
type testEnv struct {
	*testing.T
	client    client.Client
	namespace string
	userEnv   []string // the variables of a user whose kubeconfig selects the namespace
}

func newTestEnv(t *testing.T) *testEnv {
	suitetest.NeedProgram(t, "kubectl")
	c := kubetest.Shared()
	e := &testEnv{T: t, client: c.Client, namespace: c.Namespace(t)}

	kubeconfig := c.Kubeconfig(t)
	config := clientcmd.GetConfigFromFileOrDie(kubeconfig)
	config.Contexts[config.CurrentContext].Namespace = e.namespace
	check(t, clientcmd.WriteToFile(*config, kubeconfig))
	e.userEnv = append(programtest.Home(t.TempDir()), "KUBECONFIG="+kubeconfig)

	kubelet := kubetest.StartFakeKubelet(t, c, e.namespace)
	operator, err := controllers.NewManager(c.Config, controllers.Options{
		Image: "posnet.example/node:v1", WatchNamespaces: []string{e.namespace}, MetricsAddress: "0", ProbeAddress: "0",
		Logger: logr.Discard(), PodAddress: kubelet.Address,
	})
	check(t, err)

	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() { result <- operator.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		check(t, <-result)
	})
	return e
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// program returns a program that the user runs.
func (e *testEnv) program(path string) programtest.Program {
	return programtest.Program{Path: path, Env: e.userEnv}
}

func (e *testEnv) network() *v1alpha1.PosNetwork {
	e.Helper()
	var n v1alpha1.PosNetwork
	check(e.T, e.client.Get(e.Context(), client.ObjectKey{Namespace: e.namespace, Name: networkName}, &n))
	return &n
}

// await returns the network once the operator has seen its spec, and a condition holds.
func (e *testEnv) await(what string, holds func(*v1alpha1.PosNetwork) bool) (n *v1alpha1.PosNetwork) {
	e.Helper()
	await.NoError(e, what, func() error {
		n = e.network()
		if n.Status.ObservedGeneration != n.Generation || !holds(n) {
			return fmt.Errorf("generation %d has the reset %+v and the conditions %+v", n.Generation, n.Status.Reset, n.Status.Conditions)
		}
		return nil
	})
	return n
}

func (e *testEnv) awaitReady() *v1alpha1.PosNetwork {
	e.Helper()
	return e.await("the network is ready", func(n *v1alpha1.PosNetwork) bool {
		return meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionReady)
	})
}

func (e *testEnv) resetByCommand() {
	e.Helper()
	posnet, err := programtest.Build(e.TempDir())
	check(e.T, err)
	dir := filepath.Dir(posnet)
	check(e.T, os.Rename(posnet, filepath.Join(dir, "kubectl-posnet")))

	kubectl := e.program("kubectl")
	kubectl.Env = append(slices.Clone(kubectl.Env), "PATH="+dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	kubectl.MustRun(e, "posnet", "reset", networkName, "--yes")
}

// resetByJob runs the commands of the sample's CronJob, with the rights of its ServiceAccount.
func (e *testEnv) resetByJob() {
	e.Helper()
	kubectl := e.program("kubectl")
	kubectl.MustRun(e, "apply", "--filename", root+"config/samples/reset/nightly.yaml")

	var cron batchv1.CronJob
	check(e.T, e.client.Get(e.Context(), client.ObjectKey{Namespace: e.namespace, Name: networkName + "-reset"}, &cron))
	pod := cron.Spec.JobTemplate.Spec.Template.Spec
	user := fmt.Sprintf("--as=system:serviceaccount:%s:%s", e.namespace, pod.ServiceAccountName)

	await.NoError(e, "the role is in force", func() error {
		_, err := kubectl.CombinedOutput(e.Context(), "get", "posnet", networkName, user)
		return err
	})
	for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
		kubectl.MustRun(e, append(container.Args, user)...)
	}
}
