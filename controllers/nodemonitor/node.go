package nodemonitor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/node/rpc/message"
)

// readBufferBytes of a connection: enough for a status. Larger responses take more reads.
const readBufferBytes = 2 << 10

// node is one node with its connection.
type node struct {
	Node    // result of the last poll
	client  *client.Client
	history conditions.NodeHistory
	faults  message.Faults // that were ordered last

	timedOut bool // the last poll timed out; Status can be from the previous one
}

func newNode(t Target) *node {
	return &node{Node: Node{Node: conditions.Node{Name: t.Name, Stake: t.Stake, Address: t.Address}, Key: t.Key, Pod: t.Pod}}
}

func (p *Poller) pollNode(ctx context.Context, n *node) {
	ctx, cancel := context.WithTimeout(ctx, p.timeout())
	defer cancel()
	status, winners, err := p.fetchStatus(ctx, n)
	n.Issue, n.WrongIdentity = "", err == nil
	isSecondTimeout := n.timedOut
	n.timedOut = isTimeout(err)
	n.Unknown = n.timedOut && !isSecondTimeout
	switch {
	case n.Unknown && n.Status != nil:
		p.disconnect(n)
		return // the host may be busy: only a second timeout means that the node is offline
	case err != nil:
		n.Issue = fmt.Sprintf("%s does not respond: %s", n.Name, p.rootCause(err))
		p.disconnect(n)
	case status.NetworkID != p.network.ID:
		n.Issue = fmt.Sprintf("the node at %s, the address of %s, belongs to network %s (id %s) instead of this one (%s)",
			n.Address, n.Name, status.Network, status.NetworkID.Short(), p.network.ID.Short())
	case status.Key != n.Key:
		n.Issue = fmt.Sprintf("the node at %s, the address of %s, is validator %s with key %s instead of %s", n.Address, n.Name, status.Name, status.Key.Short(), n.Key.Short())
	default:
		p.renewFaults(ctx, n, &status)
		n.Status, n.Winners, n.WrongIdentity = &status, winners, false
		return
	}
	n.Status, n.Winners, n.Blocks = nil, nil, nil
}

// minFaultSeconds is the remaining duration below which faults are renewed. They last for so long if
// this process ends, and must not end before another one continues the test.
const minFaultSeconds = 27

// renewFaults orders the desired faults of a node, and ends those that it ordered before. Errors have
// no effect: the status contains the actual faults, and the next poll tries again.
func (p *Poller) renewFaults(ctx context.Context, n *node, status *message.Status) {
	want, isDesired := p.network.Faults[n.Name]
	// The faults of a tested network can also be from before this process started.
	isOrdered := n.faults.Test != "" || p.network.IsTested && status.Faults != nil
	switch {
	case !isDesired && !isOrdered:
		return
	case isDesired && reflect.DeepEqual(want, n.faults) && status.Faults != nil && status.Faults.SecondsLeft >= minFaultSeconds:
		return
	}
	order := want
	order.Duration = message.MaxFaultDuration
	result, err := n.client.SetFaults(ctx, p.network.Authority, order)
	if err != nil {
		return
	}
	n.faults = want
	if status.Faults = nil; isDesired {
		status.Faults = &result
	}
}

// fetchStatus requests the status, and the winners if there are new blocks.
func (p *Poller) fetchStatus(ctx context.Context, n *node) (s message.Status, winners []message.Winner, err error) {
	if err = p.connect(ctx, n); err != nil {
		return s, nil, err
	}
	if s, err = n.client.Status(ctx); err != nil {
		return s, nil, err
	}
	if n.Status != nil && n.Status.HeadHash == s.HeadHash {
		return s, n.Winners, nil
	}
	count := uint64(v1alpha1.MaxWinners)
	if p.options.Trusted {
		count = min(max(count, s.Height-min(s.Height, p.confirmedHeight)), message.MaxWinners)
	}
	winners, err = n.client.Winners(ctx, int(count))
	// Blocks that were committed between the two responses belong to the next poll.
	return s, slices.DeleteFunc(winners, func(w message.Winner) bool { return w.Height > s.Height }), err
}

func (p *Poller) connect(ctx context.Context, n *node) error {
	if n.client != nil && n.client.Err() == nil {
		return nil
	}
	p.disconnect(n)
	c, err := client.Dial(ctx, n.Address, client.Options{ReadBuffer: readBufferBytes, Limits: p.limits(statusLimits)})
	if err != nil {
		return err
	}
	n.client = c
	if p.options.OnDisconnect != nil {
		p.wg.Go(func() {
			if <-c.Done(); !errors.Is(c.Err(), client.ErrClosed) {
				p.options.OnDisconnect()
			}
		})
	}
	return nil
}

func (p *Poller) disconnect(n *node) {
	if n.client != nil {
		p.wg.Go(n.client.Close) // which may take a second
		n.client = nil
	}
}

func isTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}

// rootCause returns an error without the parts that differ between attempts, such as ports, so
// that the status does not change with each of them.
func (p *Poller) rootCause(err error) string {
	if isTimeout(err) {
		return fmt.Sprintf("timeout after %v", p.timeout())
	}
	for {
		cause := errors.Unwrap(err)
		if cause == nil {
			return err.Error()
		}
		err = cause
	}
}
