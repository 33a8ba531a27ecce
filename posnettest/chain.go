package posnettest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Mine makes a number of blocks without waiting for the builder rule, and returns the height of the last one. They
// include the records that wait in the pool of any online node, such as after Client.Submit.
func (n *Network) Mine(blocks int) uint64 {
	n.t.Helper()

	ctx, finish := n.begin()
	defer finish()

	var result struct{ Height uint64 }
	n.decode("mine", n.run(ctx, "mine", "--output=json", "--", strconv.Itoa(blocks)), &result)

	n.waitHeight(ctx, result.Height) // the node of Client may be cut off
	return result.Height
}

// errReached ends the loop of WaitHeight.
var errReached = errors.New("the height is reached")

// WaitHeight waits until the chain has a block. Later reads of Client include it.
func (n *Network) WaitHeight(height uint64) {
	n.t.Helper()

	ctx, finish := n.begin()
	defer finish()

	n.waitHeight(ctx, height)
}

func (n *Network) waitHeight(ctx context.Context, height uint64) {
	n.t.Helper()

	ctx, cancel := context.WithTimeout(ctx, n.nodes.timeout)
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
		n.failWait("block "+strconv.FormatUint(height, 10), Event{}, head, cmp.Or(context.Cause(ctx), err))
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

	ctx, finish := n.begin()
	defer finish()

	o := client.FollowEventsOptions{From: want.From}
	o.Validator, o.Account = want.Validator, want.Account
	if want.Kind != "" {
		o.Kinds = []message.EventKind{want.Kind}
	}

	head := max(want.From, 1) - 1
	n.waitHeight(ctx, head)
	o.OnHeight = func(reached uint64) error {
		head = reached
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, n.nodes.timeout)
	defer cancel()

	var event message.ChainEvent
	var err error
	for event, err = range n.Client.FollowEvents(ctx, o) {
		break
	}

	if err != nil {
		filter, _ := json.Marshal(o.EventFilter) // has only texts
		n.failWait("the event "+string(filter), want, head, cmp.Or(context.Cause(ctx), err))
	}
	return event
}

func (n *Network) failWait(subject string, want Event, height uint64, err error) {
	n.t.Helper()

	if errors.Is(err, context.DeadlineExceeded) {
		n.t.Fatalf("posnettest: %s did not come within %v, and the chain is at height %d: %s",
			subject, n.nodes.timeout, height, n.explainTimeout(want))
	}
	n.t.Fatalf("posnettest: cannot wait for %s: %v", subject, err)
}

// statusTimeout is the time after a failed wait in which a node can report its state for the error.
const statusTimeout = 10 * time.Second

func (e Event) needsStaking() bool {
	withoutStaking := []message.EventKind{"", message.EventJoin, message.EventRemoval, message.EventWeights}
	return e.Account.Kind != types.NoAccount || !slices.Contains(withoutStaking, e.Kind)
}

// explainTimeout advises mining only if a block can end the wait.
func (n *Network) explainTimeout(want Event) string {
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()

	var status message.Status
	err := n.Client.Read(ctx, func(ctx context.Context, c *client.Client) (err error) {
		status, err = c.Status(ctx)
		return err
	})

	var note string
	if want.Account.Kind != types.NoAccount {
		note = "; payments are no events: use Client.Follow or Client.History"
	}

	switch {
	case err != nil:
		return "no node responds"
	case want.needsStaking() && !status.Params.Staking.Enabled():
		return "such events need a network with staking" + note
	case status.Halt != nil:
		return status.Halt.Message + note
	case !status.Ready:
		return status.NotReadyReason + note
	}
	return "an idle chain needs Mine" + note
}
