package endpoint

import (
	"fmt"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// mayReachOtherProject reports whether a command in a project uses the default port, because no network of the project runs.
func (e *Flags) mayReachOtherProject() bool {
	if !e.isFallback || e.HasNetworkID() {
		return false
	}

	_, hasManifest := admin.ProjectManifest()
	return hasManifest || len(admin.Started(e.scope.Dir)) > 0
}

// checkProject returns an error if a command in a project has reached a network that is not the project's.
func (e *Flags) checkProject(reached message.Status) error {
	if !e.mayReachOtherProject() {
		return nil
	}

	wanted, _ := usage.ParseNetwork(e.Network) // CheckNetwork reports the error
	f := fallback{stored: admin.Started(e.scope.Dir), wantedName: wanted.Name}
	_, f.isOwn = admin.NameOf(e.scope.Dir, reached.NetworkID)

	if f.isOtherProject() {
		return otherProjectError("another network, " + printable.Line(reached.Network, types.MaxNameBytes))
	}
	return nil
}

func otherProjectError(server string) error {
	return fmt.Errorf("no network of this project is running, and %s belongs to %s: "+
		"stop that one and run posnet up, or to use it, set --url 9000 or POSNET_URL",
		client.DefaultURL, server)
}
