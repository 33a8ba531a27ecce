// Package move decides the steps by which one node leaves a draining host, and starts elsewhere with an empty volume. It is
// pure. Package converge selects that node and keeps the timers, and the operator's mover makes the writes.
//
// A move has eight phases, and an operator can end after any write:
//
//  1. Due: nothing prevents the move, see move_check.go in package converge. If that lasts for Delay, the loop orders it.
//  2. Lock the key with an annotation of its Secret, because two processes must never share a key. If that fails, nothing
//     is deleted. A node without a scheduled pod needs no lock: it is due only after its process has ended.
//  3. Delete the volume claim, and then the pod. The loop repeats its order until the cache shows that.
//  4. Wait for the end of the old process. The next pod cannot start, because a locked key gets no claim.
//  5. Unlock the key. If the host is lost before it has reported that end, only the user can do this.
//  6. Delay the new claim until ClaimDelay after the order.
//  7. Start: the node gets a claim as a new one does, and fetches the chain from its peers.
//  8. Complete: the new pod is online and ready. The next move also waits until this node has backfilled its blocks.
//
// If the drain ends before phase 3, the move is called off, and the key is unlocked.
//
// These facts show the phases. Only those in the cluster outlast the operator:
//
//	phase  fact                       stored in                 after a restart of the operator
//	1      since when it is due       memory of the loop        the delay begins again
//	1      the turn for free volumes  memory of the operator    another network can take the turn
//	2-5    the lock of the key        annotation of the Secret  unchanged
//	3      the deletion               claim and pod             unchanged; a remaining pod is first in line
//	4      the exit of the process    memory of the operator    lost, see below
//	3-7    its start, its old pod     memory of the loop        a node without volume and host counts as just moved
//	8      the volume is new          age of the claim          unchanged
//
// Only the event of a pod's deletion shows that its process has exited. Without it, phase 4 lasts until the host is still
// ready hosts.NoticeTime after the creation of the next pod. A node whose pod has ended before its move needs the same
// evidence to become due. That wait can be long, so the operator copies the evidence to an annotation of the waiting pod.
package move

import (
	"time"

	"github.com/posnet/posnet/internal/control/hosts"
)

const (
	// usualDelay lets the budget take effect, and two polls show the evictions and faults that have come before the move.
	usualDelay = 10 * time.Second
	// ClaimDelay is how long the next pod stays pending. Every five seconds, kubectl drain tries to evict a pod by its
	// name. If it only ever met running pods, it would wait forever for the new one, which is on another host.
	ClaimDelay = 6 * time.Second
	// Timeout is how long a move may take before the status reports what its pod lacks.
	Timeout = 2 * time.Minute
)

// Delay returns how long a move must have been due before it is ordered. A node that does not respond may be on a host
// that has just failed, and still looks ready.
func Delay(p hosts.Placement, responds bool) time.Duration {
	if p.Pod.IsScheduled && !responds {
		return hosts.NoticeTime
	}

	return usualDelay
}

// Facts are what is known of one node. Step gets them twice in a reconcile. First the loop adds its timers and the last poll
// to the placement, and learns which moves are under way. Then the mover adds the claim and the loop's actions, and learns
// what to write.
type Facts struct {
	// Placement has the host, the volume, the lock of the key, and the exit of the old process.
	Placement hosts.Placement
	HasClaim  bool // it exists, and is not deleted

	// A move begins only with all three.
	IsOrdered bool // by the loop
	HasBudget bool // the disruption budget is in force
	HasTurn   bool // no other network is about to take the free volume that it needs

	IsRemembered bool // the loop has noted the start of a move, and not yet its end
	IsRecent     bool // that start was less than ClaimDelay ago
	IsOverdue    bool // it was at least Timeout ago, and so was the last progress of a replay

	HasOldPod bool // the pod is the one that the move deletes
	IsRunning bool // the pod runs, and is not being deleted
	IsUp      bool // the node is online, and its pod is ready
	IsStopped bool // a test or the user wants it to be down
}

// Step is what is due for a node. Several fields can be set, because phases overlap. For example, the delay of the claim
// passes while the old process ends.
type Step struct {
	LockKey    bool // phase 2
	Delete     bool // phase 3, which requires the success of LockKey
	AwaitExit  bool // phase 4
	UnlockKey  bool // phase 5, or the move is called off
	DelayClaim bool // phase 6

	// IsUnderWay is true in phases 3 to 7, during which the loop remembers the move.
	IsUnderWay bool
	// IsOnTime says that the move is under way, and can be expected to end without the user.
	IsOnTime bool

	// RecordExit says that the pod waits for its closed host, on which the last process is known to have ended.
	RecordExit bool
}

// Step returns what is due now.
func (f Facts) Step() Step {
	p := f.Placement
	begins := f.IsOrdered && f.HasBudget && f.HasTurn
	mayUnlock := p.MayUnlockKey(f.HasClaim)

	hasBegun := f.IsRemembered || f.hasLeftHost()
	isComplete := !f.HasOldPod && f.IsUp
	isCalledOff := f.HasOldPod && f.IsRunning && !p.MustLeave()
	isUnderWay := hasBegun && !isComplete && !isCalledOff
	isStalled := f.IsOverdue || f.IsStopped || p.NeedsUnlocking()

	return Step{
		LockKey:    begins && p.Pod.IsScheduled,
		Delete:     begins,
		AwaitExit:  p.IsKeyLocked && !mayUnlock,
		UnlockKey:  mayUnlock,
		DelayClaim: isUnderWay && f.IsRecent,
		IsUnderWay: isUnderWay,
		IsOnTime:   isUnderWay && !isStalled,
		RecordExit: p.AwaitsHost() && p.IsProcessEndCertain(),
	}
}

// hasLeftHost recognizes a move that an earlier operator has begun. If the drain has ended since, only the lock shows it.
func (f Facts) hasLeftHost() bool {
	p := f.Placement
	isRetired := p.Host.IsDraining() || p.Host.Health == hosts.Gone

	return (isRetired || p.IsKeyLocked) && p.Volume == hosts.NoVolume && !p.Pod.IsScheduled
}

// HoldsClaim reports whether the volume claim of the node must not be written. UnlockKey can fail, so the claim waits until
// the lock is seen to be gone.
func (s Step) HoldsClaim() bool {
	return s.AwaitExit || s.UnlockKey || s.DelayClaim
}
