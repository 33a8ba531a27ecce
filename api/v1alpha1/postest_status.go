package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ConditionFinished is true if a PosTest has a verdict. Its conditions Ready and Stalled are true if
// the test passed and if it did not, as kstatus expects.
const ConditionFinished = "Finished"

// Verdict is the result of a test or of a step.
//
// +kubebuilder:validation:Enum=Passed;Failed;Error
type Verdict string

// The verdicts.
const (
	// VerdictPassed: everything that the test requires was observed.
	VerdictPassed Verdict = "Passed"

	// VerdictFailed: the network violated an expression or an invariant.
	VerdictFailed Verdict = "Failed"

	// VerdictError: the test could not run. This says nothing about the network.
	VerdictError Verdict = "Error"
)

// PosTestStatus is the progress of a test, from which it continues after a restart of the operator.
type PosTestStatus struct {
	// conditions lists Finished, Ready and Stalled.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=16
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// observedGeneration is the generation of the spec that this status refers to.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration"`

	// verdict of the test. It is empty until the test has finished.
	// +optional
	Verdict Verdict `json:"verdict,omitempty"`

	// cause states in one line what was observed when the test did not pass.
	// +optional
	Cause string `json:"cause,omitempty"`

	// step is the name of the current or last step.
	// +optional
	Step string `json:"step,omitempty"`

	// startTime is when the test's turn came, and it began to wait for the network to be ready.
	// +optional
	StartTime *metav1.MicroTime `json:"startTime,omitempty"`

	// completionTime is when the test finished.
	// +optional
	CompletionTime *metav1.MicroTime `json:"completionTime,omitempty"`

	// steps lists the steps that have begun.
	// +optional
	// +listType=atomic
	Steps []TestStepStatus `json:"steps,omitempty"`

	// skippedSteps names the steps that have not begun. Once the test has finished, they never will.
	// +optional
	// +listType=atomic
	SkippedSteps []string `json:"skippedSteps,omitempty"`

	// checks lists everything that the test requires. The test passes if all checks hold.
	// +optional
	// +listType=atomic
	Checks []TestCheck `json:"checks,omitempty"`

	// nodes are the validators and full nodes at the last observation.
	// +optional
	// +listType=atomic
	Nodes []TestedNode `json:"nodes,omitempty"`

	// timeline describes the test from the request of its first step, in at most 200 periods. The longer
	// the test, the longer the periods.
	// +optional
	// +listType=atomic
	Timeline []TestSample `json:"timeline,omitempty"`

	// events are up to 100 changes of processes and stakes during the test, oldest first. If there are more,
	// penalties are dropped last.
	// +optional
	// +listType=atomic
	Events []TestEvent `json:"events,omitempty"`

	// network is the state of the network at the last observation.
	// +optional
	Network *TestedNetwork `json:"network,omitempty"`
}

// TestStepStatus is the result of a step. All numbers count from when its faults had taken effect.
type TestStepStatus struct {
	// name of the step.
	Name string `json:"name"`

	// verdict of the step. It is empty while the step lasts.
	// +optional
	Verdict Verdict `json:"verdict,omitempty"`

	// message says why the step did not pass.
	// +optional
	Message string `json:"message,omitempty"`

	// requestTime is when the faults of the step were requested.
	RequestTime metav1.MicroTime `json:"requestTime"`

	// startTime is when the faults of the step had taken effect.
	// +optional
	StartTime *metav1.MicroTime `json:"startTime,omitempty"`

	// endTime is when the step got its verdict.
	// +optional
	EndTime *metav1.MicroTime `json:"endTime,omitempty"`

	// confirmTime is when the nodes last confirmed the faults.
	ConfirmTime metav1.MicroTime `json:"confirmTime"`

	// generation of the PosNetwork that resulted from apply.
	// +optional
	Generation int64 `json:"generation,omitempty"`

	// messages between disconnected validators that nodes have dropped. The faults are confirmed when
	// this number stops growing.
	// +optional
	Messages int64 `json:"messages,omitempty"`

	// duration is the time since startTime.
	// +optional
	Duration metav1.Duration `json:"duration,omitzero"`

	// extension is the time that was added to the step's "for". A step is extended while wiped nodes start, and while it waits
	// for the user's command. With --conformance, the extension is the time from the step's start to its last progress.
	// +optional
	Extension metav1.Duration `json:"extension,omitzero"`

	// fromHeight is the height at startTime.
	// +optional
	FromHeight int64 `json:"fromHeight"`

	// inFlight is the number of blocks after fromHeight that do not count, because they had votes before
	// the faults took effect.
	// +optional
	InFlight int64 `json:"inFlight,omitempty"`

	// height is the height at the end of the step, or the current height while it runs.
	// +optional
	Height int64 `json:"height"`

	// maxBlockTime is the longest time without a block.
	// +optional
	MaxBlockTime metav1.Duration `json:"maxBlockTime,omitzero"`

	// blockSpan is the time from the step's first block to its last one. The mean block time follows from it.
	// +optional
	BlockSpan metav1.Duration `json:"blockSpan,omitzero"`

	// finality is the time from the header of a block to its first commit. It is absent if no node has reported the
	// commit of a block that counts.
	// +optional
	Finality *TestFinality `json:"finality,omitempty"`

	// stake is the effective stake of each node at the end of the step, or now while it runs.
	// +optional
	// +mapType=atomic
	Stake map[string]int64 `json:"stake,omitempty"`

	// won is the number of blocks that each validator won.
	// +optional
	Won map[string]int64 `json:"won,omitempty"`

	// missed is the number of heights at which a validator was drawn, but another one won.
	// +optional
	Missed map[string]int64 `json:"missed,omitempty"`

	// maxRound is the highest round of consensus. It is 0 if every first proposal was committed.
	// +optional
	MaxRound int64 `json:"maxRound,omitempty"`

	// failedRounds is the number of rounds that ended without a block, also at a height that is not committed yet.
	// +optional
	FailedRounds int64 `json:"failedRounds,omitempty"`

	// measures are the values of spec.measures at the end of the step, as decimal numbers such as 0.25 or 1e+06. A
	// measure is absent if it has no finite value, for example after a division by zero.
	// +optional
	Measures map[string]string `json:"measures,omitempty"`

	// wiped lists the validators whose data the step has deleted.
	// +optional
	// +listType=atomic
	Wiped []string `json:"wiped,omitempty"`

	// lostBlocks names the blocks and events that prevent the step's wipe, because no other node has them or gets them.
	// +optional
	LostBlocks string `json:"lostBlocks,omitempty"`

	// backfill is the progress of the nodes that fetch older blocks, while the step's wipe waits for them.
	// +optional
	Backfill *TestBackfill `json:"backfill,omitempty"`

	// records is the number of committed entries of delegate and undelegate.
	// +optional
	Records int64 `json:"records,omitempty"`

	// load is the load in this step.
	// +optional
	Load *TestLoadStatus `json:"load,omitempty"`

	// latencyByRegion lists the latency of transfers in each region that has a validator, if the test has a load.
	// +optional
	// +listType=atomic
	LatencyByRegion []TestRegionLatency `json:"latencyByRegion,omitempty"`

	// busiestUplink is absent if no node has a bandwidth.
	// +optional
	BusiestUplink *TestUplink `json:"busiestUplink,omitempty"`
}

// TestFinality describes how long the blocks of a step took from the time in their headers to their first commit at any node.
type TestFinality struct {
	// blocks is the number of blocks whose commit a node has reported.
	// +optional
	Blocks int64 `json:"blocks,omitempty"`

	// p50 is the median of these times.
	// +optional
	P50 metav1.Duration `json:"p50,omitzero"`

	// p99 is their 99th percentile.
	// +optional
	P99 metav1.Duration `json:"p99,omitzero"`

	// clocksDiffer is true if a node has reported a commit before the time in the block's header. The step then has no percentiles.
	// +optional
	ClocksDiffer bool `json:"clocksDiffer,omitempty"`

	// histogram has the encoded times. It is removed at the end of the step.
	// +optional
	Histogram []byte `json:"histogram,omitempty"`
}

// TestRegionLatency is the latency of the load as a client of a region's nodes sees it. It lasts from when a transfer
// was due until the node that first got it has committed it.
type TestRegionLatency struct {
	// region is the name of the region.
	Region string `json:"region"`

	// committed is the number of transfers whose latency has ended in this step.
	// +optional
	Committed int64 `json:"committed,omitempty"`

	// p50 is the median latency. Transfers that still wait count with their age, if that raises the value. It is absent if the
	// region has no transfer.
	// +optional
	P50 metav1.Duration `json:"p50,omitzero"`

	// p99 is the 99th percentile of the latencies of which p50 is the median.
	// +optional
	P99 metav1.Duration `json:"p99,omitzero"`

	// p50IsLowerBound is true if p50 is the age of a transfer that still waits.
	// +optional
	P50IsLowerBound bool `json:"p50IsLowerBound,omitempty"`

	// p99IsLowerBound is true if p99 is the age of a transfer that still waits.
	// +optional
	P99IsLowerBound bool `json:"p99IsLowerBound,omitempty"`
}

// TestLoadStatus describes the load in a step.
type TestLoadStatus struct {
	// sent is the number of transfers that were sent for the first time.
	Sent int64 `json:"sent"`

	// committed is the number of transfers in blocks.
	Committed int64 `json:"committed"`

	// committedInStep is the number of transfers in the blocks after fromHeight, up to height. Unlike committed, it
	// has none from before the step. Divided by duration, it is the step's rate. It is absent before release 0.10.0.
	// +optional
	CommittedInStep *int64 `json:"committedInStep,omitempty"`

	// rejected counts rejections because of overload. These transfers are sent again.
	Rejected int64 `json:"rejected"`

	// due is the number of transfers that the rate required.
	// +optional
	Due int64 `json:"due,omitempty"`

	// late is the number of transfers that the load generator itself has delayed by over 250 ms. The time in which
	// it has waited for the network does not count.
	// +optional
	Late int64 `json:"late,omitempty"`

	// generatorFellBehind is true if too many transfers were late, while the network kept up with those that it got.
	// The rate and the latencies of the step then describe the generator, and not the network.
	// +optional
	GeneratorFellBehind bool `json:"generatorFellBehind,omitempty"`

	// waiting is the number of transfers that were due, also in earlier steps, and are not committed.
	// +optional
	Waiting int64 `json:"waiting,omitempty"`

	// p50 is the median time from when a transfer was due until it was committed. Transfers that still
	// wait count with their age, if that raises the value.
	// +optional
	P50 metav1.Duration `json:"p50,omitzero"`

	// p99 is the 99th percentile of the latencies of which p50 is the median.
	// +optional
	P99 metav1.Duration `json:"p99,omitzero"`

	// p50IsLowerBound is true if p50 is the age of a transfer that still waits.
	// +optional
	P50IsLowerBound bool `json:"p50IsLowerBound,omitempty"`

	// p99IsLowerBound is true if p99 is the age of a transfer that still waits.
	// +optional
	P99IsLowerBound bool `json:"p99IsLowerBound,omitempty"`
}
