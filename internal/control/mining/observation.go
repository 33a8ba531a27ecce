package mining

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// observation is the result of one poll of all nodes.
type observation []observedNode

type observedNode struct {
	Node
	status *message.Status // nil: it does not respond
}

func (o observation) responding() observation {
	return slices.DeleteFunc(slices.Clone(o), func(n observedNode) bool { return n.status == nil })
}

// following returns the responding nodes that get new blocks. Only their pools show which records still wait.
func (o observation) following() observation {
	return slices.DeleteFunc(o.responding(), func(n observedNode) bool { return liveness.GetsNoBlocks(n.status) })
}

func (o observation) height() (height uint64) {
	for _, n := range o.responding() {
		height = max(height, n.status.Height)
	}
	return height
}

// halt returns why the chain cannot grow; nil: a node with the newest block expects another one.
func (o observation) halt() error {
	err := errors.New("no node responds: start the validators")
	height := o.height()

	for _, n := range o.responding() {
		switch {
		case n.status.Height < height:
		case n.status.VolumeFull:
			err = n.lackOfSpace()
		case n.status.Halt == nil:
			return nil
		default:
			err = fmt.Errorf("the chain is halted: %s", n.status.Halt.Message)
		}
	}
	return err
}

// stallCause returns the likely reason why no block comes, although a node expects one.
func (o observation) stallCause() error {
	for _, n := range o.responding() {
		if n.status.VolumeFull {
			return n.lackOfSpace()
		}
	}
	return errors.New("see the status and the logs")
}

func (n observedNode) lackOfSpace() error {
	return fmt.Errorf("%s: %s", n.Name, n.status.NotReadyReason)
}

// absent returns the validators that the user keeps from voting. They would be jailed without mining, too.
func (o observation) absent() (keys []types.PublicKey) {
	for _, n := range o {
		if n.IsStopped || n.isCutOff() || n.isSilenced(len(o)-1) {
			keys = append(keys, n.Key)
		}
	}
	return keys[:min(len(keys), types.MaxValidators)]
}

// isImpaired reports whether a responding node may miss its turns for another reason than its speed.
func (n observedNode) isImpaired() bool {
	return n.status.Faults != nil || !n.status.Voting || n.status.VolumeFull
}

// isCutOff reports whether a fault keeps the blocks from a node.
func (n observedNode) isCutOff() bool { return n.status != nil && liveness.IsCutOff(n.status) }

// isSilenced reports whether a fault keeps the votes of a node from all its peers.
func (n observedNode) isSilenced(peers int) bool {
	if n.status == nil || n.status.Faults == nil {
		return false
	}
	return n.status.Faults.Withhold != nil || n.droppedLinks() >= max(peers, 1)
}

// canSendTo reports whether no fault drops the messages of a responding node to another one.
func (n observedNode) canSendTo(other observedNode) bool {
	sent, received := n.linkFault(other.Name), other.linkFault(n.Name)
	return !sent.Cut && !sent.Disconnected && !received.Disconnected
}

// linkFault returns the fault of a responding node for the link to a peer, or the zero value.
func (n observedNode) linkFault(peer string) message.LinkFault {
	if n.status.Faults == nil {
		return message.LinkFault{}
	}

	for _, l := range n.status.Faults.Links {
		if l.Validator == peer {
			return l
		}
	}
	return message.LinkFault{}
}

func (n observedNode) droppedLinks() (count int) {
	if n.status.Faults == nil {
		return 0
	}

	for _, l := range n.status.Faults.Links {
		if l.Disconnected || l.Cut {
			count++
		}
	}
	return count
}
