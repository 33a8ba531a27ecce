package lifecycle

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// copyDelay tells a restored Secret of the authority from the original one, which is created within seconds of its genesis.
const copyDelay = time.Minute

// Continuity decides whether the nodes still have the chain that their genesis had earlier. Nodes that all start with
// empty volumes have the same id and keys, so only the blocks can show this: a chain is lost if it has none, or if its
// first block is younger than the evidence that it had started. Nodes begin it again if they miss config.StartedFile.
type Continuity struct {
	Cluster
	Authority *corev1.Secret           // nil if it is missing, or is not that of this chain
	Genesis   *genesis.Genesis         // of Authority
	Keys      map[string]topology.Keys // of the nodes that should run, including those that are leaving
	Poll      *nodemonitor.Snapshot
	Now       time.Time
}

// ChainState is the verdict about a chain. Its values are the reasons of the condition ChainLost.
type ChainState string

// The states of a chain.
const (
	// ChainOriginal is the state of a network that has neither taken over earlier blocks nor lost any.
	ChainOriginal ChainState = "Original"
	// ChainUnverified is the state after a restore or retention, until the blocks show whether the chain continues.
	ChainUnverified   ChainState = "Unverified"
	ChainContinued    ChainState = "ChainContinued"
	ChainLost         ChainState = conditions.ReasonChainLost
	ChainAcknowledged ChainState = "Acknowledged"
)

// ContinuityCheck is the result of Continuity.Check.
type ContinuityCheck struct {
	State  ChainState
	LostAt time.Time // with ChainLost
	// Awaited are the validators that have left, and without which a lost chain cannot begin again.
	Awaited []string

	Record     ChainRecord
	HasRecord  bool // false without the Secret
	NeedsWrite bool // Record must be stored in the Secret
}

// CanBeginAgain is false if the chain is lost and would never get a block. Only a reset or a restore repairs that.
func (c ContinuityCheck) CanBeginAgain() bool { return len(c.Awaited) == 0 }

// StartedFile returns the next content of config.StartedFile: the id of a chain that has had a block since its last
// acknowledged loss. Without the record, the stored content stays.
func (c ContinuityCheck) StartedFile(network types.Hash, stored string) string {
	switch {
	case !c.HasRecord:
		return stored
	case c.Record.HasStarted(), c.Record.IsLost():
		return network.String()
	}
	return ""
}

// Check returns the state of the chain. The status and the Secret both remember a loss, so either of them may be lost.
func (c Continuity) Check() ContinuityCheck {
	check := c.reported()
	if c.Authority == nil {
		return check
	}

	stored, isStored := readChainRecord(c.Authority)
	record := stored
	if !record.HasStarted() && !record.hasAcknowledgement() { // after that, the status may still have the lost head
		record.StartedBy, _ = c.findEarlierStart(isStored, check.State)
	}
	if check.State == ChainLost && !record.IsLost() && !record.Acknowledged.Equal(check.LostAt) {
		record.LostAt = check.LostAt
	}
	if record.HasStarted() && !record.IsLost() && c.hasLostBlocks(record.StartedBy) {
		record.LostAt = c.newLossTime(record)
	}

	check.State = c.nextState(check.State, record)
	check.LostAt = record.LostAt
	if record.IsLost() && !c.hasNewBlock(record.LostAt) {
		check.Awaited = c.absentFounders()
	}

	// The state follows an acknowledgement only once that is stored. Otherwise an outdated Secret would repeat the loss.
	isAcknowledged := c.Network.Annotations[v1alpha1.AnnotationAcknowledgedLoss] == LossID(record.LostAt)
	if record.IsLost() && isAcknowledged && check.CanBeginAgain() {
		record = ChainRecord{Acknowledged: record.LostAt}
	}
	if !record.HasStarted() && !record.IsLost() {
		record.StartedBy, _ = c.findNewestBlock()
	}

	check.Record, check.HasRecord = record, true
	check.NeedsWrite = record.String() != stored.String() || (!isStored && !isCreatedFor(c.Authority, c.Network))
	return check
}

// LossID returns the value of v1alpha1.AnnotationAcknowledgedLoss for a loss. No value hides a later loss.
func LossID(lostAt time.Time) string { return lostAt.UTC().Format(time.RFC3339) }

// newLossTime differs from the last acknowledged loss, also within one second.
func (c Continuity) newLossTime(record ChainRecord) time.Time {
	if next := record.Acknowledged.Add(time.Second); c.Now.Before(next) {
		return next
	}

	return c.Now.UTC().Truncate(time.Second)
}

// reported returns the state in the status. A network that has not reported a chain yet may be taking one over.
func (c Continuity) reported() ContinuityCheck {
	status := &c.Network.Status
	if condition := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionChainLost); condition != nil {
		return ContinuityCheck{State: ChainState(condition.Reason), LostAt: condition.LastTransitionTime.UTC()}
	}
	if status.NetworkID == "" && c.hasEarlierAuthority() {
		return ContinuityCheck{State: ChainUnverified}
	}

	return ContinuityCheck{State: ChainOriginal}
}

// hasEarlierAuthority also counts a Secret that cannot be used yet.
func (c Continuity) hasEarlierAuthority() bool {
	return slices.ContainsFunc(c.Objects, func(o resources.Object) bool {
		secret, isSecret := o.(*corev1.Secret)
		return isSecret && secret.Name == resources.AuthorityName(c.Network.Name) && !isCreatedFor(secret, c.Network)
	})
}

func (c Continuity) nextState(reported ChainState, record ChainRecord) ChainState {
	switch {
	case record.IsLost():
		return ChainLost
	case reported == ChainLost:
		return ChainAcknowledged
	case reported != ChainUnverified:
		return reported
	case !record.HasStarted(): // there is nothing to continue
		return ChainOriginal
	case c.hasEarlierBlocks(record.StartedBy):
		return ChainContinued
	}
	return ChainUnverified
}

// findEarlierStart returns the evidence of a start that releases up to 0.6.0 leave, or that the Secret could not take.
func (c Continuity) findEarlierStart(hasRecord bool, reported ChainState) (startedBy time.Time, exists bool) {
	if head := c.Network.Status.HeadTime; head != nil && c.Network.Status.Height > 0 {
		return head.UTC().Truncate(time.Second).Add(time.Second), true // a status drops the fraction
	}

	// These releases add the annotation to each Secret that they take over. So it counts only if it came with the Secret.
	if !hasRecord && reported == ChainUnverified && c.Authority.Annotations[v1alpha1.AnnotationStarted] != "" {
		return c.takeoverTime(), true
	}
	return time.Time{}, false
}

// takeoverTime returns a time after the blocks in a backup or in retained data, and before all new blocks.
//
// That is usually the creation of the network. But Velero restores pods first, which can commit blocks before the network
// exists. They need the Secrets, whose restore is earlier still. Pods that have outlived their network have the original Secret.
func (c Continuity) takeoverTime() time.Time {
	created := c.Network.CreationTimestamp
	isCopy := c.Authority.CreationTimestamp.Sub(c.Genesis.Time.Std()) > copyDelay

	for _, pod := range c.Pods {
		if isCopy && pod.CreationTimestamp.Before(&created) {
			return c.Authority.CreationTimestamp.UTC()
		}
	}
	return created.UTC()
}

// hasLostBlocks needs nodes with more than a third of the stake, of which one is honest, that have a younger first block.
// A chain without a block counts only if all nodes respond, because a single one can give the others their blocks back.
//
// An empty node becomes ready only after it has heard from each validator of the genesis, and one of these may have left.
// So readiness is required only if the poll lacks a node.
func (c Continuity) hasLostBlocks(startedBy time.Time) bool {
	hasBegunAgain := func(n nodemonitor.Node) bool {
		return n.Status != nil && n.OldestBlock != nil && n.OldestBlock.Height == 1 && oldestTime(n).After(startedBy)
	}

	isPollComplete := c.isPollComplete()
	mayHaveChain := func(n nodemonitor.Node) bool {
		reportsNoBlock := n.Status != nil && !n.Unknown && n.Status.Height == 0
		isEmpty := reportsNoBlock && (n.Status.Ready || isPollComplete)
		return !isEmpty && !hasBegunAgain(n)
	}

	return c.isConfirmed(hasBegunAgain) || (len(c.Poll.Nodes) > 0 && !slices.ContainsFunc(c.Poll.Nodes, mayHaveChain))
}

// isPollComplete reports whether the poll has tried each node that should run. A node of the spec without keys does not
// run, but its claim may have the chain.
func (c Continuity) isPollComplete() bool {
	names := slices.Collect(maps.Keys(c.Keys))
	for _, name := range topology.ValidatorNames(&c.Network.Spec) {
		if c.Claims[name] != nil {
			names = append(names, name)
		}
	}

	polled := sets.New[string]()
	for _, n := range c.Poll.Nodes {
		polled.Insert(n.Name)
	}
	return polled.HasAll(names...)
}

// hasNewBlock reports whether a lost chain has begun again. The status keeps the lost head until then, and shows the new
// one also while no node responds.
func (c Continuity) hasNewBlock(lostAt time.Time) bool {
	head := c.Network.Status.HeadTime
	hasBlock := func(n nodemonitor.Node) bool { return n.Status != nil && n.Status.Height > 0 }

	return slices.ContainsFunc(c.Poll.Nodes, hasBlock) || (head != nil && head.After(lostAt))
}

// absentFounders returns the validators of the genesis whose keys no node has. Empty nodes wait for each of them, however
// small its stake is, because it may have the chain.
func (c Continuity) absentFounders() (names []string) {
	running := sets.New[types.PublicKey]()
	for _, keys := range c.Keys {
		running.Insert(keys.Sign)
	}

	for _, v := range c.Genesis.Validators {
		if !running.Has(v.Key) {
			names = append(names, v.Name)
		}
	}
	return names
}

// hasEarlierBlocks reports whether the nodes have a block from before the takeover. If the first one is pruned, a block
// must do that is younger than the start.
func (c Continuity) hasEarlierBlocks(startedBy time.Time) bool {
	takeover := c.takeoverTime()

	return c.isConfirmed(func(n nodemonitor.Node) bool {
		if n.Status == nil || n.OldestBlock == nil {
			return false
		}
		isPruned := n.OldestBlock.Height > 1
		return !oldestTime(n).After(startedBy) || (isPruned && oldestTime(n).Before(takeover))
	})
}

func oldestTime(n nodemonitor.Node) time.Time { return types.Time(n.OldestBlock.Time).Std() }

// findNewestBlock returns the latest time of a head. So a faulty node cannot make the first block look too young.
func (c Continuity) findNewestBlock() (newest time.Time, exists bool) {
	hasBlock := func(n nodemonitor.Node) bool { return n.Status != nil && n.Status.Height > 0 && n.Status.HeadTime > 0 }
	if !c.isConfirmed(hasBlock) {
		return time.Time{}, false
	}

	var latest types.Time
	for _, n := range c.Poll.Nodes {
		if hasBlock(n) {
			latest = max(latest, types.Time(n.Status.HeadTime))
		}
	}
	return latest.Std(), true
}

// isConfirmed reports whether something holds for nodes with more than a third of the stake of the spec.
func (c Continuity) isConfirmed(holds func(nodemonitor.Node) bool) bool {
	var stake, total uint64
	for _, n := range c.Poll.Nodes {
		total += n.Stake
		if holds(n) {
			stake += n.Stake
		}
	}

	return quorum.ExceedsThird(stake, total)
}
