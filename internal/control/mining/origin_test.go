package mining

import "testing"

func TestRevertEndsQueuedRun(t *testing.T) {
	withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
		origin := n.view
		n.view.Reverts++

		o := Options{Origin: &origin, Network: func() Network { return n.view }, Report: func(Progress) {}}
		checkError(t, Run(t.Context(), Progress{Blocks: 1}, o), "reverted")
	})
}
