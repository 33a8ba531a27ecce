package cluster

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/cli/usage"
)

// resolveNetwork checks the selected network, and replaces an id with the name.
func (c *cluster) resolveNetwork(ctx context.Context) error {
	wanted, err := usage.ParseNetwork(c.network)
	if err != nil || wanted.ID.IsZero() {
		return usage.CheckNetworkName(c.network)
	}

	c.network = ""
	networks, err := c.networks(ctx)
	if err != nil {
		return err
	}

	for _, n := range networks {
		if n.Status.NetworkID == wanted.ID.String() {
			c.network = n.Name
			c.required = wanted
			return nil
		}
	}
	return usage.Unknown(fmt.Errorf("the namespace has no network with id %s: set --namespace, or use a name", wanted.ID))
}
