package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/kind/pkg/apis/config/v1alpha4"
	"sigs.k8s.io/kind/pkg/cluster"
	"sigs.k8s.io/kind/pkg/cluster/nodes"
	"sigs.k8s.io/kind/pkg/cluster/nodeutils"
	"sigs.k8s.io/kind/pkg/cmd"
	"sigs.k8s.io/yaml"
)

// nodeReadyTimeout is how long the node of a new cluster may take to become ready. On two busy
// cores it takes about a minute.
const nodeReadyTimeout = 5 * time.Minute

// Cluster is a local kind cluster.
type Cluster struct {
	Name       string
	Kubeconfig string // path; empty for the default of kubectl

	// KubeadmPatch is an optional entry of kind's kubeadmConfigPatches for Create.
	KubeadmPatch string

	// Workers is the number of nodes that Create adds to the control plane. With an image of hack/kind-node, the caller
	// must connect their pod networks.
	Workers int

	host     *Host
	provider *cluster.Provider
}

// Cluster returns the cluster with a name, which need not exist. Create adds it to the file
// kubeconfig; empty means the default of kubectl.
func (h *Host) Cluster(name, kubeconfig string) *Cluster {
	return &Cluster{
		Name: name, Kubeconfig: kubeconfig, host: h,
		provider: cluster.NewProvider(cluster.ProviderWithDocker(), cluster.ProviderWithLogger(cmd.NewLogger())),
	}
}

// Exists reports whether the cluster exists.
func (c *Cluster) Exists() (bool, error) {
	names, err := c.provider.List()
	return slices.Contains(names, c.Name), err
}

// Create creates the cluster. If it fails, it deletes the cluster.
func (c *Cluster) Create(ctx context.Context) error {
	image, err := c.host.NodeImage(ctx)
	if err != nil {
		return err
	}

	config, err := c.config(image)
	if err != nil {
		return err
	}
	options := []cluster.CreateOption{
		cluster.CreateWithNodeImage(image), cluster.CreateWithWaitForReady(nodeReadyTimeout), cluster.CreateWithKubeconfigPath(c.Kubeconfig),
		cluster.CreateWithV1Alpha4Config(config),
	}

	c.host.LogStep("creating the cluster %s with the node image %s (1 to 2 min)", c.Name, image)
	if err := c.provider.Create(c.Name, options...); err != nil {
		return fmt.Errorf("create the kind cluster %s: %w", c.Name, err)
	}
	return ctx.Err()
}

// config returns kind's configuration for a node image.
func (c *Cluster) config(image string) (*v1alpha4.Cluster, error) {
	config := &v1alpha4.Cluster{}
	if strings.HasPrefix(image, ownNodeImage) {
		path := c.host.SourcePath("hack", "kind-node", "cluster.yaml")
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		if err := yaml.UnmarshalStrict(text, config); err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
	}

	config.Nodes = []v1alpha4.Node{{Role: v1alpha4.ControlPlaneRole}}
	for range c.Workers {
		config.Nodes = append(config.Nodes, v1alpha4.Node{Role: v1alpha4.WorkerRole})
	}

	if c.KubeadmPatch != "" {
		config.KubeadmConfigPatches = append(config.KubeadmConfigPatches, c.KubeadmPatch)
	}
	return config, nil
}

// Delete deletes the cluster. It succeeds if the cluster does not exist.
func (c *Cluster) Delete() error {
	return c.provider.Delete(c.Name, c.Kubeconfig)
}

// LoadImage copies an image from Docker to the nodes of the cluster.
func (c *Cluster) LoadImage(ctx context.Context, image Image) error {
	c.host.LogStep("loading %s into the cluster", image)
	nodes, err := c.provider.ListInternalNodes(c.Name)
	if err != nil {
		return err
	}
	for _, node := range nodes {
		if err := c.loadImageInto(ctx, node, image); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) loadImageInto(ctx context.Context, node nodes.Node, image Image) error {
	save := c.host.command(ctx, "docker", "save", image.String())
	archive, err := save.StdoutPipe()
	if err != nil {
		return err
	}
	if err := save.Start(); err != nil {
		return err
	}

	loaded := nodeutils.LoadImageArchive(node, archive)
	if err := errors.Join(loaded, save.Wait()); err != nil {
		return fmt.Errorf("load the image %s into %s: %w", image, node, err)
	}
	return nil
}

// KubeconfigText returns the kubeconfig of an administrator.
func (c *Cluster) KubeconfigText() (string, error) { return c.provider.KubeConfig(c.Name, false) }

// Kubectl runs the kubectl of the control plane and prints its output. stdin may be nil.
func (c *Cluster) Kubectl(ctx context.Context, stdin io.Reader, args ...string) error {
	nodes, err := c.provider.ListInternalNodes(c.Name)
	if err != nil {
		return err
	}
	node, err := nodeutils.BootstrapControlPlaneNode(nodes)
	if err != nil {
		return err
	}

	args = append([]string{"--kubeconfig=/etc/kubernetes/admin.conf"}, args...)
	return node.CommandContext(ctx, "kubectl", args...).SetStdin(stdin).SetStdout(c.host.out).SetStderr(c.host.out).Run()
}

// Helm runs helm with the cluster and returns its output.
func (c *Cluster) Helm(ctx context.Context, args ...string) (string, error) {
	args = append(args, "--kube-context", "kind-"+c.Name)
	if c.Kubeconfig != "" {
		args = append(args, "--kubeconfig", c.Kubeconfig)
	}
	return c.host.runTool(ctx, "helm", args...)
}

// Release is the name of the Helm release.
const Release = "posnet"

// Install installs or upgrades the chart and waits until the operator is ready.
func (c *Cluster) Install(ctx context.Context, namespace string, image Image) error {
	c.host.LogStep("installing the chart and waiting for the operator (1 min)")
	_, err := c.Helm(ctx, append([]string{
		"upgrade", Release, c.host.SourcePath("charts", "posnet"), "--install", "--namespace", namespace, "--create-namespace",
		"--wait", "--timeout", "3m",
	}, image.HelmArgs()...)...)
	return err
}
