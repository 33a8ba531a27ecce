package testreport

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// newUplinkTable has a row for each of the user's steps in which a node had a bandwidth.
func newUplinkTable(t *v1alpha1.PosTest) stepTable {
	uplinks := stepTable{Title: "Busiest uplink", Header: []any{"Node", "Used", "Longest wait"}}

	for _, s := range ownSteps(t) {
		if u := s.BusiestUplink; u != nil {
			used := fmt.Sprintf("%.1f %%", nettest.UsedPercent(u))
			uplinks.Rows = append(uplinks.Rows, []any{s.Name, u.Node, used, describeLatency(u.LongestWait.Duration, false)})
		}
	}
	return uplinks
}

func uplinkLines(t *v1alpha1.PosTest) []string {
	return table([]any{"STEP", "BUSIEST UPLINK", "USED", "LONGEST WAIT"}, newUplinkTable(t).Rows)
}
