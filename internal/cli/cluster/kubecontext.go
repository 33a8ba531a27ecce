package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/usage"
)

// kubectl reads the kubeconfig at each start. A command starts it many times, sometimes for hours, and meanwhile the user may
// run "kubectl config use-context" or kubens in another terminal. So a command reads its context once, before its first
// request, and names it in all requests and in the commands that it prints.
//
// The namespace of the context is only a default, which a file can override. With --namespace, kubectl refuses such a file.
// That is why cluster.namespace never has the namespace of the context.

// serviceAccountDir has the token and the namespace of a pod.
const serviceAccountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

// kubeContext is a context of the kubeconfig. Both fields are empty if there is none, as in most pods.
type kubeContext struct{ name, namespace string }

// kubeconfig is a part of the output of kubectl config view.
type kubeconfig struct {
	CurrentContext string `json:"current-context"`
	Contexts       []struct {
		Name    string `json:"name"`
		Context struct {
			Namespace string `json:"namespace"`
		} `json:"context"`
	} `json:"contexts"`
}

// keepContext makes all requests of a command use the same context. A command without requests, such as help, reads none.
func (c *cluster) keepContext(cmd *cobra.Command) {
	isCompletion := cmd.Name() == cobra.ShellCompRequestCmd
	if areBothGiven := c.context != "" && c.namespace != ""; !isCompletion && !areBothGiven {
		ctx := cmd.Context()
		c.keptContext = sync.OnceValues(func() (kubeContext, error) { return c.readContext(ctx) })
	}

	cmd.SetContext(endpoint.WithClusterFlags(cmd.Context(), c.flags))
}

func noContext() (kubeContext, error) { return kubeContext{}, nil }

// readContext returns the context that kubectl would use now.
func (c *cluster) readContext(ctx context.Context) (kubeContext, error) {
	reader := cluster{kubeconfig: c.kubeconfig, keptContext: noContext, outputOf: c.outputOf}
	out, err := reader.output(ctx, "config", "view", "--output=json")
	if err != nil {
		return kubeContext{}, err
	}

	var config kubeconfig
	if err := json.Unmarshal(out, &config); err != nil {
		return kubeContext{}, usage.Unknown(fmt.Errorf("kubectl config view: %w", err))
	}

	name := cmp.Or(c.context, config.CurrentContext)
	for _, entry := range config.Contexts {
		if entry.Name == name {
			return kubeContext{name, cmp.Or(entry.Context.Namespace, defaultNamespace(os.DirFS(serviceAccountDir)))}, nil
		}
	}
	return kubeContext{name: name}, nil // kubectl refuses a name that it does not know
}

// defaultNamespace returns what kubectl uses for a context without a namespace. In a pod, that is the pod's own namespace, even
// with a kubeconfig. No command of kubectl prints it.
func defaultNamespace(serviceAccount fs.FS) string {
	_, err := fs.Stat(serviceAccount, "token")
	if isInPod := err == nil && os.Getenv("KUBERNETES_SERVICE_HOST") != ""; !isInPod {
		return metav1.NamespaceDefault
	}

	ofPod, _ := fs.ReadFile(serviceAccount, "namespace") // kubectl ignores this error, too
	return cmp.Or(os.Getenv("POD_NAMESPACE"), strings.TrimSpace(string(ofPod)), metav1.NamespaceDefault)
}

// flags returns the flags that select the cluster and the namespace.
func (c *cluster) flags() []string {
	kept, _ := c.keptContext() // each request returns the error

	namespace := cmp.Or(c.namespace, kept.namespace)
	if c.allNamespaces {
		namespace = c.namespace
	}

	var flags []string
	values := map[string]string{"--kubeconfig": c.kubeconfig, "--context": cmp.Or(c.context, kept.name), "--namespace": namespace}
	for flag, value := range values {
		if value != "" {
			flags = append(flags, flag+"="+value)
		}
	}

	slices.Sort(flags)
	return flags
}

// forAnyNamespace returns a copy whose flags omit the namespace of the context, so that kubectl accepts objects of others.
func (c *cluster) forAnyNamespace() *cluster {
	own := *c
	own.keptContext = func() (kubeContext, error) {
		kept, err := c.keptContext()
		return kubeContext{name: kept.name}, err
	}

	return &own
}

// replayFlags returns the flags of a command that reads the same files again. namespaces are those of their objects.
func (c *cluster) replayFlags(namespaces []string) []string {
	kept, _ := c.keptContext()

	if isOther := func(name string) bool { return name != "" && name != kept.namespace }; slices.ContainsFunc(namespaces, isOther) {
		return c.forAnyNamespace().flags()
	}
	return c.flags()
}
