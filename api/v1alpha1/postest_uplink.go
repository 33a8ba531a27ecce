package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// TestUplink describes the line of the node that has used the largest share of its bandwidth in a step.
type TestUplink struct {
	// node is the name of the validator or full node.
	Node string `json:"node"`

	// busyTime is how long its line was sending. Divided by period, it is the used share of the capacity.
	// +optional
	BusyTime metav1.Duration `json:"busyTime,omitzero"`

	// period is the time from the step's start to its last observation. It is never less than busyTime.
	// +optional
	Period metav1.Duration `json:"period,omitzero"`

	// longestWait is the longest time from when the node queued a message until its last byte had left. A message that
	// still waits counts with its age.
	// +optional
	LongestWait metav1.Duration `json:"longestWait,omitzero"`
}

// TestUplinkCounters are the last observed counters of the line of a node with a bandwidth.
type TestUplinkCounters struct {
	// since is when the node began to count, by its own clock. Another value means that it has begun again.
	// +optional
	Since metav1.MicroTime `json:"since,omitzero"`

	// time is when it read the counters, by the same clock.
	// +optional
	Time metav1.MicroTime `json:"time,omitzero"`

	// totalBusyTime is how long the line was sending between these two.
	// +optional
	TotalBusyTime metav1.Duration `json:"totalBusyTime,omitzero"`

	// busyTime is how long it was sending in the current step, also before a restart of the node.
	// +optional
	BusyTime metav1.Duration `json:"busyTime,omitzero"`

	// longestWait is that of a message in the current step.
	// +optional
	LongestWait metav1.Duration `json:"longestWait,omitzero"`
}
