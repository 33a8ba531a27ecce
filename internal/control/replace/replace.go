// Package replace decides when nodes may get new volumes, and when an old pod may be deleted by force. A mistake here
// can delete the last copy of a chain, or let two processes sign with one key.
//
// The package reads no clock and no cluster. A driver repeats these phases until Plan.Remaining is empty:
//
//  1. It passes readings to a new Guard, until that allows a Plan or refuses.
//  2. It deletes the volume claims and the pods of Plan.Next.
//  3. It passes the pods and the status to the Step, until the nodes vote and have their blocks again.
//
// Package converge has the rules that need only the status of a network.
package replace

import "github.com/posnet/posnet/internal/basics/shell"

// Request selects nodes, and states which risks the user accepts.
type Request struct {
	// Names are the nodes to replace. Without names, the request selects all nodes of Host.
	Names []string
	// Host is set if the nodes must leave this host.
	Host string

	// AcceptRisk confirms that an unreachable host is shut down, and that a validator may sign conflicting votes. It
	// also sets AcceptLoss.
	AcceptRisk bool
	// AcceptLoss gives up the blocks and events that no other node gets. It does not shorten a wait: see archive.Guard.
	AcceptLoss bool
	// RiskHint ends a refusal that AcceptRisk would override. It tells the user how to set that.
	RiskHint string
	// KubectlFlags select the cluster and the namespace in the commands that messages advise.
	KubectlFlags []string
}

func (r Request) advisedCommand(args ...string) string {
	return "kubectl " + shell.Words(append(args, r.KubectlFlags...)...)
}

func (r Request) acceptsLoss() bool { return r.AcceptRisk || r.AcceptLoss }

func (r Request) vacatesHost() bool { return r.Host != "" }

// SelectionError means that a request names a validator or a host that does not exist.
type SelectionError struct{ error }

// Action is what a driver does next.
type Action int

// The actions.
const (
	Wait          Action = iota // read the cluster again
	Proceed                     // begin the next phase
	ForceDeletion               // remove the old pod without its kubelet, and then wait
)

// Decision is the result of a reading. A refusal is an error instead.
type Decision struct {
	Action Action
	// Awaited tells the user why the replacement cannot proceed yet.
	Awaited string
}

func waitFor(awaited string) Decision { return Decision{Action: Wait, Awaited: awaited} }
