package faults_test

import (
	"flag"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

var (
	volumeMiB = flag.Int("volume-mib", 64, "size of the volumes of TestDiskSpace; the default is the smallest storage.size")
	oldNode   = flag.String("old-node", "", "node program of release 0.2.0, which TestDiskSpace lets fill a volume")
)

func TestDiskSpace(t *testing.T) {
	binary, err := processes.Build(t.Context(), "node", t.TempDir(), "failpoints")
	if err != nil {
		t.Fatal(err)
	}

	// With one transfer in each block, keepBlocks take about 6 MiB.
	pruning := func(spec *v1alpha1.PosNetworkSpec) {
		spec.Storage.KeepBlocks = new(int64(config.MinKeepBlocks))
		spec.Builder.MaxRecords = 1
	}
	smallTransfers := func(spec *v1alpha1.PosNetworkSpec) {
		pruning(spec)
		spec.Builder.MaxRecords = 8
	}
	keepsTooMany := func(spec *v1alpha1.PosNetworkSpec) { spec.Storage.KeepBlocks = new(int64(100_000)) }
	largeBlocks := func(spec *v1alpha1.PosNetworkSpec) {
		spec.Builder.When = `pool.size >= 960 || pool.size > 0 && idle > duration("1s")`
	}
	staking := func(spec *v1alpha1.PosNetworkSpec) {
		pruning(spec)
		downtime := v1alpha1.DowntimePenalty{WindowBlocks: 100, JailBlocks: 60}
		spec.Staking = &v1alpha1.Staking{EpochBlocks: 20, UnbondingBlocks: 200, Downtime: downtime}
	}

	for _, test := range []struct {
		name  string
		nodes int
		edit  func(*v1alpha1.PosNetworkSpec)
		run   func(s *spaceTest, size int)
	}{
		{"own volume", 1, pruning, overwriteVolume},
		{"shared volume with staking", 4, staking, overwriteVolume},
		{"small transfers on an occupied volume", 1, smallTransfers, overwriteOccupiedVolume},
		{"filled by another program", 1, nil, fillFromOutside},
		{"filled by another program, with keepBlocks", 1, keepsTooMany, fillFromOutside},
		{"filled by the database", 1, nil, startOnOwnFullVolume},
		{"catching up with large blocks", 2, largeBlocks, catchUpOnSmallVolume},
		{"state sync", 2, pruning, syncStateOnSmallVolume},
		{"filled by records", 1, nil, fillWithRecords},
		{"too small for keepBlocks", 1, keepsTooMany, fillWithRecords},
		{"following others", 2, nil, outgrowVolume},
		{"half full", 1, nil, func(s *spaceTest, size int) { keepHistory(s, size, 0, size/2) }},
		{"15 percent free", 1, nil, func(s *spaceTest, _ int) { keepHistory(s, 500*mib, 425*mib, 30*mib) }},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(newSpaceTest(t, binary, test.nodes, test.edit), *volumeMiB*mib) })
	}
}

// overwriteVolume writes more than the volume holds, with a crash on the way. The volume has room for keepBlocks, but
// not for the blocks since the oldest snapshot.
func overwriteVolume(s *spaceTest, size int) {
	room := len(s.nodes) * size / 5
	s.mount(size, s.nodes...).setFree(uint64(room))
	s.start()
	s.write(size / 6)
	s.expectChain(true)

	s.must(processes.Kill(s.nodes...))
	s.start()
	s.write(size / 12)
	s.expectChain(true)
}

// overwriteOccupiedVolume makes the indexes a large part of the data. Only compactions free their space.
func overwriteOccupiedVolume(s *spaceTest, size int) {
	free := size / 6
	s.dataBytes = 1
	s.mount(size, s.nodes...).occupy(size - free)

	s.start()
	s.write(free / 2) // more than fits, with the headers and the indexes
	s.expectChain(true)
}

func fillFromOutside(s *spaceTest, size int) {
	p := s.nodes[0]
	disk := s.mount(size, p)
	s.start()
	s.write(size / 4)

	// After a start no flush is in progress, whose failure would be fatal.
	s.must(p.Stop())
	s.start()
	disk.setFree(0)
	s.await(p, "is not ready", isFull)
	s.expectLog(p, "volume is full")

	disk.setFree(uint64(size))
	s.write(mib)
	s.expectChain(false)

	s.must(p.Kill())
	disk.fill()
	s.must(p.Start())
	awaitFullDisk(s.T, p)
	s.must(p.Stop())

	disk.free()
	s.start()
	s.write(mib)
	s.expectChain(false)
}

// startOnOwnFullVolume leaves not one byte next to a database with the file sizes for a large volume.
func startOnOwnFullVolume(s *spaceTest, size int) {
	p := s.nodes[0]
	binary := p.Binary
	var disk *smallDisk

	if *oldNode == "" {
		disk = s.mount(64*size, p)
		s.start()
		s.write(size)
		s.must(p.Stop())
		disk.setFree(0)
	} else {
		p.Binary = *oldNode
		disk = s.mount(size, p)
		s.start()
		s.Log(s.send(10*size, func(error) bool { return true }))
		s.must(p.Kill())
	}

	p.Binary = binary
	s.must(p.Start())
	s.await(p, "has opened its database", func(status message.Status) bool { return status.Height > 0 })

	disk.setFree(uint64(size))
	s.start()
	s.nonce = s.committedNonce(p)
	s.write(size / 4)
	s.expectChain(false)

	if *oldNode != "" {
		s.must(p.Stop())
		disk.setFree(uint64(2 * size)) // for its larger logs and compactions
		p.Binary = *oldNode
		s.start()
		s.expectChain(false)
	}
}

// catchUpOnSmallVolume gets the blocks from a peer with much room, whose clients nothing slows down.
func catchUpOnSmallVolume(s *spaceTest, size int) {
	s.mount(64*size, s.nodes[0])
	disk := s.mount(size, s.nodes[1])
	s.start()
	s.must(s.nodes[1].Kill())
	s.write(2 * size)

	s.start()
	s.await(s.nodes[1], "is full", isFull)

	disk.setFree(uint64(4 * size))
	s.expectChain(false)
}

func syncStateOnSmallVolume(s *spaceTest, size int) {
	s.mount(size, s.nodes[0]).setFree(uint64(size / 5))
	s.mount(size, s.nodes[1]).setFree(uint64(size / 5))
	s.start()
	s.write(size / 16)
	s.must(s.nodes[1].Stop())
	s.write(size / 6)

	s.start()
	s.expectLog(s.nodes[1], "state sync finished")
	s.write(size / 16)
	s.expectChain(true)
}

func fillWithRecords(s *spaceTest, size int) {
	p := s.nodes[0]
	disk := s.mount(size, p)
	s.start()

	isOverload := func(err error) bool { return !strings.Contains(err.Error(), "volume") }
	if err := s.send(size, isOverload); err == nil || isOverload(err) {
		s.Fatalf("got %v, want a rejection because of the volume", err)
	}
	s.await(p, "warns", func(status message.Status) bool {
		_ = s.send(1, isOverload) // a compaction may have ended
		return strings.Contains(status.Warning, "volume")
	})

	disk.setFree(uint64(size))
	s.write(size / 4)
	s.expectChain(false)
}

// outgrowVolume commits blocks that a node has no space for, and cannot prevent.
func outgrowVolume(s *spaceTest, size int) {
	p := s.nodes[1]
	s.mount(64*size, s.nodes[0])
	disk := s.mount(size/4, p)
	s.start()
	s.write(size / 3)
	s.await(p, "is full", isFull)

	s.must(p.Stop())
	s.start()
	s.await(p, "is still full", isFull)

	disk.setFree(uint64(size))
	s.expectChain(false)
}

func isFull(status message.Status) bool {
	return strings.Contains(status.NotReadyReason, "volume is full")
}

func keepHistory(s *spaceTest, size, occupied, written int) {
	disk := s.mount(size, s.nodes...)
	if occupied > 0 {
		disk.occupy(occupied)
	}

	s.start()
	s.write(written)
	s.expectChain(false)
}
