package endpoint

import (
	"fmt"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// WarnOfOtherProject warns if a command in a project has reached the default port, because no network of the project
// runs. Scripts rely on that port, so it is no error. If the server is not known to be a node, the status is empty.
func (e *Flags) WarnOfOtherProject(reached message.Status) {
	if !e.isFallback || e.cmd == nil || e.hasWarned || e.HasNetworkID() {
		return
	}

	stored := localnet.Started(e.scope.Dir)
	_, hasManifest := localnet.ProjectManifest()
	isInProject := hasManifest || len(stored) > 0
	_, isOwn := localnet.NameOf(e.scope.Dir, reached.NetworkID) // it runs in a container, for example
	if !isInProject || isOwn {
		return
	}

	server := "the server"
	if reached.Network != "" {
		server = "another network, " + printable.Line(reached.Network, types.MaxNameBytes) + ","
	}

	e.hasWarned = true
	fmt.Fprintf(e.cmd.ErrOrStderr(), "Warning: no network of this project is running, so this command uses %s at %s: "+
		"if you mean it, set --url or POSNET_URL\n", server, client.DefaultURL)
}
