package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/kind/pkg/cluster/nodes"
	"sigs.k8s.io/kind/pkg/cluster/nodeutils"
)

// workerFlags are those with which kind runs a worker. It cannot add one to an existing cluster.
const workerFlags = `--detach --tty --privileged --init=false --cgroupns=private --label=io.x-k8s.kind.role=worker
	--security-opt=seccomp=unconfined --security-opt=apparmor=unconfined
	--tmpfs=/tmp --tmpfs=/run --volume=/var --volume=/lib/modules:/lib/modules:ro`

const bootPollInterval = 500 * time.Millisecond

// StartWorker boots a worker with empty disks, and loads an image into it. It runs no pod before JoinWorker, so that the
// caller can prepare its network. Delete removes it with the cluster.
func (c *Cluster) StartWorker(ctx context.Context, name string, image Image) error {
	ctx, cancel := context.WithTimeout(ctx, nodeReadyTimeout)
	defer cancel()

	c.host.LogStep("starting the worker %s", name)
	if err := c.bootWorker(ctx, name); err != nil {
		return err
	}

	controlPlane, err := c.node(c.controlPlaneName())
	if err != nil {
		return err
	}
	worker, err := c.node(name)
	if err != nil {
		return err
	}

	// Create has patched this file on the first nodes.
	if err := nodeutils.CopyNodeToNode(controlPlane, worker, "/etc/containerd/config.toml"); err != nil {
		return err
	}
	if _, err := c.host.output(ctx, "docker", "exec", name, "systemctl", "restart", "containerd"); err != nil {
		return err
	}

	return c.loadImageInto(ctx, worker, image)
}

func (c *Cluster) bootWorker(ctx context.Context, name string) error {
	const format = "--format=--network={{.HostConfig.NetworkMode}} {{.Config.Image}}"
	networkAndImage, err := c.host.output(ctx, "docker", "inspect", format, c.controlPlaneName())
	if err != nil {
		return err
	}

	run := []string{"run", "--name=" + name, "--hostname=" + name, "--label=io.x-k8s.kind.cluster=" + c.Name}
	run = slices.Concat(run, strings.Fields(workerFlags), strings.Fields(networkAndImage))
	if _, err := c.host.output(ctx, "docker", run...); err != nil {
		return err
	}

	// Like kind, this reads the log: "docker exec" would disturb the entrypoint while it arranges the cgroups.
	for {
		log, err := c.host.output(ctx, "docker", "logs", name)
		if err != nil {
			return fmt.Errorf("wait for %s to boot: %w", name, err)
		}
		if strings.Contains(log, "Multi-User System") {
			return nil
		}
		time.Sleep(bootPollInterval)
	}
}

// JoinWorker registers a worker of StartWorker as a Node. Its kubelet gets the configuration of the others.
func (c *Cluster) JoinWorker(ctx context.Context, name string) error {
	join, err := c.host.output(ctx, "docker", "exec", c.controlPlaneName(), "kubeadm", "token", "create", "--ttl=10m", "--print-join-command")
	if err != nil {
		return err
	}

	// The preflight phase may pull images.
	_, err = c.host.output(ctx, "docker", "exec", name, "sh", "-c", join+" --skip-phases=preflight")
	return err
}

func (c *Cluster) controlPlaneName() string { return c.Name + "-control-plane" }

func (c *Cluster) node(name string) (nodes.Node, error) {
	all, err := c.provider.ListInternalNodes(c.Name)
	if err != nil {
		return nil, err
	}

	i := slices.IndexFunc(all, func(node nodes.Node) bool { return node.String() == name })
	if i < 0 {
		return nil, fmt.Errorf("the cluster %s has no node %s", c.Name, name)
	}
	return all[i], nil
}
