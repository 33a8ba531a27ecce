package state

import "time"

const (
	// RequeueInterval is the delay before the next reconcile of a network with an issue or a change in progress that no
	// watch reports.
	RequeueInterval = 5 * time.Second

	// GracePeriod is how long a pod may be missing or pending before events are looked up. Most pods start within seconds.
	// Failures within this period are ignored, because the kubelet and provisioners retry: the first attempt to mount a
	// volume often fails.
	GracePeriod = 10 * time.Second
)
