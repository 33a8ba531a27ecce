package converge_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
)

func TestReplacementSteps(t *testing.T) {
	n := &v1alpha1.PosNetwork{}
	for _, name := range []string{"a", "b", "c", "d"} {
		n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses,
			v1alpha1.ValidatorStatus{Name: name, EffectiveStake: 1, Online: true, Voting: true})
	}

	for _, tt := range []struct{ names, down, want string }{
		{"c d", "", "c, d"},
		{"c d", "d", "d, c"},
		{"c d", "c d", "c(risk) d(risk)"},
		{"c d", "a", "c(risk), d(risk)"},
		{"a b c d", "", "a, b, c, d"},
		{"c d", "a b c d", "c(last copy) d(last copy)"},
		{"d", "a b c", "d(last copy)"},
	} {
		var steps []string
		for _, step := range converge.ReplacementSteps(n, strings.Fields(tt.names), strings.Fields(tt.down)) {
			var nodes []string
			for _, r := range step {
				nodes = append(nodes, describeReplacement(r))
			}
			steps = append(steps, strings.Join(nodes, " "))
		}

		if got := strings.Join(steps, ", "); got != tt.want {
			t.Errorf("%q while %q are down: got %s, want %s", tt.names, tt.down, got, tt.want)
		}
	}
}

// A stall of their host makes c and d late at once. They are in one step only until the status counts one of them again.
func TestLateVoterInSameStep(t *testing.T) {
	n := &v1alpha1.PosNetwork{}
	for _, name := range []string{"a", "b", "c", "d"} {
		n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses,
			v1alpha1.ValidatorStatus{Name: name, EffectiveStake: 1, Online: true, Voting: name == "a" || name == "b"})
	}

	for down, want := range map[string]string{"": "d", "c": "d", "d": "", "c d": ""} {
		c := converge.ReplacementSteps(n, []string{"c", "d"}, strings.Fields(down))[0][0]
		if got := c.LateVoter(); got != want {
			t.Errorf("while %q are down, c waits for %q, want %q", down, got, want)
		}
	}
}

func describeReplacement(r converge.Replacement) string {
	switch {
	case !r.LeavesCopy():
		return r.Name() + "(last copy)"
	case r.Risk() != "":
		return r.Name() + "(risk)"
	}
	return r.Name()
}
