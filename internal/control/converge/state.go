package converge

import (
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Policy has the intended differences between the places where a network runs.
type Policy struct {
	// QuickRestarts says that a restart takes a moment, and that a node is offline because the user has stopped it.
	// A restart then waits neither for such nodes, nor for stakes to settle if the chain may pause. Nor does it wait
	// out a long block interval for a first vote, because an edit brings no other program.
	QuickRestarts bool
	// RestartTimeout is how long the next restart waits for the previous node to count again, with QuickRestarts.
	RestartTimeout time.Duration
	// Revision is what messages call the settings of a node.
	Revision string
	// Command is the program that messages advise.
	Command string
	// Flags end each advised command, as in " --network dev".
	Flags string
}

// The policies.
var (
	// Cluster is that of the operator. A pod can need minutes for its host and its image.
	Cluster = Policy{Revision: "template", Command: "kubectl posnet"}
	// Local is that of laptop and simulator. A restart takes longer than its timeout only if the network has other
	// problems, such as a lost quorum.
	Local = Policy{QuickRestarts: true, RestartTimeout: 15 * time.Second, Revision: "configuration", Command: "posnet"}
)

// State is what a driver has observed.
type State struct {
	Time    time.Time
	Spec    *v1alpha1.PosNetworkSpec // with defaults
	Desired []genesis.Validator      // the validators of the spec that have keys
	// Validators are all nodes, including full nodes: in the order of the spec, and those that leave last.
	Validators []Validator

	IsFrozen     bool // the spec cannot be applied, for example because it is invalid
	IsStarting   bool // there was no quorum since the network was created or resumed
	Jails        bool // the genesis punishes absences
	HasAuthority bool // the key that signs stake records is available
	HasFaults    bool // posnet fault has ordered one that is still active

	// ReplacesOnDrain enables move.go, which needs the next four fields.
	ReplacesOnDrain bool
	Stored          *v1alpha1.PosNetwork // with the last status
	HasTest         bool                 // a PosTest is under way
	LacksBudgets    bool                 // the driver does not put Actions.Budget in force
	// VotingGroups is nil unless faults are ordered. It numbers, from 1, the groups of nodes that can vote together
	// while one node is down. The polls would show that too late.
	VotingGroups func(without string) map[string]int

	// AwaitsChain says that the driver cannot report a change as complete, because no node that has caught up has reported Chain.
	AwaitsChain bool

	PollTime    time.Time        // when the last poll ended; zero: there was none
	Chain       *stakeplan.Chain // nil: no node has reported it
	Submissions stakeplan.Submissions
	SubmitError string // why records cannot be submitted; empty: they can

	// Postpone reports whether a restart that is due has to wait for something else. It is optional.
	Postpone func() (reason string, mustWait bool)
}

// PodState is the revision of a validator's pod. On a laptop, the pod is the process.
type PodState int

// The states of a pod.
const (
	PodNone    PodState = iota // there is no pod
	PodUnknown                 // the StatefulSet controller has not processed the newest template yet
	PodOld                     // it runs an earlier template, or is being deleted
	PodCurrent                 // it runs the desired template
)

// Validator is the state of one node.
type Validator struct {
	Name       string
	Key        types.PublicKey
	Stake      uint64 // of the spec; 0: a full node, or a validator that is leaving
	LastWeight uint64 // effective stake in the stored status, which counts while the chain is unknown
	IsNew      bool   // it has no StatefulSet yet
	IsLeaving  bool   // it is not in the spec
	IsStopped  bool   // a test or the user wants it to be down

	// By the last poll of the current pod, see the table in the package comment. If neither is true, the node is offline.
	CountsForQuorum bool
	Unknown         bool
	HasRun          bool   // it has responded to any poll
	Height          uint64 // of its newest block; 0 if it has not responded

	OldestBlock  uint64            // by the poll, or else by the stored status; 0 if neither has it
	ExecutedFrom uint64            // the oldest block with its events, from the same source
	Backfill     *message.Backfill // nil if it has not responded
	IsArchive    bool              // by the poll, because the spec says nothing about a node that leaves
	LacksSpace   bool              // see archive.LacksSpace

	State      liveness.State // see liveness.Standing
	IsUnheard  bool           // its peers await its first vote
	IsStranded bool           // it is an archive that no template can make ready

	AwaitsInterval bool // see liveness.Standing

	// Applied is true if the StatefulSet has the desired template and does not hold its pod at an earlier revision.
	Applied    bool
	IsReleased bool // its StatefulSet replaces the pod after any change of the template
	Pod        PodState
	IsPodHeld  bool   // the pod has an earlier template than its StatefulSet
	Instance   string // identifies the pod
	PodRunning bool   // its containers were created, and it is not being deleted
	// PodReady follows the node's state with a delay. Services and disruption budgets depend on it.
	PodReady bool
	ReadyFor time.Duration // since the pod has last become ready; 0 if it is not

	Placement hosts.Placement // of its pod and its volume, in a cluster
	Successor hosts.Successor // with ReplacesOnDrain, if it must leave its host

	// HasBudgetFailed says that the driver could not write the disruption budget of its pod. So a drain may not wait for it.
	HasBudgetFailed bool

	Failure       conditions.Issue // why the pod does not start; zero: it may still start
	FailureMayEnd bool             // Failure is likely to end without intervention
	CannotRestart string           // why a new pod would not start, such as a lost key; empty: it would

	VolumeLoss      string    // why the data would end with the pod; empty: it would not
	VolumeDeletedAt time.Time // with VolumeLoss
	HasNewVolume    bool      // its claim is missing, deleted, or younger than NewVolumeTime
}

// WithStanding returns the validator with the result of polling its current pod.
func (v Validator) WithStanding(s liveness.Standing) Validator {
	v.CountsForQuorum = s.CountsForQuorum
	v.IsUnheard = s.IsUnheard
	v.State = s.State
	v.AwaitsInterval = s.AwaitsInterval

	return v
}

// neverVotes reports whether the pod runs, but none of its votes has arrived.
func (v Validator) neverVotes() bool { return v.IsUnheard && v.State == liveness.Silent }

// owesFirstVote reports whether the pod counts for the quorum, but has yet to show that it votes.
func (v Validator) owesFirstVote() bool { return v.IsUnheard && v.CountsForQuorum }

// isUnderFault reports whether the node is kept from voting on purpose.
func (v Validator) isUnderFault() bool { return v.IsStopped || v.State.IsFault() }

// isDispensable reports whether stopping the node is certain to take no votes from the chain.
func (v Validator) isDispensable() bool { return !v.mayVote() || v.State.IsAbsence() }

// mayVote reports whether stopping the node can take votes from the chain. A ready pod counts although it does not
// respond, because only the way from the poller may be broken.
func (v Validator) mayVote() bool { return v.CountsForQuorum || v.PodReady }

// isStuck reports whether the pod does not start, so that replacing it costs nothing.
func (v Validator) isStuck() bool { return v.Failure.Message != "" && !v.mayVote() }

// isFailureOutdated reports whether the pod that fails is about to be replaced, as after the revert of a bad edit.
func (v Validator) isFailureOutdated() bool {
	return (v.Pod == PodOld || v.Pod == PodUnknown) && !v.lacksHost()
}

// lacksHost reports whether the pod fails for a reason that no template changes.
func (v Validator) lacksHost() bool {
	return v.Failure.Reason == conditions.ReasonNodeLost || v.Failure.Reason == conditions.ReasonPodStuck
}

func (v Validator) host() string { return v.Placement.Host.Name }

// mayNotReturn reports whether the pod runs on a host that would not take the next one. Even with a movable volume, no
// other host may have room for it.
func (v Validator) mayNotReturn() bool {
	_, isClosed := v.Placement.Closure()

	return isClosed && v.PodRunning && !v.isStuck()
}

// isIrreplaceable reports whether the pod has something that a new one would lack.
func (v Validator) isIrreplaceable() bool {
	return v.CannotRestart != "" && v.PodRunning || v.VolumeLoss != ""
}

// isHibernating reports whether all pods are meant to stop.
func (s *State) isHibernating() bool { return s.Spec.Hibernate && !s.Spec.Paused }

func (s *State) allowsQuorumLoss() bool {
	allow := s.Spec.Disruption.AllowQuorumLoss

	return allow != nil && *allow
}

// chain returns the validators of the chain. It has none until a node has reported them.
func (s *State) chain() stakeplan.Chain {
	if s.Chain == nil {
		return stakeplan.Chain{}
	}

	return *s.Chain
}

// stakes returns the input for stake changes, in which some nodes count for the quorum. The chain must be known.
func (s *State) stakes(counts func(Validator) bool) Stakes {
	counted := map[types.PublicKey]bool{}
	for _, v := range s.Validators {
		if counts(v) {
			counted[v.Key] = true
		}
	}

	return Stakes{Chain: s.Chain.Set, Staking: s.Chain.Staking, Desired: s.Desired, CountsForQuorum: counted}
}

// hasQuorum reports whether the chain is known, and can make blocks with the nodes that count for the quorum.
func (s *State) hasQuorum() bool { return s.isQuorum(countsForQuorum) }

// isQuorum is like hasQuorum, with other nodes.
func (s *State) isQuorum(counts func(Validator) bool) bool {
	if s.Chain == nil {
		return false
	}
	counted := s.stakes(counts).CountsForQuorum
	state := func(v message.Validator) liveness.State { return liveness.VotingIf(counted[v.Key]) }

	return liveness.FromValidators(s.Chain.Set, state).Halt() == nil
}

// heights returns those of the nodes that have responded, by name.
func (s *State) heights() map[string]uint64 {
	heights := map[string]uint64{}
	for _, v := range s.Validators {
		if v.hasResponded() {
			heights[v.Name] = v.Height
		}
	}

	return heights
}

func (s *State) allCountForQuorum() bool {
	return len(names(s.Validators, countsForQuorum)) == len(s.Validators)
}

func countsForQuorum(v Validator) bool { return v.CountsForQuorum }

// names returns the names of the validators for which a condition holds.
func names(validators []Validator, holds func(Validator) bool) (out []string) {
	for _, v := range validators {
		if holds(v) {
			out = append(out, v.Name)
		}
	}

	return out
}
