package quorum

import "testing"

func TestThresholds(t *testing.T) {
	for _, base := range []uint64{0, 1<<53 - 30} {
		for total := base; total < base+30; total++ {
			for offset := range uint64(40) {
				checkThresholds(t, base/3+offset, total)
				checkThresholds(t, 2*base/3+offset, total)
			}
		}
	}
}

func checkThresholds(t *testing.T, stake, total uint64) {
	t.Helper()

	if want := 3*stake > 2*total; IsReached(stake, total) != want || Margin(stake, total) > 0 != want {
		t.Errorf("%d of %d: want a quorum: %v", stake, total, want)
	}
	if want := 3*stake >= total; IsBlockedBy(stake, total) != want {
		t.Errorf("%d of %d: want a third or more: %v", stake, total, want)
	}
	if want := 3*stake > total; ExceedsThird(stake, total) != want {
		t.Errorf("%d of %d: want more than a third: %v", stake, total, want)
	}
}
