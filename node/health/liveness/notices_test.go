package liveness

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
)

// Each file stops a, and makes b withhold.
func TestRulesOrNotices(t *testing.T) {
	const withhold = `{"notice":{"fault":"withhold b"},"withhold":["b"]}`
	longName := strings.Repeat("x", message.MaxFaultRulesBytes)

	for name, tt := range map[string]struct {
		stop     string
		hasRules bool
	}{
		"other words":     {stop: `{"notice":{"fault":"a is down"},"stop":["a"]}`, hasRules: true},
		"only a notice":   {stop: `{"notice":{"fault":"stop a"}}`},
		"above the limit": {stop: `{"notice":{"fault":"stop a"},"stop":["a","` + longName + `"]}`},
	} {
		file, err := faultfile.Parse([]byte(`{"faults":[` + withhold + "," + tt.stop + "]}"))
		if err != nil || (file.Rules() != nil) != tt.hasRules {
			t.Fatalf("%s: error %v, want rules: %t", name, err, tt.hasRules)
		}

		before := message.Status{Faults: &message.FaultStatus{Rules: file.Rules()}}
		for _, n := range file.Notices() {
			before.Faults.Active = append(before.Faults.Active, message.ActiveFault{Fault: n.Fault})
		}

		after := WithStopped(before, []string{"c"})
		if !slices.Equal(stoppedNodes(after), []string{"a", "c"}) || !knownFaults(after).Order("b", nil).Withhold {
			t.Errorf("%s: got %+v", name, faultRules(after))
		}
		if slices.Equal(notices(before), notices(after)) {
			t.Errorf("%s: other faults have the same cache key", name)
		}
	}
}

func TestWithStoppedLeavesItsArgumentUnchanged(t *testing.T) {
	before := message.Status{Faults: &message.FaultStatus{Test: "t", Rules: &message.FaultRules{Stop: []string{"a"}}}}

	after := WithStopped(before, []string{"b"})
	if !slices.Equal(before.Faults.Rules.Stop, []string{"a"}) || after.Faults.Test != "t" {
		t.Errorf("the faults were %+v, and are %+v", before.Faults, after.Faults)
	}
}
