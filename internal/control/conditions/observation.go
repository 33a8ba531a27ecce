// Package conditions derives the status of a network from the responses of its nodes: an ordered
// list of checks, each of which returns one condition. It is pure, and shared by operator and
// laptop.
package conditions

import (
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Observation is the state of a network at one time.
type Observation struct {
	Time       time.Time
	Generation int64 // of the spec
	Hibernated bool  // the nodes are stopped or stopping on purpose
	HasPods    bool
	Paused     bool
	// AcknowledgedHeight is the value of v1alpha1.AnnotationAcknowledgedDivergence.
	AcknowledgedHeight uint64
	// StallTimeout is how long a block may take before the chain counts as stalled; 0: no limit.
	StallTimeout time.Duration
	// ProtocolVersion is that of the genesis; 0: the one that the nodes report.
	ProtocolVersion uint32
	// NetworkID is the hash of the genesis; zero: there is none yet.
	NetworkID types.Hash
	// Links has the regions and bandwidths that all nodes must apply; nil: they are unknown, as with an invalid spec.
	Links *topology.Links
	// Command is the program that messages advise, such as "kubectl posnet". The default is "posnet".
	Command string
	// Flags end each advised command, as in " --network dev".
	Flags string

	InvalidSpec *Issue  // why nothing of the spec is applied; nil: it is
	Blockers    []Issue // reasons why the network does not match its spec, most severe first
	Progress    string  // the change that is being made, a clause; empty: none
	Issues      []Issue // reasons why validators do not run, or will not after a restart, most severe first

	Nodes []Node // in the order of the spec, leaving validators last
	// Lists that one node returned; nil: none has yet.
	Validators *message.Validators
	Fairness   *message.Fairness
	Evidence   []message.Evidence
	Endpoints  v1alpha1.Endpoints

	ProposalEvidence []message.ProposalEvidence // like Evidence, which is that of votes
	Staking          *message.Staking           // like Validators; also nil on a network without staking

	ReplacesOnDrain bool    // it is turned on, and the operator can see drains
	BlockedDrains   []Issue // why drains wait for longer than a move takes

	MayHaveFaults bool // some are ordered, or a test is under way

	// HasHosts reports whether the cluster has at least that many hosts for the network. Without it, only those in use count.
	HasHosts func(count int) bool

	// IsLocal is true for the processes of posnet up. They share the disks of one host.
	IsLocal bool
	// IsOutsideCluster is true for an operator without a pod, whose host usually has no route to the pods.
	IsOutsideCluster bool
}

// Issue is a problem that the user must know of.
type Issue struct {
	Reason  string // of the condition
	Message string // names the object, the problem and what to do
}

// Error implements error, so that functions can return an issue.
func (i Issue) Error() string { return i.Message }

// AcknowledgedHeight returns the value of v1alpha1.AnnotationAcknowledgedDivergence, or 0 if it is no height.
func AcknowledgedHeight(n *v1alpha1.PosNetwork) uint64 {
	height, err := strconv.ParseUint(n.Annotations[v1alpha1.AnnotationAcknowledgedDivergence], 10, 64)
	if err != nil {
		return 0
	}
	return height
}

// IsPresent reports whether a node responds, and its peers find it neither behind nor silent. Unlike Voting, this
// outlasts a late poll. Package converge compares it with the other ways to say that a node is up.
func IsPresent(v v1alpha1.ValidatorStatus) bool { return v.Online && v.Absence == "" }

// Heights returns those of the nodes in a status, by name.
func Heights(nodes []v1alpha1.ValidatorStatus) map[string]uint64 {
	heights := map[string]uint64{}
	for _, v := range nodes {
		heights[v.Name] = uint64(v.Height)
	}
	return heights
}

// Node is the state of one validator or full node.
type Node struct {
	Name    string
	Address string           // host:port of its client API
	Host    string           // Kubernetes node of its pod; empty: none
	Image   string           // of its pod; empty: it has none
	Stake   uint64           // of the spec, in tokens; 0: a full node, or a validator that is leaving
	Status  *message.Status  // nil: the node does not respond
	Winners []message.Winner // of its newest blocks, newest first
	// Blocks are hashes of further blocks, by height. They allow comparing nodes that have no
	// recent block in common.
	Blocks map[uint64]types.Hash
	// IsAbsent is true if a poll has timed out, or the node lacks blocks that the others had before.
	IsAbsent bool
	// IsIsolated is true if the node is not connected to a quorum, although the nodes that respond are one.
	IsIsolated bool
	// CannotRestart is why a new pod would not start; empty: it would.
	CannotRestart string
	// IsPending is true if its pod has not started a process. That may wait for a volume on another host.
	IsPending bool
	// IsArchive is true if the spec makes the node keep all blocks.
	IsArchive bool

	// Set by NodeHistory.
	WorkingSince  time.Time // when the node started working on the current block; zero: it does not
	ClaimedHeight uint64    // greatest reported height that all other nodes must have by now; 0: none
	AdvancedAt    time.Time // when its height last rose while it was not ready, as during a replay; zero: never

	// Set only in a cluster.
	Zone       string // of Host, if that is known
	IsMoving   bool   // its move off a draining host is due or under way
	IsPodReady bool
	ReadyFor   time.Duration // with IsPodReady
	PodAddress string        // at which the node is polled
	PollError  string        // of the last poll of this pod, with the name of the node
	Start      Start
}

// StallTimeout returns how long a block may take while a quorum is online: ten rounds that time
// out, and at least 30 seconds.
func StallTimeout(c v1alpha1.Consensus) time.Duration {
	const rounds, minTimeout = 10, 30 * time.Second
	return max(minTimeout, ptr.Deref(c.MinBlockInterval, metav1.Duration{}).Duration+rounds*c.ProposeTimeout.Duration)
}
