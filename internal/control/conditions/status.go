package conditions

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Status derives the status from an observation. The previous status provides what an observation
// cannot: when a condition last changed, whether there was a quorum before, and the head while no
// node responds.
func Status(o Observation, previous v1alpha1.PosNetworkStatus) v1alpha1.PosNetworkStatus {
	e := evaluate(o, previous)
	s := v1alpha1.PosNetworkStatus{
		ObservedGeneration: o.Generation,
		ProtocolVersion:    e.protocolVersion(previous.ProtocolVersion),
		Height:             previous.Height,
		HeadHash:           previous.HeadHash,
		HeadTime:           previous.HeadTime,
		Winners:            previous.Winners,
		TotalStake:         toInt64(e.stakes.total),
		OnlineStake:        toInt64(e.onlineStake),
		FaultMargin:        toInt64(e.faultMargin()),
		Evidence:           previous.Evidence,
		Endpoints:          o.Endpoints,
		Fairness:           previous.Fairness,
		Staking:            stakingStatus(o.Staking, previous.Staking),
	}
	if !o.NetworkID.IsZero() {
		s.NetworkID = o.NetworkID.String()
	}
	if e.replacesHead(previous.Height) {
		s.Height = toInt64(e.head.Status.Height)
		s.HeadHash = e.head.Status.HeadHash.String()
		s.HeadTime = headTime(e.head.Status.HeadTime)
		s.Winners = winners(e.head.Winners)
		s.Evidence = int64(e.head.Status.Evidence)
	}
	if o.Fairness != nil {
		s.Fairness = fairness(o.Fairness)
	}
	s.Validators, s.ReadyValidators = int32(len(o.Nodes)-e.fullNodes), int32(e.readyNodes)
	s.FullNodes, s.ReadyFullNodes = int32(e.fullNodes), int32(e.fullNodes-len(e.unreadyFullNodes))
	s.ValidatorStatuses = e.validatorStatuses(previous.ValidatorStatuses)
	s.Conditions = e.conditions(conditionChecks, previous.Conditions)
	if s.Staking != nil {
		s.Conditions = append(s.Conditions, e.conditions(stakingChecks, previous.Conditions)...)
	}
	if e.reportsDrains(previous.Conditions) {
		s.Conditions = append(s.Conditions, e.conditions(drainChecks, previous.Conditions)...)
	}
	s.Phase = e.phase(s.Conditions)
	return s
}

// replacesHead reports whether the head is known. A lower one counts only if a quorum or all nodes vote, because those
// that respond may be behind.
func (f *facts) replacesHead(previous int64) bool {
	if f.head == nil || toInt64(f.head.Status.Height) >= previous {
		return f.head != nil
	}

	var stake uint64
	areAllVoting := true
	for i := range f.Nodes {
		if s := f.Nodes[i].Status; s != nil && s.Ready && s.Voting {
			stake += f.stakes.stakeOf(&f.Nodes[i])
		} else {
			areAllVoting = false
		}
	}

	return areAllVoting || f.isQuorum(stake)
}

func (e *evaluation) protocolVersion(previous int32) int32 {
	version := e.ProtocolVersion
	if version == 0 && e.head != nil {
		version = e.head.Status.ProtocolVersion
	}

	return cmp.Or(int32(min(version, math.MaxInt32)), previous)
}

// toInt64 converts amounts, which are below 2^53, and heights, which a faulty node can report
// without limit.
func toInt64(n uint64) int64 { return int64(min(n, math.MaxInt64)) }

func headTime(t message.Timestamp) *metav1.Time {
	if t == 0 {
		return nil
	}
	v := metav1.NewTime(types.Time(t).Std())
	return &v
}

func winners(list []message.Winner) []v1alpha1.Winner {
	out := make([]v1alpha1.Winner, 0, v1alpha1.MaxWinners)
	for _, w := range list[:min(len(list), v1alpha1.MaxWinners)] {
		out = append(out, v1alpha1.Winner{
			Height: toInt64(w.Height), Round: int64(w.Round), Validator: WinnerName(w), Hash: w.Hash.String(),
			Time: metav1.NewTime(types.Time(w.Time).Std()), Records: int64(w.Records),
		})
	}
	return out
}

// WinnerName returns the name of a validator, or the beginning of a guest's session key.
func WinnerName(w message.Winner) string {
	if w.Guest {
		return "guest " + w.Key.Short()
	}
	return w.Validator
}

func fairness(a *message.Fairness) *v1alpha1.Fairness {
	out := &v1alpha1.Fairness{Draws: toInt64(a.Draws), Fair: a.Fair}
	if a.GoodnessOfFit.DegreesOfFreedom > 0 {
		out.PValue = strconv.FormatFloat(a.GoodnessOfFit.PValue, 'g', 3, 64)
	}
	return out
}

var absences = map[liveness.State]v1alpha1.Absence{liveness.Behind: v1alpha1.AbsenceBehind, liveness.Silent: v1alpha1.AbsenceSilent}

// maxVersionBytes limits what a node can write into the status. A version with a commit hash fits.
const maxVersionBytes = 64

func (e *evaluation) validatorStatuses(previous []v1alpha1.ValidatorStatus) []v1alpha1.ValidatorStatus {
	old := map[string]v1alpha1.ValidatorStatus{}
	for _, v := range previous {
		old[v.Name] = v
	}
	evidence := map[string]int64{}
	for _, one := range e.Evidence {
		evidence[one.Name]++
	}
	for _, one := range e.ProposalEvidence {
		evidence[one.Name]++
	}

	out := make([]v1alpha1.ValidatorStatus, 0, len(e.Nodes))
	for i := range e.Nodes {
		n := &e.Nodes[i]
		v := old[n.Name]
		v.Name, v.Address, v.Stake, v.Online = n.Name, n.Address, toInt64(n.Stake), n.Status != nil
		v.Starting = slices.Contains(e.startingNodes, n.Name)
		v.Moving = n.IsMoving
		v.Voting = e.standings[i].CountsForQuorum
		v.Absence = absences[e.standings[i].State]
		v.Host = e.hosts[n.Name]
		v.Image = n.Image
		v.CannotRestart = n.CannotRestart
		v.FullNode = e.stakes.isFullNode(n)
		v.Staking = e.pools[n.Name]
		v.Backfill, v.BackfillObstacle = describeBackfill(n.Status)
		if e.Links != nil {
			entry := e.Links.EntryOf(n.Name)
			v.Region, v.Bandwidth = entry.Region, string(entry.Bandwidth)
		}
		if n.Status != nil {
			v.Height = toInt64(n.Status.Height)
			v.OldestBlock = toInt64(n.Status.EarliestHeight)
			v.ExecutedFrom = toInt64(n.Status.FirstExecutedHeight())
			v.Version = printable.Line(n.Status.Version, maxVersionBytes)
		}
		if e.Validators != nil {
			chain, isListed := e.stakes.validators[n.Name]
			v.EffectiveStake = toInt64(chain.EffectiveStake)
			v.DrawFrom = e.drawFrom(chain)
			if isListed || v.Staking.State == "" { // the chain has no counters of a jailed or banned validator
				v.Drawn, v.Won, v.Missed = toInt64(chain.Drawn), toInt64(chain.Won), toInt64(chain.Missed)
			}
			v.Evidence = evidence[n.Name]
		}
		out = append(out, v)
	}
	return out
}

func describeBackfill(s *message.Status) (state, obstacle string) {
	if s == nil || s.Backfill == nil {
		return "", ""
	}

	b := archive.BackfillOf(s)
	return string(b.State), b.Obstacle
}

func (e *evaluation) conditions(checks []conditionCheck, previous []metav1.Condition) []metav1.Condition {
	out := make([]metav1.Condition, 0, len(checks))
	for _, c := range checks {
		now := c.check(e)
		now.Type, now.Message = c.condition, printable.Truncate(now.Message, maxMessageBytes-len("…"))
		now.ObservedGeneration, now.LastTransitionTime = e.Generation, metav1.NewTime(e.Time)
		if old := meta.FindStatusCondition(previous, c.condition); old != nil && old.Status == now.Status {
			now.LastTransitionTime = old.LastTransitionTime
		}
		out = append(out, now)
	}
	return out
}

// maxMessageBytes of a condition: the names of a hundred validators and some issues. The API server
// accepts 32 KiB.
const maxMessageBytes = 4096

func (e *evaluation) phase(conditions []metav1.Condition) v1alpha1.Phase {
	isTrue := func(condition string) bool { return meta.IsStatusConditionTrue(conditions, condition) }
	switch {
	case isTrue(v1alpha1.ConditionDiverged):
		return v1alpha1.PhaseDiverged
	case e.Hibernated && !e.HasPods:
		return v1alpha1.PhaseHibernated
	case e.isStarting && !e.isServing():
		return v1alpha1.PhasePending
	case isTrue(v1alpha1.ConditionQuorumLost), e.stallMessage != "", e.Hibernated && !e.isQuorum(e.connectedStake()):
		return v1alpha1.PhaseHalted
	case e.isQuorumUnknown():
		return v1alpha1.PhaseUnknown
	case e.Paused:
		return v1alpha1.PhasePaused
	case isTrue(v1alpha1.ConditionDegraded), isTrue(v1alpha1.ConditionValidatorJailed),
		isTrue(v1alpha1.ConditionValidatorBanned):
		return v1alpha1.PhaseDegraded
	}
	return v1alpha1.PhaseRunning
}
