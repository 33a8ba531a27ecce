package main

import (
	"cmp"
	"errors"
	"os"
	"testing"
	"time"

	lua "github.com/yuin/gopher-lua"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/internal/testkits/convergetest"
	"github.com/posnet/posnet/node/rpc/message"
)

// toLua converts a value that was decoded from JSON.
func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch v := value.(type) {
	case nil:
		return lua.LNil
	case bool:
		return lua.LBool(v)
	case float64:
		return lua.LNumber(v)
	case string:
		return lua.LString(v)
	case []any:
		for _, item := range v {
			table.Append(toLua(state, item))
		}
	case map[string]any:
		for key, item := range v {
			table.RawSetString(key, toLua(state, item))
		}
	}
	return table
}

// argoHealth runs the health check for an object of generation 1, with the interpreter of Argo CD.
func argoHealth(t *testing.T, kind string, status any) string {
	t.Helper()
	text, err := os.ReadFile("../../config/argocd/health.yaml")
	var patch corev1.ConfigMap
	var object any
	document := asYAML(t, map[string]any{"metadata": map[string]any{"generation": 1}, "status": status})
	if err := errors.Join(err, yaml.Unmarshal(text, &patch), yaml.Unmarshal([]byte(document), &object)); err != nil {
		t.Fatal(err)
	}

	state := lua.NewState(lua.Options{SkipOpenLibs: true}) // Argo CD disables most libraries
	defer state.Close()
	lua.OpenBase(state)
	state.SetGlobal("obj", toLua(state, object))
	if err := state.DoString(patch.Data["resource.customizations.health.posnet.dev_"+kind]); err != nil {
		t.Fatal(err)
	}
	return state.GetField(state.Get(-1), "status").String()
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

// The simulation knows whether a network is as in its spec, or needs a repair.
func TestArgoHealthAgreesWithTheTrueState(t *testing.T) {
	health := func(n *v1alpha1.PosNetwork) string {
		n.Status.ObservedGeneration = 1
		return argoHealth(t, v1alpha1.Kind, n.Status)
	}

	for seed := range uint64(20) {
		if v := convergetest.Run(convergetest.Options{Seed: seed, Health: health}); v != nil {
			t.Fatalf("seed %d: %v", seed, v)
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
			testrun.Restore(status, time.Now(), verdict, "a message")
			if got := argoHealth(t, kind, status); got != want {
				t.Errorf("%s with the verdict %q: got %s, want %s", kind, verdict, got, want)
			}
		}
	}
}
