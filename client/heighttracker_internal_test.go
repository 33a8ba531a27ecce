package client

import "testing"

// The new history may never reach that height, and each read would wait for it.
func TestLateResponseOfAbandonedHistoryRaisesNoHeight(t *testing.T) {
	var tracker HeightTracker
	beforeRevert := &Client{heightTracker: &tracker}

	tracker.observeReverts(1)
	beforeRevert.observeHeight(100)

	if got := tracker.Height(); got != 0 {
		t.Errorf("reads wait for height %d", got)
	}
}
