package testfault

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/protocol/archive"
)

// WipedArchive is an archive that a fault wipes.
type WipedArchive struct {
	Name string
	archive.Recovery
}

// WipedArchives returns what becomes of the blocks of each archive that the faults wipe, given all nodes as they were
// observed. head is the height of the chain.
func WipedArchives(faults []Fault, nodes []archive.Node, head uint64) (wiped []WipedArchive) {
	links := Apply(faults, nil)
	killed := Listed(faults, Wipe, Stop)

	for _, n := range nodes {
		if !n.KeepsAllBlocks() || !slices.Contains(Listed(faults, Wipe), n.Name) {
			continue
		}

		// Unlike votes, old blocks are not relayed.
		peers := slices.DeleteFunc(slices.Clone(nodes), func(peer archive.Node) bool {
			isConnected := links.carries(n.Name, peer.Name) && links.carries(peer.Name, n.Name)
			return !isConnected || slices.Contains(killed, peer.Name)
		})
		wiped = append(wiped, WipedArchive{Name: n.Name, Recovery: archive.PlanRecovery(n, peers, head)})
	}
	return wiped
}

// CheckBlocks rejects a wipe that may delete the last copy of a block.
func CheckBlocks(wiped []WipedArchive) error {
	for _, w := range wiped {
		if len(w.Lost) > 0 {
			return fmt.Errorf("the others cannot restore %s after wipe, because it reaches no other archive with %v: "+
				"start or reconnect one, and let it catch up", w.Name, w.Lost[0])
		}
	}
	return nil
}
