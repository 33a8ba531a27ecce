package archive

import (
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// connectTime is how long a node may need after its start to learn what its peers offer.
	connectTime = 30 * time.Second
	// maxObstacleBytes limits a text that a node can choose freely.
	maxObstacleBytes = 120
)

// BackfillState is whether a node fetches the older blocks that it lacks.
type BackfillState string

// The states of backfill. The status of a PosNetwork has the first four.
const (
	Active  BackfillState = "Active"
	Blocked BackfillState = "Blocked" // it reports an obstacle, and keeps trying
	Idle    BackfillState = "Idle"    // it knows of no offer, which is also the case right after its start
	NoSpace BackfillState = "NoSpace" // its volume holds fewer blocks than it should keep

	Absent BackfillState = "Absent" // there is no node that could fetch the blocks
)

// Backfill is the state of backfill of a node.
type Backfill struct {
	State    BackfillState
	Obstacle string // with Blocked
}

// NewBackfill interprets the report of a node. A missing report counts as Idle, so that a deletion waits. See also LacksSpace.
func NewBackfill(report *message.Backfill, lacksSpace bool) Backfill {
	switch {
	case report == nil:
		return Backfill{State: Idle}
	case report.Active:
		return Backfill{State: Active}
	case lacksSpace:
		return Backfill{State: NoSpace}
	case report.Obstacle != "":
		return Backfill{State: Blocked, Obstacle: printable.Line(report.Obstacle, maxObstacleBytes)}
	}
	return Backfill{State: Idle}
}

// BackfillOf returns the state of backfill in the status of a node.
func BackfillOf(s *message.Status) Backfill { return NewBackfill(s.Backfill, LacksSpace(s)) }

// LacksSpace reports whether the volume of a node explains why it has fewer blocks than it should keep.
func LacksSpace(s *message.Status) bool {
	isShort := s.EarliestHeight > floor(s.Height, s.KeepBlocks)
	uptime := types.Time(s.Time).Std().Sub(types.Time(s.StartedAt).Std()) - s.Advanced()

	return isShort && isLowOnSpace(s.Disk) && uptime >= connectTime
}

func isLowOnSpace(d message.Disk) bool { return d.Free < min(d.Size/lowSpaceDivisor, lowSpaceBytes) }

// floor returns the oldest block within keepBlocks of a height. With keepBlocks 0, that is block 1.
func floor(height, keepBlocks uint64) uint64 {
	if keepBlocks == 0 || height <= keepBlocks {
		return 1
	}
	return height - keepBlocks + 1
}

// Holder is a node with its blocks. Of its Status, the rules use the two heights, KeepBlocks, Archive and Ready.
type Holder struct {
	Node
	LastOldest uint64 // replaces the oldest block in a missing Status; 0 counts as block 1
	Backfill   Backfill

	// ExecutedFrom is the oldest block that it has last reported with its events. 0 counts as block 1.
	ExecutedFrom uint64
}

// stored returns the blocks that a node has. One that does not respond may have all, unless its last report says otherwise.
func (h Holder) stored(head uint64) Range {
	if s := h.Status; s != nil {
		return Range{max(1, s.EarliestHeight), s.Height}
	}

	blocks := Range{max(1, h.LastOldest), head}
	if h.LastHeight > 0 {
		blocks.Last = h.LastHeight
	}
	return blocks
}
