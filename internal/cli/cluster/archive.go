package cluster

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/rpc/message"
)

// withNodeFlag adds --node to a command that reads old blocks, which only some nodes may have.
func (c *cluster) withNodeFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVar(&c.node, "node", "", "name of the validator or full node to use, such as an archive")
	usage.CompleteFlag(cmd, "node", usage.Complete(c.Validators))

	return cmd
}

// AdviseArchive implements Endpoint. It asks the archives that are online first.
func (c *cluster) AdviseArchive(ctx context.Context, connected message.Status, need endpoint.Need) (advice string, isFound bool) {
	n, err := c.getNetwork(ctx)
	if err != nil { // the user may only be allowed to forward a port
		return "", false
	}

	var archives []string
	for _, v := range n.Spec.Validators {
		if v.Storage != nil && v.Storage.Archive && v.Name != connected.Name {
			archives = append(archives, v.Name)
		}
	}

	for _, name := range slices.Concat(rankOnline(n.Status.ValidatorStatuses), archives) {
		i := slices.Index(archives, name)
		if i < 0 {
			continue
		}
		archives = slices.Delete(archives, i, i+1) // each is asked once

		archive := *c
		archive.node = name
		if need.IsMetAt(ctx, &archive, connected) {
			return fmt.Sprintf("the archive %s has %s: to use it, set --node %[1]s", name, need.What), true
		}
	}
	return "", false
}
