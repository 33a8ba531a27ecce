package conditions

import (
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/health/liveness"
)

// facts are the first stage of an evaluation. They do not change after gatherFacts.
type facts struct {
	Observation
	past
	census

	stakes      stakes
	head        *Node                                // with the confirmed height; nil: no node responds
	pools       map[string]v1alpha1.ValidatorStaking // by node
	hosts       map[string]string                    // by node
	standings   []liveness.Standing                  // in the order of the nodes
	network     liveness.Network
	unreachable unreachableNodes
}

// gatherFacts computes each part with a function that receives all that the part depends on.
func gatherFacts(o Observation, previous v1alpha1.PosNetworkStatus) *facts {
	stakes := newStakes(o.Nodes, o.Validators)
	head := stakes.confirmedHead(o.Nodes)
	pools := findPools(o, previous.ValidatorStatuses)
	standings, network := assess(o)

	return &facts{
		Observation: o,
		past:        readPast(previous, o.Generation),
		census:      takeCensus(o.Nodes, standings, stakes, head, pools),
		stakes:      stakes,
		head:        head,
		pools:       pools,
		hosts:       findHosts(o.Nodes, previous.ValidatorStatuses),
		standings:   standings,
		network:     network,
		unreachable: findUnreachable(o, stakes),
	}
}

func (f *facts) isQuorum(stake uint64) bool { return quorum.IsReached(stake, f.stakes.total) }

// faultMargin returns the stake that can go offline without loss of the quorum.
func (f *facts) faultMargin() uint64 {
	if !f.isQuorum(f.votingStake) {
		return 0
	}
	return f.votingStake - quorum.Needed(f.stakes.total)
}

// past is what the previous status says about the network.
type past struct {
	isStarting    bool // there was no quorum since the network was created or resumed
	hadLostQuorum bool
	wasRunning    bool              // the network had started, and had not lost its quorum
	wasChanging   bool              // the status was Progressing, or is that of an earlier spec
	lastHeights   map[string]uint64 // by node
}

func readPast(previous v1alpha1.PosNetworkStatus, generation int64) past {
	isStarting := previous.Phase == "" || previous.Phase == v1alpha1.PhasePending || previous.Phase == v1alpha1.PhaseHibernated
	hadLostQuorum := meta.IsStatusConditionTrue(previous.Conditions, v1alpha1.ConditionQuorumLost)
	wasProgressing := meta.IsStatusConditionTrue(previous.Conditions, v1alpha1.ConditionProgressing)

	return past{
		isStarting:    isStarting,
		hadLostQuorum: hadLostQuorum,
		wasRunning:    !isStarting && !hadLostQuorum,
		wasChanging:   wasProgressing || previous.ObservedGeneration != generation,
		lastHeights:   Heights(previous.ValidatorStatuses),
	}
}
