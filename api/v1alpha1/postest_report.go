package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// CheckResult is what the observations say about a check.
//
// +kubebuilder:validation:Enum=Unknown;Held;Violated
type CheckResult string

// The results of a check.
const (
	// CheckUnknown: no observation has decided the check. The test cannot pass with it.
	CheckUnknown CheckResult = "Unknown"

	// CheckHeld: the observations support the check.
	CheckHeld CheckResult = "Held"

	// CheckViolated: an observation contradicts the check. The test has failed.
	CheckViolated CheckResult = "Violated"
)

// TestCheck is one requirement of a test.
type TestCheck struct {
	// name is a field of the step, such as "until" or "stop", or a built-in check, such as "agreement".
	Name string `json:"name"`

	// step is the name of the step. It is empty for a check of the whole test.
	// +optional
	Step string `json:"step,omitempty"`

	// description says what is required. For "until" and "always", it is the expression.
	// +optional
	Description string `json:"description,omitempty"`

	// result of the check.
	Result CheckResult `json:"result"`

	// evidence is the observation that decided the check, or the reason why none did.
	// +optional
	Evidence string `json:"evidence,omitempty"`

	// zeroInputs names the variables of a violated expression that were 0 or false, separated by commas.
	// +optional
	ZeroInputs string `json:"zeroInputs,omitempty"`

	// time of this observation.
	// +optional
	Time *metav1.MicroTime `json:"time,omitempty"`

	// height of the network at that time.
	// +optional
	Height int64 `json:"height,omitempty"`
}

// TestedNode is the state of a validator or full node in a test.
type TestedNode struct {
	// name of the node.
	Name string `json:"name"`

	// replicaOf is the name of its entry in spec.validators, if that differs from its own.
	// +optional
	ReplicaOf string `json:"replicaOf,omitempty"`

	// stake on the chain.
	// +optional
	Stake int64 `json:"stake"`

	// responds is false if the node did not respond. Height and round are then the last known ones.
	// +optional
	Responds bool `json:"responds"`

	// height of its newest block.
	// +optional
	Height int64 `json:"height"`

	// voteHeight is the newest height at which peers were seen to have its prevote and precommit for a block.
	// +optional
	VoteHeight int64 `json:"voteHeight,omitempty"`

	// round of consensus for the next block.
	// +optional
	Round int64 `json:"round"`

	// step of consensus, such as prevote. Without a response, it is stopped or unreachable.
	// +optional
	Step string `json:"step,omitempty"`

	// peers is the number of connected nodes.
	// +optional
	Peers int64 `json:"peers"`

	// restarts since the test began, including those that it caused.
	// +optional
	Restarts int64 `json:"restarts"`

	// staking describes its pool on a network with staking.
	// +optional
	Staking ValidatorStaking `json:"staking,omitzero"`
}

// TestSample describes the period since the previous sample.
type TestSample struct {
	// time is the end of the period.
	Time metav1.MicroTime `json:"time"`

	// height at that time.
	// +optional
	Height int64 `json:"height"`

	// won is the number of blocks of each validator that won some.
	// +optional
	Won map[string]int64 `json:"won,omitempty"`

	// failedRounds is the number of rounds that ended without a block.
	// +optional
	FailedRounds int64 `json:"failedRounds,omitempty"`

	// offline lists the nodes that did not respond at some time.
	// +optional
	// +listType=atomic
	Offline []string `json:"offline,omitempty"`

	// connectedStake is the lowest stake of the largest group of nodes that ran and were connected.
	// +optional
	ConnectedStake int64 `json:"connectedStake,omitempty"`

	// totalStake at that moment. It is 0 in the status of earlier releases.
	// +optional
	TotalStake int64 `json:"totalStake,omitempty"`

	// committed is the number of transfers of the load in blocks.
	// +optional
	Committed int64 `json:"committed,omitempty"`

	// p50 is the median latency of the transfers that were committed or waiting. If periods were
	// merged, it is the highest of their medians.
	// +optional
	P50 metav1.Duration `json:"p50,omitzero"`

	// p99 is the 99th percentile of the latencies of which p50 is the median.
	// +optional
	P99 metav1.Duration `json:"p99,omitzero"`
}

// TestBackfill is what a test remembers in order to notice that nodes no longer fetch blocks.
type TestBackfill struct {
	// time of the last progress.
	Time metav1.MicroTime `json:"time"`

	// position is a number that falls with progress.
	// +optional
	Position int64 `json:"position,omitempty"`

	// idle is true if no node has reported that it fetches blocks.
	// +optional
	Idle bool `json:"idle,omitempty"`
}
