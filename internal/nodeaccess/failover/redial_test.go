package failover_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
)

func TestLoadBalancerWithFrozenNodes(t *testing.T) {
	for name, tt := range map[string]struct {
		delays []time.Duration // of the nodes, which get the connections in turn
		want   time.Duration
	}{
		"two are frozen": {[]time.Duration{time.Hour, time.Hour, 0}, 4 * time.Second},
		"all are slow":   {[]time.Duration{9 * time.Second}, 9 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			var attempts atomic.Int32
			balance := func(ctx context.Context, url string, h *hosts) (connection, error) {
				pause.For(ctx, tt.delays[int(attempts.Add(1)-1)%len(tt.delays)])
				return dial(ctx, url, h)
			}

			h := &hosts{kinds: map[string]string{"service": "healthy"}}
			start := time.Now()
			_, err := failover.New(balance, network).DialBest(t.Context(), []string{"service"}, h, failover.Preference{})
			if took := time.Since(start); err != nil || took != tt.want || h.open.Load() != 1 {
				t.Errorf("%s: %d connections are open after %v: %v", name, h.open.Load(), took, err)
			}
		})
	}
}
