package conditions_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

func TestStakeConcentrated(t *testing.T) {
	for name, tt := range map[string]struct {
		hosts string // of the validators, one letter each; ".": none
		want  string
	}{
		"no cluster": {"....", "Unknown NoPods: "},
		"one node":   {"xxxx", "True SingleNode: all validators run on one host: x with 100 of 100 stake (a, b, c, d)"},
		"a third":    {"xyzx", "True ThirdOnOneNode: the chain pauses if one host fails: x with 50 of 100 stake (a, d). "},
		"two nodes": {"xxyy", "True ThirdOnOneNode: the chain pauses if one host fails: " +
			"x with 60 of 100 stake (a, b); y with 40 of 100 stake (c, d). "},
		"less than that":   {"xyzw", "False StakeDistributed: "},
		"one is not there": {"xyz.", "Unknown NoPods: not on a host yet: d"},
	} {
		t.Run(name, func(t *testing.T) {
			o := healthyObservation(3, 30, 30, 20, 20)
			for i, host := range strings.Split(tt.hosts, "") {
				o.Nodes[i].Host = strings.Trim(host, ".")
			}
			if got := formatConditions(conditions.Status(o, v1alpha1.PosNetworkStatus{}))[v1alpha1.ConditionStakeConcentrated]; !strings.HasPrefix(got, tt.want) {
				t.Errorf("got %s\nwant %s", got, tt.want)
			}
		})
	}
}

// The message does not list full nodes.
func TestStakeConcentratedWithFullNode(t *testing.T) {
	o := withFullNode()
	for i := range o.Nodes {
		o.Nodes[i].Host = "x"
	}
	const want = "True SingleNode: all validators run on one host: x with 160 of 160 stake (a, b, c). " +
		"If its drain waits, and the host keeps its disks, hibernate the network with spec.hibernate"
	if got := formatConditions(conditions.Status(o, v1alpha1.PosNetworkStatus{}))[v1alpha1.ConditionStakeConcentrated]; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestHostIsRemembered(t *testing.T) {
	o := healthyObservation(3, 30, 30, 20, 20)
	for i, host := range []string{"x", "y", "z"} {
		o.Nodes[i].Host = host
	}

	var status v1alpha1.PosNetworkStatus
	for _, step := range []struct {
		podHost      string
		isPending    bool
		host, reason string
	}{
		{"z", true, "z", "ThirdOnOneNode"},
		{"", true, "z", "ThirdOnOneNode"},
		{"w", true, "z", "ThirdOnOneNode"}, // its volume may still be attached to z
		{"w", false, "w", "StakeDistributed"},
	} {
		o.Nodes[3].Host, o.Nodes[3].IsPending = step.podHost, step.isPending
		status = conditions.Status(o, status)

		condition := formatConditions(status)[v1alpha1.ConditionStakeConcentrated]
		if host := status.ValidatorStatuses[3].Host; host != step.host || !strings.Contains(condition, step.reason) {
			t.Errorf("%+v: the host is %q, and the condition %s", step, host, condition)
		}
	}
}

func TestStakeConcentratedInZones(t *testing.T) {
	for zones, want := range map[string]string{
		"ppqr": "pauses if one zone fails: p with 60 of 100 stake (a, b). ",
		"pppp": "True ThirdInOneZone: ",
		"pqrs": "False StakeDistributed: ",
	} {
		o := healthyObservation(3, 30, 30, 20, 20)
		for i, zone := range zones {
			o.Nodes[i].Host = o.Nodes[i].Name
			o.Nodes[i].Zone = string(zone)
		}

		got := formatConditions(conditions.Status(o, v1alpha1.PosNetworkStatus{}))[v1alpha1.ConditionStakeConcentrated]
		if !strings.Contains(got, want) {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}
