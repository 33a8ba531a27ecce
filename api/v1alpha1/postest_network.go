package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// TestedNetwork is the state of a network at the last observation.
type TestedNetwork struct {
	// uid of the PosNetwork.
	// +optional
	UID types.UID `json:"uid,omitempty"`

	// generation of the PosNetwork. Edits by others end the test.
	// +optional
	Generation int64 `json:"generation"`

	// time of the observation.
	Time metav1.MicroTime `json:"time"`

	// height of the newest committed block.
	// +optional
	Height int64 `json:"height"`

	// blockTime is when this block was committed.
	BlockTime metav1.MicroTime `json:"blockTime"`

	// evidence is the number of equivocations before the test.
	// +optional
	Evidence int64 `json:"evidence"`

	// won is the number of blocks that each validator had won before the current step.
	// +optional
	Won map[string]int64 `json:"won,omitempty"`

	// chain is the state of the validators. It is removed at the end.
	// +optional
	Chain *TestedChain `json:"chain,omitempty"`

	// returning are the nodes that the previous step took away, and that the current one waits for.
	// +optional
	// +listType=atomic
	Returning []string `json:"returning,omitempty"`

	// spared are the nodes that get the faults of the current step only after that wait.
	// +optional
	// +listType=atomic
	Spared []string `json:"spared,omitempty"`

	// counted describes the blocks that were built under the faults of the current step.
	// +optional
	Counted *TestedRecords `json:"counted,omitempty"`

	// inputs are up to 64 values that expressions read, with their last change. They are removed at the end.
	// +optional
	// +listType=atomic
	Inputs []TestedInput `json:"inputs,omitempty"`

	// overall has the counters of spec.always.
	// +optional
	Overall *TestStepStatus `json:"overall,omitempty"`

	// equivocations is the number of pieces of evidence that were observed since the test began.
	// +optional
	Equivocations int64 `json:"equivocations,omitempty"`

	// matches is the number of responses of nodes that were compared with others, and were equal.
	// +optional
	Matches int64 `json:"matches,omitempty"`

	// round of consensus for the next block.
	// +optional
	Round int64 `json:"round,omitempty"`

	// counters of each node, with which the next observation is compared. They are removed at the end.
	// +optional
	Counters map[string]TestNodeCounters `json:"counters,omitempty"`

	// load has the same for the load generator.
	// +optional
	Load *TestLoadCounters `json:"load,omitempty"`

	// record is the encoded delegation or undelegation that is signed and not committed yet.
	// +optional
	Record []byte `json:"record,omitempty"`

	// nonces of the next records of the dev accounts that the test has used.
	// +optional
	Nonces map[string]int64 `json:"nonces,omitempty"`

	// stakeHeight is the height after which the stakes of the last edit count, with staking.
	// +optional
	StakeHeight int64 `json:"stakeHeight,omitempty"`

	// termTime is the time of the last block at which the final check waited for stakeHeight, or for
	// the end of a jail term. It is also the last time at which it waited only for a command, or at which a
	// node was replaying the chain. The time limits count from there.
	// +optional
	TermTime *metav1.MicroTime `json:"termTime,omitempty"`
}

// TestNodeCounters are the last observed counters of a node.
type TestNodeCounters struct {
	// instance identifies its pod or process.
	// +optional
	Instance string `json:"instance,omitempty"`

	// crashes of this instance.
	// +optional
	Crashes int64 `json:"crashes,omitempty"`

	// won blocks since the genesis.
	// +optional
	Won int64 `json:"won,omitempty"`

	// missed turns since the genesis.
	// +optional
	Missed int64 `json:"missed,omitempty"`

	// evidenceHeight is the height up to which evidence against the validator is not new.
	// +optional
	EvidenceHeight int64 `json:"evidenceHeight,omitempty"`

	// uplink is absent if the node has had no bandwidth.
	// +optional
	Uplink TestUplinkCounters `json:"uplink,omitzero"`
}

// TestLoadCounters are the last observed counters of a load generator.
type TestLoadCounters struct {
	// instance identifies the generator.
	// +optional
	Instance string `json:"instance,omitempty"`

	// total counts transfers since it started.
	// +optional
	Total TestLoadStatus `json:"total,omitzero"`

	// latency is the encoded histogram of all committed transfers.
	// +optional
	Latency []byte `json:"latency,omitempty"`

	// latencyBeforeStep is the same at the end of the previous step.
	// +optional
	LatencyBeforeStep []byte `json:"latencyBeforeStep,omitempty"`

	// regions has the encoded histogram of each region.
	// +optional
	Regions map[string][]byte `json:"regions,omitempty"`

	// regionsBeforeStep is the same when the current step began to count.
	// +optional
	RegionsBeforeStep map[string][]byte `json:"regionsBeforeStep,omitempty"`

	// betweenSteps is the number of committed transfers that the next step without faults will count.
	// +optional
	BetweenSteps int64 `json:"betweenSteps,omitempty"`
}
