package testfault

import (
	"slices"

	"github.com/posnet/posnet/node/health/archive"
)

// Deletion returns the input of the rule for the last copy, for the nodes that the faults wipe. nodes are all nodes as they
// were observed, and head is the height of the chain.
func Deletion(faults []Fault, nodes []archive.Holder, head, keepBlocks uint64) archive.Deletion {
	links := Apply(faults, nil)
	wiped, stopped := Listed(faults, Wipe), Listed(faults, Stop)

	// Unlike votes, old blocks are not relayed.
	d := archive.Deletion{Head: head, KeepBlocks: keepBlocks, AreConnected: func(node, peer string) bool {
		return links.carries(node, peer) && links.carries(peer, node) && !slices.Contains(stopped, peer)
	}}

	for _, n := range nodes {
		if slices.Contains(wiped, n.Name) {
			d.Nodes = append(d.Nodes, n)
		} else {
			d.Peers = append(d.Peers, n)
		}
	}
	return d
}

// WipedArchive is an archive that a fault wipes.
type WipedArchive struct {
	Name string
	archive.Recovery
}

// WipedArchives returns what becomes of the blocks of each archive of a deletion.
func WipedArchives(d archive.Deletion) (wiped []WipedArchive) {
	for _, n := range d.Nodes {
		if n.KeepsAllBlocks() {
			wiped = append(wiped, WipedArchive{Name: n.Name, Recovery: d.Recovery(n)})
		}
	}
	return wiped
}
