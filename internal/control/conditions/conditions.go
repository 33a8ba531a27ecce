package conditions

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/health/nodestatus"
)

type conditionCheck struct {
	condition string
	check     func(*evaluation) metav1.Condition
}

// conditionChecks are in the order of the status. Each returns the status, the reason and the message.
var conditionChecks = []conditionCheck{
	{v1alpha1.ConditionReady, ready},
	{v1alpha1.ConditionProgressing, progressing},
	{v1alpha1.ConditionStalled, stalled},
	{v1alpha1.ConditionDegraded, degraded},
	{v1alpha1.ConditionQuorumLost, quorumLost},
	{v1alpha1.ConditionDiverged, diverged},
	{v1alpha1.ConditionStorageLow, storageLow},
	{v1alpha1.ConditionStakeConcentrated, stakeConcentrated},
	{v1alpha1.ConditionLotteryFair, lotteryFair},
}

func conditionTrue(reason, format string, args ...any) metav1.Condition {
	return metav1.Condition{Status: metav1.ConditionTrue, Reason: reason, Message: fmt.Sprintf(format, args...)}
}

func conditionFalse(reason, format string, args ...any) metav1.Condition {
	return metav1.Condition{Status: metav1.ConditionFalse, Reason: reason, Message: fmt.Sprintf(format, args...)}
}

func conditionUnknown(reason, format string, args ...any) metav1.Condition {
	return metav1.Condition{Status: metav1.ConditionUnknown, Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// ready is true if the spec is rolled out and the network is healthy. Deployment tools wait for it.
func ready(e *evaluation) metav1.Condition {
	unhealthy := degraded(e)
	staking := e.findStakingIssue()
	ignoredLinks := e.findIgnoredLinks()
	switch {
	case e.InvalidSpec != nil:
		return conditionFalse(e.InvalidSpec.Reason, "%s", e.InvalidSpec.Message)
	case e.forkMessage != "":
		return conditionFalse("Diverged", "%s", e.forkMessage)
	case len(e.Blockers) > 0:
		return conditionFalse(e.Blockers[0].Reason, "%s", joinMessages(e.Blockers))
	case ignoredLinks != nil:
		return conditionFalse(ignoredLinks.Reason, "%s", ignoredLinks.Message)
	case e.isQuorumUnknown():
		return conditionFalse(ReasonUnreachable, "%s", e.unknownQuorumMessage())
	case e.progress != "" && e.Paused:
		return conditionFalse("Paused", "%s", e.pausedMessage())
	case e.progress != "":
		return conditionFalse(e.progressReason(), "%s", e.progress)
	case !e.Hibernated && !e.isQuorum(e.onlineStake):
		return conditionFalse("QuorumLost", "%s", e.onlineStakeMessage())
	case unhealthy.Status == metav1.ConditionTrue:
		return conditionFalse(unhealthy.Reason, "%s", unhealthy.Message)
	case staking != nil:
		return conditionFalse(staking.Reason, "%s", staking.Message)
	case e.Hibernated && e.ReplacesOnDrain:
		return conditionTrue("Hibernated", "the network is hibernated: no node runs, so no drain waits for its volumes")
	case e.Hibernated:
		return conditionTrue("Hibernated", "the network is hibernated: no node runs, and posnet deletes no data")
	}
	return conditionTrue("AllReady", "%s, and their chains match%s", e.onlineStakeMessage(), e.delayedStakesClause())
}

// delayedStakesClause names the committed stakes that wait for blocks. An idle chain is ready nevertheless.
func (e *evaluation) delayedStakesClause() string {
	var names []string
	for _, n := range e.Nodes {
		if v := e.stakes.validators[n.Name]; v.Stake != v.EffectiveStake {
			names = append(names, n.Name)
		}
	}
	if len(names) == 0 || e.Validators == nil || e.Staking != nil {
		return ""
	}

	return "; the new stake of " + strings.Join(names, ", ") + " counts after the next block, which a transfer or the command mine can cause"
}

func (e *evaluation) progressReason() string {
	if len(e.BlockedDrains) > 0 {
		return ReasonDrainBlocked
	}
	if slices.ContainsFunc(e.Issues, func(i Issue) bool { return i.Reason == ReasonUnschedulable }) {
		return ReasonUnschedulable
	}
	return "Reconciling"
}

func (e *evaluation) pausedMessage() string { return "spec.paused is true. Pending: " + e.progress }

func (e *evaluation) onlineStakeMessage() string {
	return fmt.Sprintf("validators with %d of a total stake of %d are online", e.onlineStake, e.stakes.total)
}

func progressing(e *evaluation) metav1.Condition {
	switch {
	case e.InvalidSpec != nil:
		return conditionFalse(e.InvalidSpec.Reason, "%s. Nothing changes until the spec is corrected", strings.TrimRight(e.InvalidSpec.Message, "."))
	case e.continuesAfterRetry() && e.progress == "":
		return conditionTrue(ReasonAPIServerError, "%s", joinMessages(e.Blockers))
	case e.continuesAfterRetry():
		return conditionTrue(ReasonAPIServerError, "%s. In progress: %s", joinMessages(e.Blockers), e.progress)
	case len(e.Blockers) > 0 && e.progress != "":
		return conditionFalse(e.Blockers[0].Reason, "%s. In progress: %s", joinMessages(e.Blockers), e.progress)
	case len(e.Blockers) > 0:
		return conditionFalse(e.Blockers[0].Reason, "%s", joinMessages(e.Blockers))
	case e.Paused && e.progress != "":
		return conditionFalse("Paused", "%s", e.pausedMessage())
	case e.Paused:
		return conditionFalse("Paused", "spec.paused is true: the operator changes nothing")
	case e.progress != "":
		return conditionTrue(e.progressReason(), "%s", e.progress)
	}
	return conditionFalse("Reconciled", "the network matches its spec")
}

// continuesAfterRetry reports whether only failed requests hold up the change of a running network. That change is still in
// progress. Otherwise Argo CD would take the node that it has stopped for an outage, and fail the sync.
func (e *evaluation) continuesAfterRetry() bool {
	needsMoreThanRetry := func(i Issue) bool { return i.Reason != ReasonAPIServerError }
	mayAwaitNode := e.wasChanging && len(e.offline) > 0 // a reconcile can fail before it knows what is left to do
	isChanging := (e.progress != "" || mayAwaitNode) && !e.Paused && !e.isStarting

	return isChanging && len(e.Blockers) > 0 && !slices.ContainsFunc(e.Blockers, needsMoreThanRetry)
}

// stalled is true if waiting does not help. Deployment tools then report a failure. Damage that blocks no change
// counts once none is in progress, because that change may be the repair.
func stalled(e *evaluation) metav1.Condition {
	causes := lasting(e.Blockers, true)
	if len(causes) == 0 && e.progress == "" {
		causes = e.lastingDamage()
	}

	switch {
	case e.InvalidSpec != nil:
		return conditionTrue(e.InvalidSpec.Reason, "%s", e.InvalidSpec.Message)
	case len(causes) > 0:
		return conditionTrue(causes[0].Reason, "%s", joinMessages(causes))
	}
	return conditionFalse("NotBlocked", "no change is blocked")
}

// lastingDamage returns what keeps a network that matches its spec from ever being ready.
func (e *evaluation) lastingDamage() (damage []Issue) {
	if e.forkMessage != "" {
		damage = append(damage, Issue{Reason: v1alpha1.ConditionDiverged, Message: e.forkMessage})
	}

	if ignored := e.findIgnoredLinks(); ignored != nil {
		damage = append(damage, *ignored)
	}

	return slices.Concat(damage, lasting(e.Issues, false), e.lastingPenalties())
}

// maxListedIssues is the number of issues in one message. Further ones usually have the same cause.
const maxListedIssues = 5

func joinMessages(issues []Issue) string {
	var messages []string
	for _, i := range issues {
		messages = append(messages, i.Message)
	}
	return printable.List(messages, "; ", maxListedIssues)
}

func degraded(e *evaluation) metav1.Condition {
	reason := ""
	switch {
	case e.stallMessage != "":
		reason = e.stallReason()
	case len(e.inconsistent) > 0:
		reason = ReasonValidatorsInconsistent
	case len(e.Issues) > 0:
		reason = e.Issues[0].Reason
	case e.unreachable.exist():
		reason = ReasonUnreachable
	case len(e.offline) > 0 && !e.Hibernated:
		reason = ReasonValidatorsOffline
	case len(e.isolated) > 0:
		reason = ReasonValidatorsDisconnected
	case len(e.behind) > 0:
		reason = ReasonValidatorsBehind
	case len(e.silent) > 0:
		reason = ReasonValidatorsSilent
	case len(e.awaited()) > 0 && e.Staking.EpochDelay >= minEpochDelay:
		reason = ReasonValidatorsAwaited
	case len(e.unreadyFullNodes) > 0:
		reason = ReasonFullNodesNotReady
	case e.lackOfSpace() != nil: // last, because kubectl posnet restart succeeds with this reason
		reason = ReasonOutOfSpace
	}
	switch {
	case e.Hibernated && len(e.Issues) == 0:
		return conditionFalse("Hibernated", "the network is hibernated")
	case e.Hibernated:
		return conditionTrue(reason, "%s", joinMessages(e.Issues))
	case reason == "":
		return conditionFalse("AllOnline", "all nodes are online and caught up")
	}
	return conditionTrue(reason, "%s", e.degradedMessage())
}

func (e *evaluation) degradedMessage() string {
	var messages []string
	if e.stallMessage != "" {
		messages = append(messages, e.stallMessage)
	}
	if len(e.isolated) > 0 && e.stallMessage != e.isolationMessage() {
		messages = append(messages, e.isolationMessage())
	}
	messages = append(messages, e.inconsistent...)
	if len(e.behind) > 0 {
		messages = append(messages, "validators not caught up: "+strings.Join(e.behind, ", "))
	}
	if len(e.silent) > 0 {
		messages = append(messages, "validators whose votes do not arrive: "+strings.Join(e.silent, ", "))
	}
	if len(e.offline) > 0 {
		messages = append(messages, "validators offline: "+strings.Join(e.offline, ", "))
	}
	if e.unreachable.exist() {
		messages = append(messages, e.unreachable.message())
	}
	if names := e.awaited(); len(names) > 0 {
		messages = append(messages, nodestatus.ExplainAwaited(names))
	}
	if len(e.unreadyFullNodes) > 0 {
		messages = append(messages, "full nodes offline or not caught up: "+strings.Join(e.unreadyFullNodes, ", "))
	}
	if err := e.lackOfSpace(); err != nil {
		messages = append(messages, err.Error())
	}
	if len(e.Issues) > 0 {
		messages = append(messages, joinMessages(e.Issues))
	}
	return strings.Join(messages, "; ")
}

// ReasonQuorumOnline is the reason of the condition QuorumLost while a network runs with a quorum.
const ReasonQuorumOnline = "QuorumOnline"

func quorumLost(e *evaluation) metav1.Condition {
	switch {
	case e.Hibernated:
		return conditionFalse("Hibernated", "the network is hibernated")
	case e.isQuorum(e.onlineStake) && e.staysHalted:
		return conditionTrue("InsufficientStake", "the validators that are online lack the newest blocks: the chain is halted")
	case e.isQuorum(e.onlineStake):
		return conditionFalse(ReasonQuorumOnline, "%s; more than two thirds are required", e.onlineStakeMessage())
	case e.isQuorumUnknown():
		return conditionUnknown(ReasonUnreachable, "%s", e.unknownQuorumMessage())
	case e.isStarting:
		return conditionFalse("Starting", "the network is starting: %s", e.onlineStakeMessage())
	}
	return conditionTrue("InsufficientStake", "%s; more than two thirds are required: the chain is halted", e.onlineStakeMessage())
}

func diverged(e *evaluation) metav1.Condition {
	switch {
	case e.forkMessage != "":
		return conditionTrue("DifferentBlocks", "%s", e.forkMessage)
	case e.acknowledgedFork != "":
		return conditionFalse("Acknowledged", "%s, which is acknowledged", e.acknowledgedFork)
	}
	return conditionFalse("SameBlocks", "the validators have the same block at each height that was compared")
}

func lotteryFair(e *evaluation) metav1.Condition {
	switch a := e.Fairness; {
	case a == nil || a.Draws == 0:
		return conditionUnknown("NoDraws", "no draw has been audited yet")
	case a.Draws == 1 && a.Fair:
		return conditionTrue("MatchesStakes", "1 draw does not contradict the stakes, and is not enough for a goodness-of-fit test")
	case !a.Fair:
		return conditionFalse("Unfair", "%d draws do not match the stakes: the probability of such a result in a fair lottery is %.3g at most", a.Draws, a.PValue)
	case a.GoodnessOfFit.DegreesOfFreedom == 0:
		return conditionTrue("MatchesStakes", "%d draws do not contradict the stakes, and are too few for a goodness-of-fit test", a.Draws)
	default:
		return conditionTrue("MatchesStakes", "%d draws match the stakes with a p-value of %.3g", a.Draws, a.GoodnessOfFit.PValue)
	}
}
