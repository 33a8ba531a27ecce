package endpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// maxNoteBytes limits a line with the text of a node, which may be untrusted.
const maxNoteBytes = 900

// NoteLag writes a line if other nodes may have blocks that this one lacks. The result of a query can then be outdated.
func (c *Connection) NoteLag(w io.Writer) {
	reason := lagReason(c.Node)
	if reason == "" && c.isSlowed() {
		reason = "a fault delays its messages"
	}

	if reason != "" {
		note := fmt.Sprintf("node %s has block %d, and may lack newer ones: %s", c.Node.Name, c.Node.Height, reason)
		fmt.Fprintln(w, printable.Line(note, maxNoteBytes))
	}
}

// CheckCurrent returns an error with exit code 3 if the node itself says that it is cut off or not ready. A query prints its
// result first: if no node is ready, as on a full disk, that is the only way to read the accounts.
func (c *Connection) CheckCurrent() error {
	if err := c.CheckNotCutOff(); err != nil || c.Node.Ready {
		return err
	}
	return usage.Unknown(errors.New("the result may be outdated, because the node is not ready: try again, or use another node"))
}

// CheckNotCutOff returns an error with exit code 3 if the chain may continue without the node. A halted chain is no such
// case, because no node has newer blocks.
func (c *Connection) CheckNotCutOff() error {
	if !isCutOff(c.Node) {
		return nil
	}
	return usage.Unknown(errors.New("the state of the node may be outdated, because a fault cuts it off: end the fault, or use another node"))
}

func isCutOff(s message.Status) bool { return s.Halt != nil && s.Halt.Reason == message.HaltCutOff }

func lagReason(s message.Status) string {
	switch {
	case !s.Ready:
		return s.NotReadyReason
	case isCutOff(s):
		return s.Halt.Message
	case !quorum.IsReached(s.OnlineStake, s.TotalStake): // a node cannot tell stopped validators from a partition
		return fmt.Sprintf("it reaches only %d of %d stake", s.OnlineStake, s.TotalStake)
	}

	return ""
}

// isSlowed reports whether a fault delays links without which the node may reach no quorum.
func (c *Connection) isSlowed() bool {
	if !nodestatus.HasDelay(c.Node.Faults) {
		return false
	}

	ctx, cancel := context.WithTimeout(context.Background(), remedyTimeout)
	defer cancel()

	set, err := c.Validators(ctx, 0)
	if err != nil {
		return true
	}

	promptStake := c.Node.OnlineStake
	for _, v := range set.Validators {
		isDelayed := func(l message.LinkFault) bool { return l.Validator == v.Name && l.Delay > 0 }
		if v.Online && slices.ContainsFunc(c.Node.Faults.Links, isDelayed) {
			promptStake -= min(promptStake, v.EffectiveStake)
		}
	}
	return !quorum.IsReached(promptStake, c.Node.TotalStake)
}
