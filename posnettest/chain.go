package posnettest

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Mine makes a number of blocks without waiting for the builder rule, and returns the height of the last one. They
// include the records that wait in the pool of any online node, such as after Client.Submit.
func (n *Network) Mine(blocks int) uint64 {
	n.t.Helper()

	var result struct{ Height uint64 }
	n.decode("mine", n.run("mine", "--output=json", "--", strconv.Itoa(blocks)), &result)

	n.WaitHeight(result.Height) // the node of Client may be cut off
	return result.Height
}

// errReached ends the loop of WaitHeight.
var errReached = errors.New("the height is reached")

// WaitHeight waits until the chain has a block. Later reads of Client include it.
func (n *Network) WaitHeight(height uint64) {
	n.t.Helper()

	ctx, cancel := context.WithTimeout(context.Background(), n.timeout)
	defer cancel()

	// Unlike a status, a balance raises the height that the reads of Client require.
	state, err := n.Client.Balance(ctx, types.Genesis)
	head := state.Head
	if err == nil && head < height {
		onHeight := func(reached uint64) error {
			if head = reached; head >= height {
				return errReached
			}
			return nil
		}
		for _, followErr := range n.Client.FollowEvents(ctx, client.FollowEventsOptions{From: head + 1, OnHeight: onHeight}) {
			err = followErr
		}
	}

	if head < height {
		n.failWait("block "+strconv.FormatUint(height, 10), head, err)
	}
}

// Event selects the events that match all its fields, except for those that are zero.
type Event struct {
	Kind      message.EventKind // such as "payout" or "jail"
	Validator string            // a name, or a key in hex
	Account   types.Account
	From      uint64 // the first height
}

// WaitEvent returns the first matching event of the chain, also one that has happened before the call. Later reads of
// Client include its block.
func (n *Network) WaitEvent(want Event) message.ChainEvent {
	n.t.Helper()

	o := client.FollowEventsOptions{From: want.From}
	o.Validator, o.Account = want.Validator, want.Account
	if want.Kind != "" {
		o.Kinds = []message.EventKind{want.Kind}
	}

	head := max(want.From, 1) - 1
	n.WaitHeight(head)
	o.OnHeight = func(reached uint64) error {
		head = reached
		return nil
	}

	ctx, cancel := context.WithTimeout(context.Background(), n.timeout)
	defer cancel()

	var event message.ChainEvent
	var err error
	for event, err = range n.Client.FollowEvents(ctx, o) {
		break
	}

	if err != nil {
		filter, _ := json.Marshal(o.EventFilter) // has only texts
		n.failWait("the event "+string(filter), head, err)
	}
	return event
}

func (n *Network) failWait(subject string, height uint64, err error) {
	n.t.Helper()

	if errors.Is(err, context.DeadlineExceeded) {
		n.t.Fatalf("posnettest: %s did not come within %v, and the chain is at height %d: an idle chain needs Mine",
			subject, n.timeout, height)
	}
	n.t.Fatalf("posnettest: cannot wait for %s: %v", subject, err)
}
