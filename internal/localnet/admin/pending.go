package admin

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
)

// lastStatusTimeout keeps a frozen node from delaying its stop for long. A busy host can need more than a second.
const lastStatusTimeout = 3 * time.Second

// LastStatus returns the status of a node that is about to stop.
func LastStatus(ctx context.Context, url string) (message.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, lastStatusTimeout)
	defer cancel()

	c, err := client.Dial(ctx, url, client.Options{})
	if err != nil {
		return message.Status{}, err
	}
	defer c.Close()

	return c.Status(ctx)
}

// Statuses returns those of the nodes that respond within the same time.
func Statuses(ctx context.Context, urls []string) []*message.Status {
	statuses := make([]*message.Status, len(urls))

	var wg sync.WaitGroup
	for i, url := range urls {
		wg.Go(func() {
			if s, err := LastStatus(ctx, url); err == nil {
				statuses[i] = &s
			}
		})
	}
	wg.Wait()

	return slices.DeleteFunc(statuses, func(s *message.Status) bool { return s == nil })
}

// CountPending returns the number of records that wait for a block, according to the nodes that respond.
func CountPending(ctx context.Context, urls []string) int {
	return liveness.PendingRecords(Statuses(ctx, urls))
}

// DescribeDropped returns the warning that an action, such as "hibernation", empties the pools. A last block can still
// take some of the records, and their senders may send them again by themselves. So a new payment could pay twice.
func DescribeDropped(action string, records int) string {
	const advice = "do not pay again, but continue afterwards in the wallet or client that has paid, or with posnet resolve"

	if records == 1 {
		return fmt.Sprintf("%s drops 1 pending record: %s", action, advice)
	}

	return fmt.Sprintf("%s drops %d pending records: %s", action, records, advice)
}

// DownWarnings returns what Down would drop.
func DownWarnings(ctx context.Context, dir, name string) []string {
	n, err := Find(ctx, dir, name)
	if err != nil {
		return nil
	}

	if records := CountPending(ctx, n.URLs()); records > 0 {
		return []string{DescribeDropped("the shutdown", records)}
	}
	return nil
}
