package failover

import (
	"context"
	"sync"
	"time"
)

// dialRepeatedly connects to a URL that has no fallback. The URL can lead to a load balancer, such as a Service that still
// lists the pod of a frozen host. So while there is no response, another attempt starts after each failoverTimeout.
// Earlier attempts continue, because the node may just be slow. The error is the one of the first attempt.
func (d *Dialer[C, O]) dialRepeatedly(ctx context.Context, url string, o O) (*Node[C], error) {
	var attempts sync.WaitGroup
	defer attempts.Wait()
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	returned := make(chan struct{})
	defer close(returned)

	connected := make(chan *Node[C])
	attempt := func() error {
		n, err := d.dialOnce(ctx, url, o)
		if err != nil {
			return err
		}

		select {
		case connected <- n:
		case <-returned:
			n.Client.Close()
		}
		return nil
	}

	failed := make(chan error, 1)
	attempts.Go(func() {
		if err := attempt(); err != nil {
			failed <- err
		}
	})

	for {
		select {
		case n := <-connected:
			return n, nil
		case err := <-failed:
			return nil, err
		case <-time.After(failoverTimeout):
			attempts.Go(func() { _ = attempt() })
		}
	}
}
