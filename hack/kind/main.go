// Command kind creates and deletes a local kind cluster that runs posnet.
//
//	go run ./hack/kind up     # the same as "make kind-up"
//	go run ./hack/kind down
//
// If the cluster exists, "up" builds a new image and upgrades the operator.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/posnet/posnet/hack/cluster"
)

const (
	clusterName       = "posnet"
	operatorNamespace = "posnet-system"
	version           = "dev" // of the image
	manifest          = "config/samples/quickstart.yaml"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	host, err := cluster.NewHost(ctx, os.Stdout)
	if err != nil {
		return err
	}
	c := host.Cluster(clusterName, "")
	switch {
	case slices.Equal(args, []string{"up"}):
		return up(ctx, host, c)
	case slices.Equal(args, []string{"down"}):
		return c.Delete()
	}
	return fmt.Errorf("the command must be up or down: got %q", args)
}

// up creates or upgrades the cluster and prints how to access it.
func up(ctx context.Context, host *cluster.Host, c *cluster.Cluster) error {
	if err := host.EnsureDocker(ctx); err != nil {
		return err
	}
	image, err := host.BuildImage(ctx, version)
	if err != nil {
		return err
	}
	exists, err := c.Exists()
	if err != nil {
		return err
	}
	if !exists {
		if err := c.Create(ctx); err != nil {
			return err
		}
	}
	if err := c.LoadImage(ctx, image); err != nil {
		return err
	}
	if err := c.Install(ctx, operatorNamespace, image); err != nil {
		return err
	}
	host.LogStep("applying %s", manifest)
	text, err := os.Open(host.SourcePath(manifest))
	if err != nil {
		return err
	}
	defer text.Close()
	if err := c.Kubectl(ctx, text, "apply", "--filename=-"); err != nil {
		return err
	}
	if err := c.Kubectl(ctx, nil, "wait", "posnet/quickstart", "--for=condition=Ready", "--timeout=3m"); err != nil {
		return fmt.Errorf("the network is not ready: %w; see kubectl --context kind-posnet describe posnet quickstart, "+
			"and kubectl --context kind-posnet logs -n %s deployment/posnet-operator", err, operatorNamespace)
	}
	fmt.Print(instructions)
	return nil
}

const instructions = `
The network quickstart runs in the kind cluster posnet. To watch it:

  kubectl config use-context kind-posnet
  kubectl get posnet quickstart --watch
  kubectl get pods -l posnet.dev/network=quickstart

To access its API, run:

  kubectl port-forward service/quickstart-api 9000

  http://localhost:9000           the web page
  ws://localhost:9000/ws          the client API: go run ./cmd/posnet status

Before you drain a host of this cluster, hibernate the network, because its disruption
budgets keep two thirds of the stake running:

  kubectl patch posnet quickstart --type merge -p '{"spec":{"hibernate":true}}'

Delete the cluster with "make kind-down".
`
