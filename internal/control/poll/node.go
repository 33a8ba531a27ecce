package poll

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Node is what the polls have found out about a target.
type Node struct {
	// Status is nil if the node does not respond or has the wrong identity. After one timeout, it is the previous one.
	conditions.Node
	Key      types.PublicKey
	Instance string

	State    State             // by its own report
	Standing liveness.Standing // by those of all nodes
	Err      error             // Status is nil because of this failed request
	Mismatch string            // Status is nil because another node responds at this address; says which

	// OldestBlock is the oldest one that this process of the node was seen to have. It is nil until one is known.
	OldestBlock *message.Winner

	timeouts int // of the last polls, in a row
	history  conditions.NodeHistory
}

func newNode(t Target) *Node {
	node := conditions.Node{Name: t.Name, Stake: t.Stake, Address: t.Address}
	return &Node{Node: node, Key: t.Key, Instance: t.Instance}
}

func (n *Node) is(t Target) bool {
	return n.Name == t.Name && n.Key == t.Key && n.Address == t.Address && n.Instance == t.Instance
}

// Ask requests the status of a node, and the winners if it has new blocks. It records the outcome in n, and returns
// the error of a failed request.
func (p *Poller) Ask(ctx context.Context, n *Node, c Client) error {
	status, err := c.Status(ctx)
	if err != nil {
		n.Fail(err)
		return err
	}

	winners := n.Winners
	if n.Status == nil || n.Status.HeadHash != status.HeadHash {
		if winners, err = p.fetchWinners(ctx, c, status.Height); err != nil {
			n.Fail(err)
			return err
		}
	}

	if n.Status == nil { // those from before a timeout are outdated
		n.Blocks = nil
	}

	n.OldestBlock = n.findOldestBlock(ctx, c, &status, winners)
	n.timeouts, n.Err = 0, nil
	n.Status, n.Winners = &status, winners
	if n.Mismatch = n.findMismatch(&status, p.network.ID); n.Mismatch != "" {
		n.forget()
	}

	return nil
}

// Fail records that a node cannot be asked, for example because no connection can be made.
func (n *Node) Fail(err error) {
	if n.timeouts++; !IsTimeout(err) {
		n.timeouts = 0
	}

	if n.timeouts == 1 && n.Status != nil {
		return // its state is unknown, and the previous status is the best estimate
	}

	n.Err, n.Mismatch = err, ""
	if !IsTimeout(err) {
		n.forget()
		return
	}

	// A slow node still has its blocks, so a fork does not end with its responses.
	blocks := n.BlockHashes()
	n.forget()
	n.Blocks = blocks
}

// HasTimedOut reports whether the last poll of the node has timed out. Status is then nil, or that of an earlier poll.
func (n *Node) HasTimedOut() bool { return n.timeouts > 0 }

// knownHeight returns the height of the newest block that the node is known to have.
func (n *Node) knownHeight() (height uint64) {
	if n.Status != nil {
		return n.Status.Height
	}

	for h := range n.Blocks {
		height = max(height, h)
	}
	return height
}

func (n *Node) forget() {
	n.Status, n.Winners, n.Blocks = nil, nil, nil
	n.OldestBlock = nil
}

// findMismatch returns why a status is not that of this node; empty: it is.
func (n *Node) findMismatch(s *message.Status, network types.Hash) string {
	switch {
	case s.NetworkID != network:
		return fmt.Sprintf("the node at %s, the address of %s, belongs to network %s (id %s) instead of this one (%s)",
			n.Address, n.Name, s.Network, s.NetworkID.Short(), network.Short())
	case s.Key != n.Key:
		return fmt.Sprintf("the node at %s, the address of %s, is validator %s with key %s instead of %s",
			n.Address, n.Name, s.Name, s.Key.Short(), n.Key.Short())
	}

	return ""
}

// IsTimeout reports whether a request failed because its deadline passed.
func IsTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}
