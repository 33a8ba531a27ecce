package conditions

import (
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
)

// maxPeerErrorBytes limits what a node can write into a message. A failed lookup of a pod's name fits.
const maxPeerErrorBytes = 300

// isolationMessage names the validators that respond without a connection to a quorum, and the cause that one reports.
func (e *evaluation) isolationMessage() string {
	var names []string
	var cause string
	for _, n := range e.isolated {
		names = append(names, n.Name)
		if cause == "" && n.Status.PeerError != "" {
			cause = " (" + n.Name + " " + printable.Line(n.Status.PeerError, maxPeerErrorBytes) + ")"
		}
	}

	return "validators that are not connected to a quorum: " + strings.Join(names, ", ") + cause
}

// findIsolation returns why a chain that has had a quorum can make no block, if its validators lack connections.
func (e *evaluation) findIsolation() string {
	if len(e.isolated) == 0 || e.isStarting || e.Hibernated || e.isQuorum(e.connectedStake()) {
		return ""
	}

	return e.isolationMessage()
}

func (e *evaluation) connectedStake() uint64 {
	stake := e.onlineStake
	for _, n := range e.isolated {
		stake -= e.stakes.stakeOf(n)
	}

	return stake
}
