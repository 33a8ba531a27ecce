package archive_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/health/archive"
)

// The chain has 3000 blocks.
func TestPlanRecovery(t *testing.T) {
	type nodes = []archive.Node
	const complete, keptElsewhere = "{true []}", "{false []}"
	lost := func(blocks string) string { return "{false [blocks " + blocks + "]}" }
	full := archiveWith(1, 3000)
	pruning := peerWith(2001, 3000, 1000)

	for name, tt := range map[string]struct {
		wiped archive.Node
		peers nodes
		want  string
	}{
		"another archive has all blocks":     {full, nodes{full}, complete},
		"it does not respond":                {full, nodes{stopped(3000), pruning}, lost("1 to 3000")},
		"it follows a silent peer":           {full, nodes{stopped(3000), full}, complete},
		"two archives have the same part":    {full, nodes{archiveWith(1, 9), archiveWith(1, 9), archiveWith(10, 3000)}, complete},
		"it lacks the first block":           {full, nodes{archiveWith(2, 3000)}, lost("1 to 1")},
		"it lags as usual":                   {full, nodes{archiveWith(1, 2980)}, complete},
		"it lags by more":                    {full, nodes{archiveWith(1, 2979)}, lost("2980 to 3000")},
		"it has no blocks":                   {full, nodes{archiveWith(101, 100)}, lost("1 to 3000")},
		"it has one block":                   {full, nodes{archiveWith(7, 7)}, lost("1 to 6 blocks 8 to 3000")},
		"a validator has the rest":           {full, nodes{pruning, archiveWith(1, 2500)}, complete},
		"but is about to prune some":         {full, nodes{pruning, archiveWith(1, 2499)}, lost("2500 to 3000")},
		"a validator has not pruned yet":     {full, nodes{peerWith(1, 3000, 100000)}, complete},
		"both archives began at a snapshot":  {archiveWith(500, 3000), nodes{archiveWith(500, 3000)}, keptElsewhere},
		"only a validator shares its blocks": {archiveWith(3000, 3000), nodes{pruning}, lost("3000 to 3000")},
		"the wiped one has no blocks":        {archiveWith(3001, 3000), nodes{pruning}, keptElsewhere},
		"the wiped one does not respond":     {stopped(3000), nodes{archiveWith(500, 3000)}, lost("1 to 499")},
	} {
		if got := fmt.Sprint(archive.PlanRecovery(tt.wiped, tt.peers, 3000)); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}
