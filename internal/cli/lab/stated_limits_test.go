package lab

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	limit := limitstest.Figure(t, "servers of the [second lab]", 0)

	var f checkFlags
	for _, n := range []int{limit, limit + 1} {
		if err := f.checkSecondLab(make([]string, n), nil); (err != nil) != (n > limit) {
			t.Errorf("with %d URLs: got %v, want an error only beyond %d", n, err, limit)
		}
	}
}
