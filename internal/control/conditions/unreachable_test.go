package conditions_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// unreachable returns four validators, of which some do not respond. The others are connected to all.
func unreachable(count int, isReady bool, readyFor time.Duration) conditions.Observation {
	o := healthyObservation(3, 25, 25, 25, 25)
	for i := range o.Nodes {
		n := &o.Nodes[i]
		n.Status.OnlineStake = 100
		n.Status.TotalStake = 100
		if i < count {
			*n = conditions.Node{
				Name: n.Name, Stake: n.Stake, IsPodReady: isReady, ReadyFor: readyFor,
				PodAddress: "pod:9000", PollError: n.Name + " does not respond: timeout",
			}
		}
	}

	return o
}

func TestUnreachablePods(t *testing.T) {
	const long, short = 15 * time.Second, 14 * time.Second
	var created v1alpha1.PosNetworkStatus
	running := conditions.Status(unreachable(0, true, 0), created)
	halted := conditions.Status(unreachable(4, false, 0), running)

	failedHost := unreachable(2, true, long)
	failedHost.Nodes[3].Status.OnlineStake = 50

	lastTwo := unreachable(2, true, long)
	slices.Reverse(lastTwo.Nodes)

	// The first validator cannot complete a quorum, because the others are down.
	alone := func(readyFor time.Duration) conditions.Observation {
		o := unreachable(4, false, readyFor)
		o.Nodes[0].IsPodReady = true
		return o
	}
	unknownStakes := alone(long)
	unknownStakes.Validators = nil

	for name, tt := range map[string]struct {
		before     v1alpha1.PosNetworkStatus
		now        conditions.Observation
		quorumLost string
		phase      v1alpha1.Phase
		isNamed    bool // Ready has the address and the error
	}{
		"all":                    {running, unreachable(4, true, long), "Unknown Unreachable", "Unknown", true},
		"half":                   {running, unreachable(2, true, long), "Unknown Unreachable", "Unknown", true},
		"one":                    {running, unreachable(1, true, long), "False", "Degraded", true},
		"new pods":               {running, unreachable(4, true, short), "Unknown Unreachable", "Unknown", false},
		"the last two":           {running, lastTwo, "Unknown Unreachable", "Unknown", true},
		"two new pods":           {running, unreachable(2, true, short), "Unknown Unreachable", "Unknown", false},
		"too little stake":       {running, alone(long), "True", "Halted", false},
		"too little new stake":   {running, alone(short), "True", "Halted", false},
		"the stakes are unknown": {running, unknownStakes, "Unknown Unreachable", "Unknown", true},
		"they are not ready":     {running, unreachable(2, false, 0), "True", "Halted", false},
		"a peer misses them":     {running, failedHost, "True", "Halted", false},
		"a start":                {created, unreachable(4, true, short), "False Starting", "Pending", false},
		"a blocked start":        {created, unreachable(4, true, long), "Unknown Unreachable", "Pending", true},
		"a halt is about to end": {halted, unreachable(4, true, short), "True", "Halted", false},
		"it may have ended":      {halted, unreachable(4, true, long), "Unknown Unreachable", "Unknown", true},
	} {
		status := conditions.Status(tt.now, tt.before)
		got := formatConditions(status)

		if quorum := got[v1alpha1.ConditionQuorumLost]; !strings.HasPrefix(quorum, tt.quorumLost) || status.Phase != tt.phase {
			t.Errorf("%s: the phase is %s, and QuorumLost is %s", name, status.Phase, quorum)
		}

		ready := got[v1alpha1.ConditionReady]
		isNamed := strings.HasPrefix(ready, "False Unreachable") && strings.Contains(ready, "a does not respond: timeout (pod:9000)")
		if isNamed != tt.isNamed {
			t.Errorf("%s: Ready is %s", name, ready)
		}
	}
}
