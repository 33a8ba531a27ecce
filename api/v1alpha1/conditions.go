package v1alpha1

// Condition types of a PosNetwork, in status.conditions.
const (
	// ConditionReady is true if the spec of observedGeneration is rolled out and the network
	// is healthy: all validators are online and have caught up, and their chains match. A
	// hibernated network is ready when all its nodes have stopped.
	ConditionReady = "Ready"

	// ConditionProgressing is true while the operator creates, changes, hibernates or resumes
	// the network. When it is false, the reason is Reconciled, or what prevents the change.
	ConditionProgressing = "Progressing"

	// ConditionStalled is true if the network cannot match its spec without intervention,
	// for example because of a missing image, a quota or a pod that keeps crashing.
	// Deployment tools (kstatus) then report a failure.
	ConditionStalled = "Stalled"

	// ConditionDegraded is true if a validator is offline or behind, reports false heights,
	// or could not restart. It is also true while a node rejects records for lack of space.
	ConditionDegraded = "Degraded"

	// ConditionQuorumLost is true if two thirds of the stake or less are online, after it
	// was more. The chain is paused until then.
	ConditionQuorumLost = "QuorumLost"

	// ConditionDiverged is true if two validators have different blocks at one height. This
	// requires faults of a third of the stake or more.
	ConditionDiverged = "Diverged"

	// ConditionChainLost is true if the chain has lost all its blocks, for example after a restore without the data of the
	// volumes. It stays true, and the empty nodes make no block, until a reset or an acknowledgement. A network has it
	// only after a loss, or if it has taken over the blocks of an earlier network.
	ConditionChainLost = "ChainLost"

	// ConditionStorageLow is true if the volume of a validator is nearly full.
	ConditionStorageLow = "StorageLow"

	// ConditionStakeConcentrated is true if one host of the cluster runs validators with a
	// third of the stake or more: the chain pauses if it fails.
	ConditionStakeConcentrated = "StakeConcentrated"

	// ConditionDrainBlocked is true while the network holds up the drain of a host, and no move brings its end closer.
	// Without spec.disruption.replaceOnDrain, it is absent until that first happens.
	ConditionDrainBlocked = "DrainBlocked"

	// ConditionLotteryFair is true if the draws so far match the stakes.
	ConditionLotteryFair = "LotteryFair"

	// ConditionValidatorJailed is true if a validator of the spec is jailed for downtime. Ready is
	// then false. Only networks with staking have it.
	ConditionValidatorJailed = "ValidatorJailed"

	// ConditionValidatorBanned is the same for a validator that is banned for double signing.
	ConditionValidatorBanned = "ValidatorBanned"
)

// Phase summarizes the conditions for users. Programs should use the conditions, because
// later releases may add phases.
type Phase string

// The phases of a network.
const (
	// PhasePending: the network has had no quorum online since it was created or resumed.
	PhasePending Phase = "Pending"

	// PhaseRunning: all validators are online, and their chains match.
	PhaseRunning Phase = "Running"

	// PhaseDegraded: a quorum is online, but the condition Degraded, ValidatorJailed or
	// ValidatorBanned is true.
	PhaseDegraded Phase = "Degraded"

	// PhaseHalted: no blocks are committed. The conditions contain the reason.
	PhaseHalted Phase = "Halted"

	// PhaseUnknown: the operator cannot reach the ready pods that a quorum needs.
	PhaseUnknown Phase = "Unknown"

	// PhaseDiverged: two validators have different blocks at one height.
	PhaseDiverged Phase = "Diverged"

	// PhasePaused: spec.paused is true, and the operator does not change the network.
	PhasePaused Phase = "Paused"

	// PhaseHibernated: spec.hibernate is true. No node runs, and posnet deletes no data.
	PhaseHibernated Phase = "Hibernated"
)
