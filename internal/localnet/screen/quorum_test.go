package screen

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/logs"
)

// The summary, the condition and the log of each node all have the online stake.
func TestHaltIsExplainedOnce(t *testing.T) {
	const online = "59"

	halted := quickstart(0)
	halted.Status.Phase = v1alpha1.PhaseHalted
	halted.Status.OnlineStake = 59
	halted.Status.Conditions = []metav1.Condition{{
		Type: v1alpha1.ConditionQuorumLost, Status: "True", Message: "validators with 59 of a total stake of 100 are online",
	}}
	stall := logs.Warning{Node: "bob", Text: stallMessage + " onlineStake=" + online, Record: &logs.Record{
		Message: stallMessage, Attributes: map[string]string{"for": "30s", "onlineStake": online, "totalStake": "100"},
	}}

	var plain strings.Builder
	lines := NewLineWriter("dir", &plain, &plain)
	if err := lines.Show(halted); err != nil {
		t.Fatal(err)
	}
	lines.Warn(stall)

	for _, text := range []string{plain.String(), ansi.Strip(sendMessages(newModel(nil), halted, stall).render())} {
		if count := strings.Count(text, online); count != 1 {
			t.Errorf("the online stake appears %d times:\n%s", count, text)
		}
	}
}
