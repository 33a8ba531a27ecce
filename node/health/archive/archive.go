// Package archive protects the history of a chain.
//
// Before a move, a wipe, a replacement or a removal deletes the data of a node, PlanDeletion finds the blocks that no other
// node stores. Guard turns that result into a decision to proceed, wait or refuse.
//
// Warnings finds the archive nodes that lack blocks which their peers have pruned, or will soon prune.
package archive

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// An archive only grows, so it gets an early warning: when less than a third of its volume and less than 2 GiB are free.
	lowSpaceDivisor, lowSpaceBytes = 3, 2 << 30
	// A node that prunes can stay at any size. It gets a warning when less than a sixth of its volume and less than 1 GiB are free.
	prunedLowSpaceDivisor, prunedLowSpaceBytes = 6, 1 << 30
	// maxUsualLag is the number of blocks by which healthy nodes can differ in one poll.
	maxUsualLag = 20
)

// Node is any node of a network.
type Node struct {
	Name       string
	Status     *message.Status // nil: it does not respond
	IsArchive  bool            // by the manifest
	LastHeight uint64          // replaces the height in a missing Status; 0: unknown
}

// KeepsAllBlocks reports whether the node is an archive, by the manifest or by its status.
func (n Node) KeepsAllBlocks() bool {
	return n.IsArchive || (n.Status != nil && n.Status.Archive != nil)
}

// Kind is the kind of a Warning. A greater one is more urgent.
type Kind int

// The kinds of warnings.
const (
	Behind   Kind = iota // its peers are about to prune blocks that it lacks
	Stranded             // they have pruned them
)

// Warning is a risk for the history of an archive.
type Warning struct {
	Node    string
	Kind    Kind
	Message string // with the name of the node and the remedy
}

// ExplainGap describes an archive that cannot fetch a range of blocks. Nodes keep all blocks by default, so the text names
// no setting.
func ExplainGap(from, to uint64) string {
	return fmt.Sprintf("the node lacks blocks %d to %d, which its reachable peers have pruned: start a node that has them; "+
		"or, to give up its history, delete its data directory", from, to)
}

// LowOnSpace returns the responding nodes whose volumes run short, well before they reject records.
func LowOnSpace(nodes []Node) (low []Node) {
	for _, n := range nodes {
		if n.Status == nil {
			continue
		}

		d := n.Status.Disk
		isNearlyFull := d.Free < min(d.Size/prunedLowSpaceDivisor, prunedLowSpaceBytes)
		if isNearlyFull || (n.KeepsAllBlocks() && isLowOnSpace(d)) {
			low = append(low, n)
		}
	}
	return low
}

// DiskWarnings returns a line for each disk and for each storage.size that runs short. The nodes must run on one host. Disks
// of equal size count as the same disk: the free space cannot identify a disk, because it changes between polls.
func DiskWarnings(nodes []Node) (lines []string) {
	isReported := map[message.Disk]bool{}
	for _, n := range LowOnSpace(nodes) {
		d := n.Status.Disk
		limit := message.Disk{Size: d.Size, Bounded: d.Bounded}
		if isReported[limit] {
			continue
		}
		isReported[limit] = true

		format := "the disk of %s has %d of %d MiB free, and nodes stop on a full disk: free some space, or enlarge it"
		if d.Bounded {
			format = "%s has %d of %d MiB free, and a node that runs short rejects records, and then stops: raise its storage.size"
		}
		lines = append(lines, fmt.Sprintf(format, n.Name, d.Free>>20, d.Size>>20))
	}
	return lines
}

// Warnings returns the warnings about the archives of a network, the most urgent first.
func Warnings(nodes []Node) []Warning {
	var warnings []Warning
	for _, n := range nodes {
		if !n.KeepsAllBlocks() {
			continue
		}

		if kind, text := checkBlocks(n, nodes); text != "" {
			warnings = append(warnings, Warning{n.Name, kind, n.Name + ": " + text})
		}
	}

	slices.SortStableFunc(warnings, func(a, b Warning) int { return cmp.Compare(b.Kind, a.Kind) })
	return warnings
}

// checkBlocks compares an archive with the nodes that are ahead of it. The text is empty if there is no risk.
func checkBlocks(n Node, nodes []Node) (kind Kind, text string) {
	height, remedy := n.LastHeight, "start it now"
	if s := n.Status; s != nil {
		if s.Archive.IsStranded() {
			return Stranded, ExplainGap(s.Height+1, s.Archive.MissingTo)
		}
		height, remedy = s.Height, "check its volume and its connections now"
	}
	if hasNoBlocks := height == 0 || (n.Status != nil && n.Status.EarliestHeight > height); hasNoBlocks {
		return 0, ""
	}

	var best *message.Status // of the peer with the oldest blocks
	for _, peer := range nodes {
		switch s := peer.Status; {
		case s == nil || s.Height <= height:
		case peer.keepsForNow(height + 1):
			return 0, ""
		case best == nil || s.EarliestHeight < best.EarliestHeight:
			best = s
		}
	}

	switch {
	case best == nil:
		return 0, ""
	case best.EarliestHeight > height+1:
		return Stranded, ExplainGap(height+1, best.EarliestHeight-1)
	}
	return Behind, fmt.Sprintf("the archive lacks blocks %d to %d, which its peers will soon prune: %s", height+1, best.Height, remedy)
}

// keepsForNow reports whether a responding node will not prune a block soon: the block is in the newer half of the blocks
// that the node keeps. With keepBlocks 1000, block 100 is at risk from height 600 on.
func (n Node) keepsForNow(height uint64) bool {
	s := n.Status
	if s.EarliestHeight > height {
		return false
	}

	window := s.KeepBlocks
	if s.EarliestHeight > 1 { // storage.maxBytes may hold fewer blocks
		stored := s.Height + 1 - s.EarliestHeight
		window = min(cmp.Or(window, stored), stored)
	}
	return n.KeepsAllBlocks() || window == 0 || s.Height-height < max(window/2, maxUsualLag)
}
