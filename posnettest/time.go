package posnettest

import (
	"context"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// Advance moves the time of the chain forward, mines a block, and returns the time of that block. Revert takes the
// time back. Advance fails while unsigned records, such as mints, wait that would expire: call Mine first.
func (n *Network) Advance(by time.Duration) time.Time {
	n.t.Helper()

	ctx, finish := n.begin()
	defer finish()

	var result struct {
		Height uint64
		Time   time.Time
	}
	n.decode("mine", n.run(ctx, "mine", "--output=json", "--advance="+by.String()), &result)

	n.waitHeight(ctx, result.Height) // the node of Client may be cut off
	return result.Time
}

// Time returns the time of the chain: the one that a block would get now.
func (n *Network) Time() time.Time {
	n.t.Helper()

	ctx, finish := n.begin()
	defer finish()

	ctx, cancel := context.WithTimeout(ctx, n.nodes.timeout)
	defer cancel()

	var now types.Time
	err := n.Client.Read(ctx, func(ctx context.Context, c *client.Client) error {
		status, err := c.Status(ctx)
		now = types.Time(status.Time)
		return err
	})
	if err != nil {
		n.t.Fatalf("posnettest: cannot read the time of the chain: %v", err)
	}
	return now.Std()
}
