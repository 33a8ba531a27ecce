package archive_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/rpc/message"
)

// archiveWith returns an archive that responds, and has a range of blocks.
func archiveWith(earliest, head uint64) archive.Node {
	return archive.Node{Name: "a", Status: &message.Status{EarliestHeight: earliest, Height: head, Archive: &message.ArchiveStatus{}}}
}

func peerWith(earliest, head, keepBlocks uint64) archive.Node {
	return archive.Node{Name: "p", Status: &message.Status{EarliestHeight: earliest, Height: head, KeepBlocks: keepBlocks}}
}

func stopped(lastHeight uint64) archive.Node {
	return archive.Node{Name: "a", IsArchive: true, LastHeight: lastHeight}
}

func TestWarningsAboutBlocks(t *testing.T) {
	type nodes = []archive.Node
	behind := func(blocks, remedy string) []archive.Warning {
		text := "a: the archive lacks blocks " + blocks + ", which its peers will soon prune: " + remedy
		return []archive.Warning{{Node: "a", Kind: archive.Behind, Message: text}}
	}
	stranded := func(from, to uint64) []archive.Warning {
		return []archive.Warning{{Node: "a", Kind: archive.Stranded, Message: "a: " + archive.ExplainGap(from, to)}}
	}
	const check = "check its volume and its connections now"

	a := archiveWith(1, 99) // it needs block 100
	reportsGap := archiveWith(1, 99)
	reportsGap.Status.Archive.MissingTo = 150

	for name, c := range map[string]struct {
		nodes nodes
		want  []archive.Warning
	}{
		"in the newer half of the peer's blocks": {nodes{a, peerWith(1, 599, 1000)}, nil},
		"in the older half":                      {nodes{a, peerWith(1, 600, 1000)}, behind("100 to 600", check)},
		"the peer's earliest block":              {nodes{a, peerWith(100, 1099, 1000)}, behind("100 to 1099", check)},
		"the peer has pruned it":                 {nodes{a, peerWith(101, 1100, 1000)}, stranded(100, 100)},
		"the archive is listed last":             {nodes{peerWith(101, 1100, 1000), a}, stranded(100, 100)},
		"the archive reports the gap":            {nodes{reportsGap}, stranded(100, 150)},

		"the usual lag":                      {nodes{a, peerWith(1, 119, 30)}, nil},
		"more than that":                     {nodes{a, peerWith(1, 120, 30)}, behind("100 to 120", check)},
		"the usual lag, but the peer pruned": {nodes{a, peerWith(101, 105, 5)}, stranded(100, 100)},
		"the peer's earliest, but recent":    {nodes{a, peerWith(100, 105, 6)}, nil},

		"newer half of a small volume":    {nodes{a, peerWith(50, 149, 1000)}, nil},
		"older half of a small volume":    {nodes{a, peerWith(51, 150, 1000)}, behind("100 to 150", check)},
		"a peer without a known limit":    {nodes{a, peerWith(1, 5000, 0)}, nil},
		"it has begun to prune":           {nodes{a, peerWith(2, 5000, 0)}, behind("100 to 5000", check)},
		"another archive has the block":   {nodes{a, peerWith(101, 5000, 1000), archiveWith(100, 5000)}, nil},
		"another archive began later":     {nodes{a, archiveWith(101, 5000)}, stranded(100, 100)},
		"the peer with the oldest counts": {nodes{a, peerWith(300, 900, 600), peerWith(200, 900, 700), peerWith(250, 900, 650)}, stranded(100, 199)},

		"no peer is ahead":             {nodes{a, peerWith(99, 99, 1), {Name: "p"}}, nil},
		"a level peer does not help":   {nodes{a, peerWith(1, 99, 0), peerWith(200, 900, 700)}, stranded(100, 199)},
		"a node that prunes is behind": {nodes{peerWith(1, 99, 1000), peerWith(200, 900, 700)}, nil},

		"a stopped archive":           {nodes{stopped(99), peerWith(1, 600, 1000)}, behind("100 to 600", "start it now")},
		"its height is unknown":       {nodes{stopped(0), peerWith(200, 900, 700)}, nil},
		"an archive at the genesis":   {nodes{archiveWith(1, 0), peerWith(200, 900, 700)}, nil},
		"right after a state sync":    {nodes{archiveWith(100, 99), peerWith(200, 900, 700)}, nil},
		"with one block after a sync": {nodes{archiveWith(99, 99), peerWith(200, 900, 700)}, stranded(100, 199)},
	} {
		if got := archive.Warnings(c.nodes); !slices.Equal(got, c.want) {
			t.Errorf("%s:\n got %v\nwant %v", name, got, c.want)
		}
	}
}

func TestWarningsAboutSpace(t *testing.T) {
	const mib, gib = 1 << 20, 1 << 30

	for name, c := range map[string]struct {
		node  archive.Node
		disk  message.Disk
		warns bool
	}{
		"a third is free":         {archiveWith(1, 9), message.Disk{Size: 300 * mib, Free: 100 * mib}, false},
		"less than a third":       {archiveWith(1, 9), message.Disk{Size: 300 * mib, Free: 100*mib - 1}, true},
		"2 GiB of a large volume": {archiveWith(1, 9), message.Disk{Size: 100 * gib, Free: 2 * gib}, false},
		"less than 2 GiB":         {archiveWith(1, 9), message.Disk{Size: 100 * gib, Free: 2*gib - 1}, true},
		"an unknown volume":       {archiveWith(1, 9), message.Disk{}, false},

		"a pruning node with a sixth":    {peerWith(1, 9, 5), message.Disk{Size: 300 * mib, Free: 50 * mib}, false},
		"it has less":                    {peerWith(1, 9, 5), message.Disk{Size: 300 * mib, Free: 50*mib - 1}, true},
		"it has 1 GiB of a large volume": {peerWith(1, 9, 5), message.Disk{Size: 100 * gib, Free: gib}, false},
		"it has less than 1 GiB":         {peerWith(1, 9, 5), message.Disk{Size: 100 * gib, Free: gib - 1}, true},
	} {
		c.node.Status.Disk = c.disk
		got := archive.LowOnSpace([]archive.Node{stopped(9), c.node})

		if warns := len(got) > 0; warns != c.warns {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestOneWarningForEachDisk(t *testing.T) {
	var nodes []archive.Node
	for _, disk := range []message.Disk{{Size: 900, Free: 10}, {Size: 900, Free: 11}, {Size: 600, Free: 10}, {Size: 300, Free: 200}} {
		n := archiveWith(1, 9)
		n.Status.Disk = disk
		nodes = append(nodes, n)
	}

	if got := archive.DiskWarnings(nodes); len(got) != 2 {
		t.Errorf("two disks run short, and the warnings are %q", got)
	}
}

func TestMostUrgentWarningIsFirst(t *testing.T) {
	got := archive.Warnings([]archive.Node{archiveWith(60, 99), stopped(10), peerWith(150, 900, 750), peerWith(50, 900, 850)})
	want := []string{"lacks blocks 11 to 49", "lacks blocks 100 to 900"}

	if !slices.EqualFunc(got, want, func(w archive.Warning, text string) bool { return strings.Contains(w.Message, text) }) {
		t.Errorf("got %v, want %q", got, want)
	}
}
