package archive

import "slices"

// Deletion is the end of the data of some nodes: a move, a wipe, a replacement or a removal.
type Deletion struct {
	Nodes []Holder // whose data is about to go
	Peers []Holder // which keep theirs

	Head       uint64 // the height of the chain, unless a node reports a greater one
	KeepBlocks uint64 // of the spec; 0 keeps all

	// AreConnected reports whether one of Nodes can exchange blocks with a peer. Without it, all can.
	AreConnected func(node, peer string) bool
}

// PlanDeletion is the rule for the last copy of a block. It finds the blocks within keepBlocks that no peer has, and those
// of an archive that no other archive has. Each gap says whether a peer may still fetch it.
//
// For example, at height 6000 with keepBlocks 1000, let the node begin at block 3000, and its peers at 5501. The gap is
// 5001 to 5500. The blocks below it are not protected, so it does not matter that nodes prune them at different times.
//
// Less knowledge never permits more: a peer that does not respond has no blocks.
func PlanDeletion(d Deletion) Verdict {
	d = d.observed()

	var gaps Verdict
	for _, node := range d.Nodes {
		gaps = slices.Concat(gaps, d.archivedGaps(node), d.recentGaps(node))
	}
	return gaps
}

// observed returns the deletion with the peers that respond, and with the greatest height that a node reports.
func (d Deletion) observed() Deletion {
	d.Peers = responding(d.Peers)
	d.Head = max(d.Head, greatestHeight(d.Nodes), greatestHeight(d.Peers))
	return d
}

// Recovery returns what one of the nodes gets back if it is an archive.
func (d Deletion) Recovery(node Holder) Recovery {
	var peers []Node
	for _, peer := range d.connectedPeers(node) {
		peers = append(peers, peer.Node)
	}
	return PlanRecovery(node.Node, peers, d.Head)
}

func (d Deletion) archivedGaps(node Holder) (gaps []Gap) {
	if !node.KeepsAllBlocks() {
		return nil
	}

	archives := slices.DeleteFunc(d.connectedPeers(node), func(peer Holder) bool { return !peer.KeepsAllBlocks() })
	first, last := node.stored(d.Head).First, d.settledHeight()

	for _, lost := range d.Recovery(node).Lost {
		if blocks := (Range{max(lost.First, first), min(lost.Last, last)}); blocks.size() > 0 {
			gap := newGap(node.Name, blocks, archives)
			gap.IsArchived = d.KeepBlocks > 0
			gaps = append(gaps, gap)
		}
	}
	return gaps
}

// recentGaps returns the gaps within keepBlocks.
func (d Deletion) recentGaps(node Holder) (gaps []Gap) {
	if isCovered := d.KeepBlocks == 0 && node.KeepsAllBlocks(); isCovered { // by archivedGaps
		return nil
	}

	stored := node.stored(d.Head)
	first := floor(d.Head, d.KeepBlocks)
	protected := Range{max(stored.First, first), min(stored.Last, d.settledHeight())}

	var copies []Range
	for _, peer := range d.Peers {
		copies = append(copies, peer.stored(d.Head))
	}

	for _, blocks := range protected.without(copies) {
		gaps = append(gaps, newGap(node.Name, blocks, d.connectedPeers(node)))
	}
	return gaps
}

// settledHeight returns the newest block that a peer must have. One that follows the chain is about to get the later ones.
func (d Deletion) settledHeight() uint64 {
	if len(d.Peers) == 0 {
		return d.Head
	}

	best := d.Peers[0].Status
	for _, peer := range d.Peers {
		if peer.Status.Height > best.Height {
			best = peer.Status
		}
	}

	// A node that has just started without data can be ready before it knows of any block.
	if followsChain := d.Head-best.Height <= maxUsualLag || (best.Ready && best.Height > 0); followsChain {
		return best.Height
	}
	return d.Head
}

func (d Deletion) connectedPeers(node Holder) []Holder {
	return slices.DeleteFunc(responding(d.Peers), func(peer Holder) bool {
		return d.AreConnected != nil && !d.AreConnected(node.Name, peer.Name)
	})
}

func responding(holders []Holder) []Holder {
	return slices.DeleteFunc(slices.Clone(holders), func(h Holder) bool { return h.Status == nil })
}

// PlanRestoration returns the older blocks that the nodes of a deletion have yet to get back, given a later state of all
// nodes. A node is restored when it has the blocks that it should keep, as far as a peer offers them.
func PlanRestoration(d Deletion) (gaps Verdict) {
	for _, node := range responding(d.Nodes) {
		stored := node.stored(d.Head)

		offered := stored.First
		for _, peer := range d.connectedPeers(node) {
			if blocks := peer.stored(d.Head); blocks.Last+1 >= stored.First { // backfill leaves no holes
				offered = min(offered, blocks.First)
			}
		}

		first := floor(stored.Last, d.KeepBlocks)
		if node.KeepsAllBlocks() {
			first = 1
		}
		if missing := (Range{max(first, offered), stored.First - 1}); missing.size() > 0 {
			gaps = append(gaps, newGap(node.Name, missing, []Holder{node}))
		}
	}
	return gaps
}
