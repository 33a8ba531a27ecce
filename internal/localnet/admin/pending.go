package admin

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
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

// CountPending returns the number of records in the largest pool of the nodes that respond.
func CountPending(ctx context.Context, urls []string) (records int) {
	statuses := make([]message.Status, len(urls))

	var wg sync.WaitGroup
	for i, url := range urls {
		wg.Go(func() { statuses[i], _ = LastStatus(ctx, url) })
	}
	wg.Wait()

	for _, s := range statuses {
		records = max(records, s.PoolSize+s.PoolQueued)
	}
	return records
}

// DescribeDropped returns the warning that an action, such as "hibernation", empties the pools. A last block can still
// take some of the records.
func DescribeDropped(action string, records int) string {
	if records == 1 {
		return action + " drops 1 pending record: send it again afterwards, unless it has reached a block"
	}

	return fmt.Sprintf("%s drops %d pending records: send them again afterwards, unless they have reached a block", action, records)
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
