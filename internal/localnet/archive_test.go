package localnet

import "testing"

// A removal can wait for long, and the user can revert it. Until then, the node must not restart and prune.
func TestLeavingArchiveKeepsItsBlocks(t *testing.T) {
	t.Parallel()

	const validators = "[{name: a, stake: 1}, {name: b, stake: 1}, {name: keeper, stake: 1, storage: {archive: true}}]"
	f := startTestNetwork(t, testManifest(t, validators, "  storage: {keepBlocks: 1000}\n"))
	f.mustDo(f.Stop("a")) // so that the removal waits

	// The second edit finds keeper in no manifest, as a later posnet up would.
	for _, stake := range []int64{1, 2} {
		spec := f.Manifest().Spec
		spec.Validators = spec.Validators[:2]
		spec.Validators[1].Stake = stake
		f.mustDo(f.Apply(&spec))

		if nodes := f.State().Nodes; len(nodes) != 3 || nodes[1].IsArchive || !nodes[2].IsArchive {
			t.Fatalf("the nodes are %+v", nodes)
		}
	}
}
