package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// The kinds of events of a node's process. All other kinds are those of the chain's events.
const (
	// TestEventStopped: the process has ended, on purpose or not.
	TestEventStopped = "stopped"
	// TestEventStarted: a new process has started.
	TestEventStarted = "started"
)

// TestEvent is something that happened during a test.
type TestEvent struct {
	// time at which it happened.
	Time metav1.MicroTime `json:"time"`

	// height of the newest block at that time.
	// +optional
	Height int64 `json:"height"`

	// kind is stopped or started for a process, or that of an event of the chain, such as jail.
	Kind string `json:"kind"`

	// reason of an event of the chain, such as downtime.
	// +optional
	Reason string `json:"reason,omitempty"`

	// node is the name of the validator or full node.
	// +optional
	Node string `json:"node,omitempty"`

	// account that owns the delegation: the name of a dev account, or else its address.
	// +optional
	Account string `json:"account,omitempty"`

	// amount in tokens.
	// +optional
	Amount int64 `json:"amount,omitempty"`
}

// TestedChain is the state of the validators after a block. Maps have no entries for zero.
type TestedChain struct {
	// height of that block.
	// +optional
	Height int64 `json:"height"`

	// weights are the effective stakes for the next block, by name.
	// +optional
	Weights map[string]int64 `json:"weights,omitempty"`

	// weightChanges are what that block adds to them.
	// +optional
	WeightChanges map[string]int64 `json:"weightChanges,omitempty"`

	// penalties has the validators that are jailed or banned.
	// +optional
	Penalties map[string]ValidatorState `json:"penalties,omitempty"`

	// slashed tokens of each validator since the genesis, also after its removal.
	// +optional
	Slashed map[string]int64 `json:"slashed,omitempty"`

	// rewards of each validator since the genesis, as last reported.
	// +optional
	Rewards map[string]int64 `json:"rewards,omitempty"`

	// burned tokens since the genesis.
	// +optional
	Burned int64 `json:"burned,omitempty"`
}

// TestedRecords is the number of records in consecutive blocks.
type TestedRecords struct {
	// height of the last block.
	// +optional
	Height int64 `json:"height"`

	// records in all of them.
	// +optional
	Records int64 `json:"records"`
}

// TestedInput is the last change of a value that an expression reads.
type TestedInput struct {
	// name as in the expression, such as stake.dave.
	Name string `json:"name"`

	// scope is step or test for a value that counts from the start of one.
	// +optional
	Scope string `json:"scope,omitempty"`

	// value as text.
	Value string `json:"value"`

	// time at which this value was first read.
	Time metav1.MicroTime `json:"time"`

	// height of the newest block at that time.
	// +optional
	Height int64 `json:"height"`

	// readTime is when it was last read.
	ReadTime metav1.MicroTime `json:"readTime"`

	// changes is how often the value has changed.
	// +optional
	Changes int64 `json:"changes,omitempty"`

	// first is the value before the first change.
	// +optional
	First string `json:"first,omitempty"`

	// firstChangeTime is the time of that change.
	// +optional
	FirstChangeTime *metav1.MicroTime `json:"firstChangeTime,omitempty"`

	// previous is the value before the last change.
	// +optional
	Previous string `json:"previous,omitempty"`

	// previousTime is when that was last read.
	// +optional
	PreviousTime *metav1.MicroTime `json:"previousTime,omitempty"`
}
