// Package kubetest provides a Kubernetes API server with etcd and controllers, which hack/control-plane.sh
// finds, and a fake kubelet that runs pods in the process of the test.
package kubetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apiruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/discovery"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/crd"
	"github.com/posnet/posnet/internal/testkits/controlplane"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// Cluster is an API server with the CustomResourceDefinitions of posnet. Its controllers start with the
// first FakeKubelet.
type Cluster struct {
	Config      *rest.Config
	Client      client.WithWatch // without a cache
	env         *envtest.Environment
	mu          sync.Mutex // envtest is not safe for concurrent use when it adds users
	controllers *exec.Cmd  // nil: not started
}

// shared is the cluster of this test binary. It is nil until a test needs it.
var shared *Cluster

var startShared = sync.OnceFunc(func() {
	c, err := Start()
	if err != nil {
		panic(fmt.Errorf("no API server for the tests: %w", err))
	}
	shared = c

	if version, err := discovery.NewDiscoveryClientForConfigOrDie(c.Config).ServerVersion(); err == nil {
		fmt.Println("Kubernetes", version) // the host can provide any
	}
})

// Main runs the tests of a package, stops the shared cluster if a test has started it, and returns the exit
// code. Call it in TestMain.
func Main(m *testing.M) int {
	code := m.Run()
	if shared == nil {
		return code
	}

	if err := shared.Stop(); err != nil {
		fmt.Fprintln(os.Stderr, "the API server does not stop:", err)
		return 1
	}
	return code
}

// Shared returns the cluster that the tests of a package share, and starts it on the first call. It panics if
// the cluster does not start. The package must call Main.
func Shared() *Cluster {
	startShared()
	return shared
}

// Start starts an API server and its etcd.
func Start() (*Cluster, error) {
	programs, err := findPrograms("kube-apiserver", "etcd")
	if err != nil {
		return nil, err
	}
	var definitions []*apiextensionsv1.CustomResourceDefinition
	for _, text := range []string{crd.PosNetworks, crd.PosSnapshots, crd.PosTests} {
		d := &apiextensionsv1.CustomResourceDefinition{}
		if err := yaml.UnmarshalStrict([]byte(text), d); err != nil {
			return nil, err
		}
		definitions = append(definitions, d)
	}

	c := &Cluster{env: controlplane.New()}
	c.env.ControlPlane.APIServer.Path = programs[0]
	c.env.ControlPlane.Etcd.Path = programs[1]
	c.env.CRDs = definitions
	if c.Config, err = c.env.Start(); err != nil {
		return nil, err
	}
	scheme := apiruntime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, err
	}
	c.Client, err = client.NewWithWatch(c.Config, client.Options{Scheme: scheme})
	return c, err
}

// StartControllers starts the controllers that create and delete pods, unless they run.
func (c *Cluster) StartControllers() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.controllers != nil {
		return nil
	}

	programs, err := findPrograms("kube-controller-manager")
	if err != nil {
		return err
	}

	kubeconfig := filepath.Join(c.env.ControlPlane.APIServer.CertDir, "controllers.kubeconfig") // deleted with the API server
	if err := os.WriteFile(kubeconfig, c.env.KubeConfig, 0o600); err != nil {
		return err
	}
	controllers := exec.Command(programs[0],
		"--kubeconfig", kubeconfig, "--leader-elect=false", "--secure-port=0", "--kube-api-qps=500", "--kube-api-burst=1000",
		"--controllers=statefulset-controller,job-controller,disruption-controller,ttl-after-finished-controller,"+
			"garbage-collector-controller,persistentvolumeclaim-protection-controller")
	if err := controllers.Start(); err != nil {
		return fmt.Errorf("start the controllers: %w", err)
	}
	c.controllers = controllers
	return nil
}

// Stop stops the API server, etcd and the controllers.
func (c *Cluster) Stop() error {
	if c.controllers != nil {
		if err := c.controllers.Process.Kill(); err != nil {
			return err
		}
		_ = c.controllers.Wait() // it was killed
	}
	return c.env.Stop()
}

// Kubeconfig writes a kubeconfig of an administrator and returns its path.
func (c *Cluster) Kubeconfig(t testing.TB) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(path, c.env.KubeConfig, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Namespace creates a namespace and returns its name.
func (c *Cluster) Namespace(t testing.TB) string {
	t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	if err := c.Client.Create(context.Background(), ns); err != nil {
		t.Fatal(err)
	}
	return ns.Name
}

// AddUser returns the configuration of a user without any permissions except those of roles.
func (c *Cluster) AddUser(t testing.TB, name string) *rest.Config {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	user, err := c.env.AddUser(envtest.User{Name: name}, c.Config)
	if err != nil {
		t.Fatal(err)
	}
	return user.Config()
}

// findPrograms returns the paths of programs of the control plane. Those that the host does not have are fetched or built.
func findPrograms(names ...string) ([]string, error) {
	root, err := suitetest.Root()
	if err != nil {
		return nil, err
	}

	script := filepath.Join(root, "hack", "control-plane.sh")

	// The test cache sees only what this process reads.
	if _, err := os.Stat(script); err != nil {
		return nil, err
	}
	find := exec.Command("bash", append([]string{script}, names...)...)
	find.Env = append(os.Environ(), "KUBEBUILDER_ASSETS="+os.Getenv("KUBEBUILDER_ASSETS"))
	find.Stderr = os.Stderr // the first run takes minutes and prints its progress
	out, err := find.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w; or set KUBEBUILDER_ASSETS to a directory with %s", script, err, strings.Join(names, " and "))
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n"), nil
}
