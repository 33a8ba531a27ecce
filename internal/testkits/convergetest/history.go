package convergetest

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// snapshotBlocks is the distance of two snapshots. It is shorter than on a real chain, so that runs prune.
const snapshotBlocks = 50

// history moves the oldest block of each node: by pruning, by state sync and by backfill.
type history struct{ world *world }

// floor returns the oldest block within keepBlocks of a height.
func (h *history) floor(height uint64) uint64 {
	keepBlocks := uint64(*h.world.manifest.Spec.Storage.KeepBlocks)
	if keepBlocks == 0 {
		return 1
	}

	return height - min(height, keepBlocks) + 1
}

func (h *history) isArchive(i int) bool { return h.world.cluster.members[i].pod.revision.isArchive }

// floorOf returns the oldest block that a node keeps.
func (h *history) floorOf(i int) uint64 {
	if h.isArchive(i) {
		return 1
	}

	return h.floor(h.world.nodes[i].height)
}

func firstAfterSnapshot(height uint64) uint64 { return height - height%snapshotBlocks + 1 }

// oldestOf returns the oldest block of some nodes, or else the next one of the chain.
func (h *history) oldestOf(counts func(int) bool) uint64 {
	oldest := h.world.chain.height() + 1
	for k, n := range h.world.nodes[:h.world.user.usedNames] {
		if n.height > 0 && counts(k) {
			oldest = min(oldest, n.oldest)
		}
	}

	return oldest
}

func (h *history) offeredTo(i int) uint64 {
	return h.oldestOf(func(k int) bool { return k != i && h.world.isConnected(k) && h.world.isConnected(i) })
}

// wantedBy returns the oldest block that a node could get, and would keep.
func (h *history) wantedBy(i int) uint64 {
	return max(h.floorOf(i), h.offeredTo(i))
}

// catchUp is a second in which a node follows its peers.
func (h *history) catchUp(i int, newest uint64) {
	n := &h.world.nodes[i]
	if needsSnapshot := n.height < newest && n.height+1 < h.offeredTo(i); needsSnapshot {
		h.world.log("state sync", nodeNames[i])
		n.oldest = firstAfterSnapshot(newest)
	}

	n.height = newest
	n.oldest = max(n.oldest, firstAfterSnapshot(h.floorOf(i)-1))
	if h.isBackfilling(i) {
		n.oldest -= min(h.world.setup.backfillRate, n.oldest-h.wantedBy(i))
	}
}

func (h *history) isBackfilling(i int) bool {
	n := h.world.nodes[i]

	return h.world.setup.canBackfill && n.oldest > h.floorOf(i) && n.oldest > h.offeredTo(i)
}

func (h *history) report(i int, s *message.Status) {
	s.EarliestHeight = max(1, h.world.nodes[i].oldest)
	if h.isArchive(i) {
		s.Archive = &message.ArchiveStatus{}
	} else {
		s.KeepBlocks = uint64(*h.world.manifest.Spec.Storage.KeepBlocks)
	}
	if h.world.setup.canBackfill {
		s.Backfill = &message.Backfill{Active: h.isBackfilling(i)}
	}
}

// hasLastCopy reports whether only one node has some block within keepBlocks.
func (h *history) hasLastCopy(i int) bool {
	w := h.world
	first := max(w.nodes[i].oldest, h.floor(w.chain.height()))

	return first <= w.nodes[i].height && first < h.oldestOf(func(k int) bool { return k != i && w.cluster.members[k].hasSet() })
}

// isFetchedFrom reports whether some node backfills, and both it and another node were up when a decision was made.
func (h *history) isFetchedFrom(i int, d decision) bool {
	w := h.world
	for k := range w.user.usedNames {
		remains := k != i && findSpec(&d.manifest.Spec, nodeNames[k]) != nil
		if remains && h.isBackfilling(k) && w.wasUpBefore(k, d.polled) && w.wasUpBefore(i, d.polled) {
			return true
		}
	}

	return false
}

// hasLastArchive reports whether an archive, by its pod and by a manifest, has an older block than all other nodes.
func (h *history) hasLastArchive(i int, n *v1alpha1.PosNetwork) bool {
	w := h.world
	isArchive := h.isArchive(i) && w.cluster.settingsOf(&n.Spec, i).isArchive
	others := h.oldestOf(func(k int) bool { return k != i && w.cluster.members[k].hasSet() })

	return isArchive && w.nodes[i].height > 0 && w.nodes[i].oldest < others
}
