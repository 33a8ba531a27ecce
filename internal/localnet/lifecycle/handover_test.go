package lifecycle

import (
	"encoding/json"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestSuccessor(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*Handover)
		want   string
	}{
		"a peer has the pending records": {func(*Handover) {}, "b"},
		"it has the only copy":           {func(h *Handover) { h.Voters = h.Voters[:1] }, ""},
		"it is alone, and has none":      {func(h *Handover) { h.Voters, h.HasPendingRecords = h.Voters[:1], false }, "b"},
		"none votes":                     {func(h *Handover) { h.Voters = nil }, ""},
		"the chain must not pause":       {func(h *Handover) { h.Spec.Disruption.AllowQuorumLoss = new(false) }, ""},
		"a free port":                    {func(h *Handover) { h.HasFixedPort = false }, ""},
		"a console at a free port":       {func(h *Handover) { h.HasFixedPort, h.Spec.Console.Enabled = false, true }, "b"},
	} {
		h := Handover{Spec: &v1alpha1.PosNetworkSpec{}, HasFixedPort: true, Voters: []string{"b", "c"}, HasPendingRecords: true}
		tt.change(&h)

		if got, err := h.Successor(); got != tt.want || (err == nil) != (got != "") {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, tt.want)
		}
	}
}

func TestOnlyAChainThatCanJailDelaysTheHandover(t *testing.T) {
	for _, tt := range []struct {
		spec string
		want bool
	}{
		{`{"staking": {}, "builder": {"when": "true"}}`, true},
		{`{"staking": {}, "builder": {"when": "manual"}}`, false},
		{`{"builder": {"when": "true"}}`, false},
	} {
		spec := v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: "a", Stake: 1}}}
		if err := json.Unmarshal([]byte(tt.spec), &spec); err != nil || HandoverNeedsRollout(&spec) != tt.want {
			t.Errorf("%s: want %v, error %v", tt.spec, tt.want, err)
		}
	}
}
