package client

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// FollowOptions select records. To resume after a record r, set From to r.Height and Index to r.Index+1.
// Positions belong to one network, so store its id with them and pass it as NetworkOptions.ID.
type FollowOptions struct {
	Account types.Account // zero: all accounts
	From    uint64        // the first height; default: 1
	Index   uint32        // the first position in the block From

	// OnHeight, if set, is called when the loop has processed all records up to a height, also if none matched.
	// Store the height, so that pruning does not overtake a quiet account. An error ends the sequence.
	OnHeight func(height uint64) error
}

// streamBuffer is the number of blocks that wait for the loop of Follow. It is small because blocks can be large.
const streamBuffer = 4

// Follow returns the committed records, each once and in order, and waits for new ones. It reconnects to any node
// for as long as it takes. The loop may be slow, and may use the Network.
//
// The sequence ends with an error: that of ctx or OnHeight, ErrClosed, ErrOtherNetwork after a reset, or an *Error.
// Its status is 404 if all responding nodes have pruned the next block.
func (n *Network) Follow(ctx context.Context, o FollowOptions) iter.Seq2[message.CommittedRecord, error] {
	return func(yield func(message.CommittedRecord, error) bool) {
		ctx, cancel := n.untilClosed(ctx)
		defer cancel()

		f := follower{network: n, next: o, yield: yield}
		f.next.From = max(o.From, 1)

		if err := f.run(ctx); !errors.Is(err, errLoopEnded) {
			yield(message.CommittedRecord{}, err)
		}
	}
}

var errLoopEnded = errors.New("the caller has left the loop")

// follower is one loop over Follow.
type follower struct {
	network *Network
	next    FollowOptions // the position of the first record that was not delivered
	yield   func(message.CommittedRecord, error) bool
}

// run follows one node after another, until an error is permanent.
func (f *follower) run(ctx context.Context) error {
	var lastURL string
	rejections := map[string]uint64{} // the height that a URL has refused

	for ; ctx.Err() == nil; pause(ctx, retryDelay, nil) {
		c, err := f.network.nodes.dial(ctx, dialOptions{after: lastURL, block: f.next.From})
		if errors.Is(err, ErrOtherNetwork) {
			return err
		}
		if err != nil {
			continue
		}

		lastURL = c.url
		err = f.followNode(ctx, c)
		if errors.Is(err, errLoopEnded) {
			return err
		}

		// Another node may have the blocks, or a newer version. All have had their turn when one repeats.
		if isRejection(err) {
			if !c.hasAlternative || rejections[c.url] == f.next.From {
				return err
			}
			rejections[c.url] = f.next.From
		}
	}

	return context.Cause(ctx)
}

// followNode delivers records until the connection is of no use, and closes it.
func (f *follower) followNode(ctx context.Context, c *connection) error {
	defer c.Close()

	blocks, err := f.subscribe(ctx, c)
	if err != nil {
		return err
	}

	for {
		select {
		case block := <-blocks:
			if err := f.deliver(ctx, block); err != nil {
				return err
			}
		case <-time.After(stallTimeout):
			go c.probe(ctx) // its response can be behind events, which this goroutine must read
		case <-c.Done():
			if len(blocks) == 0 {
				return c.Err()
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (f *follower) subscribe(ctx context.Context, c *connection) (<-chan *message.BlockRecords, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	blocks := make(chan *message.BlockRecords, streamBuffer)
	c.stream.Store(&blocks)

	return blocks, c.Do(ctx, message.OpSubscribe, struct {
		Topics  []message.Topic `json:"topics"`
		From    uint64          `json:"from"`
		Account types.Account   `json:"account,omitzero"`
	}{[]message.Topic{message.TopicRecords}, f.next.From, f.next.Account}, nil)
}

func (f *follower) deliver(ctx context.Context, block *message.BlockRecords) error {
	if block.Height < f.next.From {
		return nil
	}
	f.network.heights.Observe(block.Height) // reads in the loop include the record

	for _, r := range block.Records {
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case block.Height == f.next.From && r.Index < f.next.Index:
		case !f.yield(r, nil):
			return errLoopEnded
		}
	}

	f.next.From = block.Height + 1
	f.next.Index = 0

	if f.next.OnHeight == nil {
		return nil
	}
	if err := f.next.OnHeight(block.Height); err != nil {
		f.yield(message.CommittedRecord{}, err)
		return errLoopEnded
	}

	return nil
}

// probe ends a silent connection, unless the chain is merely idle.
func (c *connection) probe(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	if status, err := c.Status(ctx); err != nil || c.isStalled(status) {
		c.fail(errNodeGivenUp)
	}
}
