//go:build e2e

package e2e

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/hack/cluster"
	"github.com/posnet/posnet/internal/basics/release"
)

const (
	clusterName       = "posnet-e2e"
	operatorNamespace = "posnet-system"
	operatorName      = "posnet-operator"

	// version is the version of the image under test.
	version = release.Version + "-e2e"
)

// suite is a cluster with its clients.
type suite struct {
	host      *cluster.Host
	cluster   *cluster.Cluster
	rest      *rest.Config
	kube      client.WithWatch
	clientset kubernetes.Interface
	proxy     string // host:port of a proxy to the API server, without credentials
	image     cluster.Image
	namespace string // of the networks

	// pluginDir builds the posnet command on first use and returns its directory.
	pluginDir func() (string, error)
}

// clusterOptions describe the cluster of a suite.
type clusterOptions struct {
	name    string
	workers int  // 0: the control plane runs all pods
	reuse   bool // use the cluster if it exists, and keep it
}

// newSuite creates the cluster. It is deleted at the end of the test unless E2E_KEEP is 1.
func newSuite(t *testing.T, options clusterOptions) *suite {
	ctx := t.Context()
	host, err := cluster.NewHost(ctx, os.Stderr)
	must(t, err)
	must(t, host.EnsureDocker(ctx))

	dir := t.TempDir()
	w := &suite{host: host, pluginDir: sync.OnceValues(func() (string, error) { return dir, buildPlugin(dir) })}
	w.image, err = host.BuildImage(ctx, version)
	must(t, err)

	kubeconfig := filepath.Join(os.TempDir(), options.name+".kubeconfig")
	w.cluster = host.Cluster(options.name, kubeconfig)
	w.cluster.Workers = options.workers
	exists, err := w.cluster.Exists()
	must(t, err)
	if options.reuse && exists {
		w.connect(t)
	} else {
		must(t, w.cluster.Delete()) // of an interrupted run
		t.Cleanup(func() { w.teardown(t) })
		w.createOfflineCluster(t)
	}
	must(t, w.cluster.LoadImage(ctx, w.image))

	w.makeNamespace(t, operatorNamespace)
	return w.withNamespace(t, "chains")
}

// connect creates the clients of the cluster.
func (w *suite) connect(t *testing.T) {
	text, err := w.cluster.KubeconfigText()
	must(t, err)
	w.rest, err = clientcmd.RESTConfigFromKubeConfig([]byte(text))
	must(t, err)
	w.rest.QPS = -1 // no limit, because the tests poll
	w.kube = newClient(t, w.rest)
	w.clientset, err = kubernetes.NewForConfig(w.rest)
	must(t, err)
	w.proxy = serveProxy(t, w.rest)
}

// withNamespace creates a namespace and returns a suite that has its networks there.
func (w *suite) withNamespace(t *testing.T, name string) *suite {
	w.makeNamespace(t, name)

	other := *w
	other.namespace = name
	return &other
}

// volumeHelperRequests applies to the pods that create and delete volumes.
const volumeHelperRequests = `
apiVersion: v1
kind: LimitRange
metadata: {name: requests, namespace: local-path-storage}
spec: {limits: [{type: Container, defaultRequest: {cpu: 50m}}]}
`

// reserveCPU gives requests to the system pods that have none. Otherwise, busy validators starve them for minutes.
// A node with two cores still has room for 30 validators.
func (w *suite) reserveCPU(t *testing.T) {
	must(t, w.cluster.Kubectl(t.Context(), strings.NewReader(volumeHelperRequests), "create", "--filename=-"))

	for _, command := range []string{
		"--namespace=local-path-storage set resources deployment/local-path-provisioner --requests=cpu=50m",
		"--namespace=kube-system set resources daemonset/kube-proxy --requests=cpu=50m",
		"--namespace=kube-system scale deployment/coredns --replicas=1",
	} {
		must(t, w.cluster.Kubectl(t.Context(), nil, strings.Fields(command)...))
	}
}

// newClient returns a client that knows the types of Kubernetes and posnet.
func newClient(t *testing.T, config *rest.Config) client.WithWatch {
	t.Helper()
	scheme := runtime.NewScheme()
	must(t, errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	log.SetLogger(logr.Discard()) // the client returns its errors
	c, err := client.NewWithWatch(config, client.Options{Scheme: scheme})
	must(t, err)
	return c
}

func (w *suite) teardown(t *testing.T) {
	if os.Getenv("E2E_KEEP") == "1" {
		t.Logf("the cluster is kept: export KUBECONFIG=%s; to delete it, run: kind delete cluster --name %s",
			w.cluster.Kubeconfig, w.cluster.Name)
		return
	}
	must(t, w.cluster.Delete())
	must(t, os.RemoveAll(w.cluster.Kubeconfig))
}

// makeNamespace creates a namespace with the Pod Security level restricted.
func (w *suite) makeNamespace(t *testing.T, name string) {
	t.Helper()
	err := w.kube.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{
		Name: name, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}})
	must(t, client.IgnoreAlreadyExists(err))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// withTimeout returns a context with a timeout.
func withTimeout(t *testing.T, limit time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	return ctx
}
