package conditions

import (
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
)

// maxPeerErrorBytes limits what a node can write into a message. A failed lookup of a pod's name fits.
const maxPeerErrorBytes = 300

// isolationMessage names the validators that respond without a connection to a quorum, and the cause that one reports.
func (f *facts) isolationMessage() string {
	var names []string
	var cause string
	for _, n := range f.isolated {
		names = append(names, n.Name)
		if cause == "" && n.Status.PeerError != "" {
			cause = " (" + n.Name + " " + printable.Line(n.Status.PeerError, maxPeerErrorBytes) + ")"
		}
	}

	return "validators that are not connected to a quorum: " + strings.Join(names, ", ") + cause
}

// findIsolation returns why a chain that has had a quorum can make no block, if its validators lack connections.
func (f *facts) findIsolation() string {
	if len(f.isolated) == 0 || f.isStarting || f.Hibernated || f.isQuorum(f.connectedStake()) {
		return ""
	}

	return f.isolationMessage()
}

func (f *facts) connectedStake() uint64 {
	stake := f.onlineStake
	for _, n := range f.isolated {
		stake -= f.stakes.stakeOf(n)
	}

	return stake
}
