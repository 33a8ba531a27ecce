package main

import (
	"cmp"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/argotest"
	"github.com/posnet/posnet/node/rpc/message"
)

// argoHealth runs the health check for an object of generation 1.
func argoHealth(t *testing.T, kind string, status any) string {
	t.Helper()

	return argotest.Load(t, "../..", kind).Health(map[string]any{"metadata": map[string]any{"generation": 1}, "status": status})
}

func TestArgoHealthOfNetworks(t *testing.T) {
	type observation = conditions.Observation
	online := []conditions.Node{{Name: "alice", Stake: 1, Status: &message.Status{Ready: true}}}
	offline := []conditions.Node{{Name: "alice", Stake: 1}}
	banned := observation{
		Nodes:   []conditions.Node{{Name: "alice", Stake: 1, Status: &message.Status{Ready: true}}},
		Staking: &message.Staking{Validators: []message.StakingValidator{{Name: "alice", State: message.ValidatorBanned}}},
	}
	banned.Nodes[0].Status.Params.Staking.EpochBlocks = 20
	blockedBy := func(reason string) observation {
		return observation{Nodes: offline, Blockers: []conditions.Issue{{Reason: reason}}}
	}

	for name, tt := range map[string]struct {
		observation observation
		previous    v1alpha1.Phase
		want        string
	}{
		"ready":       {observation{Nodes: online}, "", "Healthy"},
		"outdated":    {observation{Nodes: online, Generation: -1}, "", "Progressing"},
		"rollout":     {observation{Nodes: offline, Progress: "restarting"}, v1alpha1.PhaseRunning, "Progressing"},
		"halted":      {observation{Nodes: offline}, v1alpha1.PhaseRunning, "Degraded"},
		"hibernated":  {observation{Nodes: offline, Hibernated: true}, "", "Healthy"},
		"paused":      {observation{Nodes: online, Paused: true, Progress: "restarting"}, "", "Suspended"},
		"no snapshot": {blockedBy(conditions.ReasonWaitingForSnapshot), "", "Progressing"},
		"banned":      {banned, "", "Degraded"},
		"no image":    {blockedBy(conditions.ReasonImageUnavailable), "", "Degraded"},
	} {
		tt.observation.Generation = cmp.Or(tt.observation.Generation, 1)
		status := conditions.Status(tt.observation, v1alpha1.PosNetworkStatus{Phase: tt.previous})
		if got := argoHealth(t, v1alpha1.Kind, status); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}

func TestArgoHealthOfTestsAndSnapshots(t *testing.T) {
	for _, kind := range []string{v1alpha1.TestKind, v1alpha1.SnapshotKind} { // both have Ready and Stalled
		if got := argoHealth(t, kind, nil); got != "Progressing" {
			t.Errorf("%s without a status: got %s", kind, got)
		}

		for verdict, want := range map[v1alpha1.Verdict]string{
			"": "Progressing", "Passed": "Healthy", "Failed": "Degraded", "Error": "Degraded",
		} {
			status := &v1alpha1.PosTestStatus{ObservedGeneration: 1}
			nettest.Restore(status, time.Now(), verdict, "a message")
			if got := argoHealth(t, kind, status); got != want {
				t.Errorf("%s with the verdict %q: got %s, want %s", kind, verdict, got, want)
			}
		}
	}
}
