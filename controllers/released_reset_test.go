package controllers_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/test/await"
	testkube "github.com/posnet/posnet/test/kubetest"
)

// buildReleasedOperator returns the path of the program.
func buildReleasedOperator(t *testing.T, source string) string {
	t.Helper()

	if err := os.CopyFS(filepath.Join(source, "cmd/released-operator"), os.DirFS("testdata/released-operator")); err != nil {
		t.Fatal(err)
	}
	programtest.Program{Path: "go", Dir: source}.MustRun(t, "build", "-trimpath", "./cmd/released-operator")
	return filepath.Join(source, "released-operator")
}

func (r *testEnv) startReleasedOperator(program, kubeconfig string) {
	r.t.Helper()
	resolver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: q.FormValue("name"), UID: apitypes.UID(q.FormValue("uid"))}}
		fmt.Fprint(w, r.kubelet.Address(pod))
	}))
	r.t.Cleanup(resolver.Close)

	ctx, kill := context.WithCancel(r.t.Context())
	r.t.Cleanup(kill)
	wait, err := programtest.Program{Path: program}.Start(ctx,
		"--kubeconfig", kubeconfig, "--namespace", r.namespace, "--image", image, "--resolver", resolver.URL)
	if err != nil {
		r.t.Fatal(err)
	}

	r.stop = sync.OnceFunc(func() {
		kill()
		r.t.Log(wait())
	})
	r.t.Cleanup(r.stop)
}

// Release 0.5.0 is the last one without spec.reset. Only its operator runs here: the nodes are those of this tree.
func TestResetAndRollback(t *testing.T) {
	t.Parallel()
	env, cluster := newIsolatedEnv(t) // the CustomResourceDefinition changes
	source := releasetest.Source(t, releasetest.V050)
	released := buildReleasedOperator(t, source)

	r := pluginEnv{testEnv: env, kubeconfig: cluster.Kubeconfig(t)}
	r.context = leaveContext(t, r.kubeconfig)
	r.kubelet = testkube.StartFakeKubelet(t, cluster, r.namespace)
	s := r.newShell()
	s.Env = append(s.Env, "KUBECONFIG="+cluster.Kubeconfig(t))
	s.run("kubectl config set-context --current --namespace " + r.namespace)

	r.startRealTimeOperator()
	r.apply("quickstart", fourValidators+quietBuilder)
	r.awaitReady("quickstart")
	chain := r.requestReset("quickstart").awaitReplaced()
	assertContinues := func() {
		t.Helper()
		r.edit("quickstart", func(spec *v1alpha1.PosNetworkSpec) { spec.Validators[3].Stake++ }) // which takes blocks
		r.awaitReady("quickstart")
		chain.assertKept()
	}

	t.Log("the release continues the chain, and restarts one node at a time")
	r.stop()
	before := r.pods("quickstart")
	pods := r.watchPods("quickstart")
	r.startReleasedOperator(released, cluster.Kubeconfig(t))
	assertContinues()
	for name, pod := range r.pods("quickstart") {
		if pod.UID == before[name].UID {
			t.Errorf("%s has not restarted", name)
		}
	}
	if _, running := pods.result(t, 0); running != 3 {
		t.Errorf("at least %d nodes have run, want 3", running)
	}

	t.Log("the plugin withdraws its request, so that an upgrade deletes nothing")
	r.run("reset --yes", usage.ExitFailed, "operator is older")
	r.stop()
	r.startRealTimeOperator()
	assertContinues()

	t.Log("the nightly Job fails, and its request acts after the upgrade")
	r.stop()
	r.startReleasedOperator(released, cluster.Kubeconfig(t))
	if err := s.applyNightlyJob().run("quickstart"); !strings.Contains(fmt.Sprint(err), "status.reset.state") {
		t.Errorf("the last container of the Job must fail, but got %v", err)
	}
	chain.assertKept()
	r.stop()
	r.startRealTimeOperator()
	chain = chain.awaitReplaced()

	t.Log("the CRD of the release")
	r.kubectlApply(readManifests(t, filepath.Join(source, "config/crd/bases/posnet.dev_posnetworks.yaml")))
	await.NoError(t, "the API server drops the field", func() error {
		if request := r.get("quickstart").Spec.Reset; request != nil {
			return fmt.Errorf("it is %+v", request)
		}
		return nil
	})
	r.run("reset --yes", usage.ExitFailed, "CRD")
	assertContinues()
}
