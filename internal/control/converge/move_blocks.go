package converge

import (
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/protocol/archive"
)

// blockCopies compares the blocks of a node with those that remain if its volume is lost.
type blockCopies struct {
	state  *State
	node   Validator
	isUp   func(Validator) bool
	others []Validator // that are up
}

func newBlockCopies(s *State, v Validator, isUp func(Validator) bool) blockCopies {
	others := slices.DeleteFunc(slices.Clone(s.Validators), func(other Validator) bool { return other.Name == v.Name || !isUp(other) })

	return blockCopies{state: s, node: v, isUp: isUp, others: others}
}

// obstacle returns which blocks only this node has, or nil if its volume may go.
func (c blockCopies) obstacle() *obstacle {
	r := c.state.replacement(c.node, c.isUp)

	// A peer that restarts or moves is back soon.
	mayReturn := len(c.others) < len(c.state.Validators)-1

	if len(c.state.Validators) == 1 {
		const remedy = "add a node. If the chain may be lost with the disk, set spec.disruption.replaceOnDrain to false"
		return &obstacle{cause: "no other node has the chain", remedy: remedy}
	}
	if !r.LeavesCopy() {
		return routine("no other node that is online has the chain", adviseOnRepair)
	}
	if lost := r.LostBlocks(); len(lost) > 0 {
		return &obstacle{
			cause:     fmt.Sprintf("no other archive that is online has %s", lost[0]),
			remedy:    "let another archive fetch them, or give them up by turning its storage.archive off",
			isRoutine: mayReturn || c.isBackfilling(),
		}
	}

	// Nodes of release 0.5.0 never fetch older blocks, so no wait would help.
	canBackfill := slices.ContainsFunc(c.others, func(v Validator) bool { return v.Backfill != nil })
	if blocks := c.unshared(); blocks != nil && canBackfill {
		return &obstacle{
			cause:     fmt.Sprintf("no other node that is online has %s%s", blocks, c.explainBackfill()),
			remedy:    "let another node fetch them, or give them up with a lower storage.keepBlocks",
			isRoutine: mayReturn || c.isBackfilling(),
		}
	}

	return nil
}

// unshared returns the blocks within keepBlocks that only this node has, or nil. For example, at height 6000 with
// keepBlocks 1000, let this node begin at block 3000, and the others at 5501. The result is 5001 to 5500.
func (c blockCopies) unshared() *archive.Range {
	head := c.head()
	blocks := archive.Range{First: max(1, c.node.OldestBlock), Last: head}
	if keep := uint64(ptr.Deref(c.state.Spec.Storage.KeepBlocks, 0)); keep > 0 && head > keep {
		blocks.First = max(blocks.First, head-keep+1)
	}

	for _, other := range c.others {
		blocks.Last = min(blocks.Last, max(1, other.OldestBlock)-1)
	}

	if !c.node.HasRun || blocks.First > blocks.Last {
		return nil
	}
	return &blocks
}

func (c blockCopies) head() (height uint64) {
	for _, v := range c.others {
		height = max(height, v.Height)
	}

	return height
}

func (c blockCopies) isBackfilling() bool {
	return slices.ContainsFunc(c.others, func(v Validator) bool { return v.Backfill.IsActive() })
}

// explainBackfill returns a remark if a node has said why it does not fetch old blocks.
func (c blockCopies) explainBackfill() string {
	const maxBytes = 120 // a node can report any text

	for _, v := range c.others {
		if v.Backfill != nil && v.Backfill.Obstacle != "" {
			return fmt.Sprintf(" (%s reports: %s)", v.Name, printable.Line(v.Backfill.Obstacle, maxBytes))
		}
	}
	return ""
}
