// Package reset decides how the operator replaces the chain of a network, as spec.reset requests. It is pure, and shared by
// the operator, its model and kubectl posnet.
//
// A reset has four steps, and an operator can end after any write:
//
//  1. Prepare the next chain: check that it can start, and store its genesis and all its keys in one Secret. The accounts
//     of afterSnapshot lose their owner, so that no rollback deletes them. If any of that fails, nothing is deleted.
//  2. Commit: write a status with the id of the next chain and the state Running. That write fails if the network has been
//     edited meanwhile. After it, the reset needs neither the request nor the snapshot.
//  3. Delete all pods, volumes, keys and files of the old chain.
//  4. Install the prepared keys under their usual names, and delete the prepared Secret. The network then starts as a new one does.
//
// Only a status that names the prepared chain permits a deletion. So a prepared Secret is harmless if it returns from a
// backup.
package reset

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/hosts"
)

const (
	// MaxDiscarded is how many deleted chains a network remembers: a month of nightly resets, in 2 KiB. A request for an
	// earlier one is reported as Ignored instead of Complete.
	MaxDiscarded = 32
	// StallTime is how long a reset may wait for a snapshot or a deletion, before its network counts as stalled. It is more
	// than a pod on a failed host needs to show as stuck.
	StallTime = 3 * time.Minute
)

// Step is what a driver does next.
type Step int

// The steps.
const (
	None     Step = iota
	Abandon       // delete the prepared chain, which no status has committed
	Withdraw      // remove the request of a command, which is past its deadline
	Wait          // the network is paused
	Prepare       // and commit, if that succeeds
	Delete
	Install
)

// Facts are what a driver has observed.
type Facts struct {
	Network *v1alpha1.PosNetwork // with its stored status
	Owners  Owners
	Now     time.Time

	// ChainID is that of the existing objects, or of the status if they are lost.
	ChainID string
	// Discarded are the ids of the chains that resets have deleted before that one, newest first.
	Discarded []string

	// These must come from the API server. An outdated cache would let a reset delete its own result.
	IsPrepared bool
	PreparedID string

	// HasOldObjects says that an object or a pod exists that is not one of the prepared Secrets.
	HasOldObjects bool
}

// Step returns the next step.
func (f Facts) Step() Step {
	deadline, hasDeadline := f.Deadline()
	isOverdue := hasDeadline && f.Now.After(deadline)

	switch isCommitted := f.IsCommitted(); {
	case f.IsPrepared && !isCommitted:
		return Abandon
	case !isCommitted && !f.IsRequested():
		return None
	case !isCommitted && isOverdue:
		return Withdraw
	case f.Network.Spec.Paused:
		return Wait
	case !isCommitted:
		return Prepare
	case f.HasOldObjects:
		return Delete
	}

	return Install
}

// IsCommitted reports whether the old chain is given up. No node may start until the reset is complete.
func (f Facts) IsCommitted() bool {
	return f.IsPrepared && IsRunning(f.Network) && f.Network.Status.NetworkID == f.PreparedID
}

// IsRequested reports whether the spec asks to delete the current chain. A request acts once, even if its chain returns from a backup.
func (f Facts) IsRequested() bool {
	request := f.Network.Spec.Reset

	return request != nil && f.ChainID != "" && request.NetworkID == f.ChainID && !f.isDone()
}

// IsRunning reports whether the status shows a committed reset. Its request may be gone.
func IsRunning(n *v1alpha1.PosNetwork) bool {
	return n.Status.Reset != nil && n.Status.Reset.State == v1alpha1.ResetRunning
}

// IsUnderWay reports whether a network shows that its chain is about to be deleted, or is being deleted.
func IsUnderWay(n *v1alpha1.PosNetwork) bool {
	return IsRunning(n) || Facts{Network: n, ChainID: n.Status.NetworkID}.IsRequested()
}

// HasState reports whether the status has one of some states for the request in the spec.
func HasState(n *v1alpha1.PosNetwork, states ...v1alpha1.ResetState) bool {
	request, status := n.Spec.Reset, n.Status.Reset

	return request != nil && status != nil && status.NetworkID == request.NetworkID && slices.Contains(states, status.State)
}

// Committed returns the beginning of the next chain's status. It lacks all else, so that no height seems to fall, and no
// quorum seems lost.
func (f Facts) Committed(preparedID string) v1alpha1.PosNetworkStatus {
	return v1alpha1.PosNetworkStatus{
		ObservedGeneration: f.Network.Status.ObservedGeneration,
		NetworkID:          preparedID,
		DiscardedChains:    f.Network.Status.DiscardedChains,
		Reset:              &v1alpha1.ResetStatus{NetworkID: f.ChainID, State: v1alpha1.ResetRunning, Message: "the old chain is being deleted"},
	}
}

// NextDiscarded returns Discarded of the next chain.
func (f Facts) NextDiscarded() []string {
	all := slices.Concat([]string{f.ChainID}, f.Discarded)

	return all[:min(len(all), MaxDiscarded)]
}

// Status returns the value of status.reset, which can be nil.
func (f Facts) Status() *v1alpha1.ResetStatus {
	n := f.Network
	report := func(state v1alpha1.ResetState, message string) *v1alpha1.ResetStatus {
		return &v1alpha1.ResetStatus{NetworkID: n.Spec.Reset.NetworkID, State: state, Message: message}
	}

	switch {
	case f.IsCommitted():
		return n.Status.Reset
	case n.Spec.Reset == nil:
		return nil
	case f.IsRequested():
		waiting := report(v1alpha1.ResetWaiting, "a reset deletes this chain as soon as it can: see the condition Progressing. "+
			"To keep this chain, revert the whole edit that has set spec.reset")
		if deadline, exists := f.Deadline(); exists {
			waiting.Deadline = &metav1.Time{Time: deadline}
		}
		return waiting
	case n.Spec.Reset.NetworkID == f.ChainID:
		return report(v1alpha1.ResetComplete, "spec.reset deletes nothing, because this chain was restored after that request: "+
			"to delete the chain, first remove spec.reset")
	case slices.Contains(f.Discarded, n.Spec.Reset.NetworkID), HasState(n, v1alpha1.ResetRunning, v1alpha1.ResetComplete):
		return report(v1alpha1.ResetComplete, "the old chain is deleted")
	}

	return report(v1alpha1.ResetIgnored, fmt.Sprintf("spec.reset deletes nothing, because it names neither the chain of this network "+
		"nor one of the %d before: remove it, or copy its networkId from status.networkId", MaxDiscarded))
}

// MustForce reports whether a pod of the old chain is removed without its kubelet. Its process may survive, but it shares
// no key, volume or network id with the next chain.
func MustForce(p hosts.Placement) bool {
	return p.Pod.IsScheduled && (p.Host.IsLost() || p.Pod.IsStuck)
}

// Command returns the command that resets a network.
func Command(namespace, network string) string {
	return fmt.Sprintf("kubectl posnet reset -n %s %s", namespace, network)
}
