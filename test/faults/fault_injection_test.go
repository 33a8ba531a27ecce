package faults_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/posnet/posnet/internal/basics/failpoint"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
)

// fault is a fault that a test injects into the network.
type fault struct {
	name   string
	inject func(a *testbed)
}

func allFaults() []fault {
	return slices.Concat(basicFaults(), faultVariants(), failpointKills())
}

// basicFaults returns one fault of each kind, except those that kill a node at a failpoint.
func basicFaults() []fault {
	return []fault{
		{"one node is killed", func(a *testbed) { a.kill(a.randomNodes(1)...) }},
		{"all nodes are killed", func(a *testbed) { a.kill(a.network.Nodes...) }},
		{"one node is suspended", func(a *testbed) { a.suspend(a.randomNodes(1)...) }},
		{"one node is suspended and killed", func(a *testbed) {
			nodes := a.randomNodes(1)
			a.signal(syscall.SIGSTOP, nodes...)
			a.awaitBlocks(a.otherNodes(nodes...)...)
			a.kill(nodes...)
		}},
		{"all nodes are killed at the same failpoint", killAllAtFailpoint},
		{"one node is suspended at a failpoint", suspendAtFailpoint},
		{"one node loses its disk", loseDataDir},
		{"one node loses its newest blocks", truncateWAL},
		{"one node has a full disk", fillDisk},
		{"one node has a read-only disk", makeDiskReadOnly},
		{"one node has a damaged file", corruptDataFile},
	}
}

// faultVariants returns faults that differ from a basic one in the number of nodes, or in the moment.
func faultVariants() []fault {
	return []fault{
		{"two nodes are killed", func(a *testbed) { a.kill(a.randomNodes(2)...) }},
		{"two nodes are suspended", func(a *testbed) { a.suspend(a.randomNodes(2)...) }},
		{"all nodes are suspended", func(a *testbed) { a.suspend(a.network.Nodes...) }},
		{"the disk of one node becomes full at a failpoint", func(a *testbed) { a.failDiskAt(failpoint.DiskFull, "no space left on device") }},
		{"the disk of one node becomes read-only at a failpoint", func(a *testbed) { a.failDiskAt(failpoint.DiskReadOnly, "read-only file system") }},
	}
}

// failpointKills returns a fault for each failpoint.
func failpointKills() (all []fault) {
	for _, at := range failpoint.Points() {
		all = append(all, fault{"one node is killed at " + string(at), func(a *testbed) { killAtFailpoint(a, at) }})
	}
	return all
}

// blockFailpoints are the failpoints that a node passes at every height. They are the first of all.
var blockFailpoints = failpoint.Points()[:slices.Index(failpoint.Points(), failpoint.FileReplacing)]

func (a *testbed) randomFailpoint() failpoint.Point {
	return blockFailpoints[a.random.IntN(len(blockFailpoints))]
}

// randomHitCount returns how often the node passes the failpoint before the fault: so few times
// that it is still catching up, or so many that it votes again.
func (a *testbed) randomHitCount(at failpoint.Point) int {
	switch at {
	case failpoint.DiskWrite:
		return 1 + a.random.IntN(400)
	case failpoint.FileReplacing, failpoint.FileReplaced:
		return 1 + a.random.IntN(2) // a new data directory replaces its identity file twice
	case failpoint.DataDirCreated:
		return 1
	}
	return 1 + a.random.IntN(12)
}

// killAtFailpoint kills a node at a failpoint. If only a new data directory reaches the failpoint,
// the node first loses its disk.
func killAtFailpoint(a *testbed, at failpoint.Point) {
	victim := a.randomNodes(1)[0]
	a.kill(victim)
	if !slices.Contains(blockFailpoints, at) && at != failpoint.DiskWrite {
		a.deleteData(victim)
	}
	a.restartWithFailpoint(victim, at, a.randomHitCount(at), failpoint.Kill)
	a.awaitExit(victim, "it was to be killed at "+string(at))
}

// killAllAtFailpoint kills all nodes at the same failpoint. Once two have exited, the others may
// stop before they reach it.
func killAllAtFailpoint(a *testbed) {
	at := a.randomFailpoint()
	pass := a.randomHitCount(at)
	a.kill(a.network.Nodes...)
	for _, p := range a.network.Nodes {
		a.restartWithFailpoint(p, at, pass, failpoint.Kill)
	}
	gone := func() (out []*processes.Process) {
		return slices.DeleteFunc(slices.Clone(a.network.Nodes), (*processes.Process).IsRunning)
	}
	await.NoErrorWithin(a.t, stepTimeout, "two nodes exit at "+string(at), func() error {
		if len(gone()) < 2 {
			return errors.New("nodes are running")
		}
		return nil
	})
	first := gone()
	a.checkSignStates(first...)
	a.kill(a.otherNodes(first...)...)
}

// suspend suspends nodes, sometimes for longer than the timeout of a connection. The other nodes
// continue if they have a quorum.
func (a *testbed) suspend(nodes ...*processes.Process) {
	a.t.Helper()
	a.signal(syscall.SIGSTOP, nodes...)
	if len(nodes) == 1 {
		a.awaitBlocks(a.otherNodes(nodes...)...)
	}
	pause := time.Duration(a.random.IntN(300)) * time.Millisecond
	if a.random.IntN(8) == 0 {
		pause += 5 * time.Second
	}
	time.Sleep(pause) // the duration of the fault
	a.signal(syscall.SIGCONT, nodes...)
}

// suspendAtFailpoint suspends a node at a failpoint while the others continue.
func suspendAtFailpoint(a *testbed) {
	victim, at := a.randomNodes(1)[0], a.randomFailpoint()
	a.kill(victim)
	a.restartWithFailpoint(victim, at, a.randomHitCount(at), failpoint.Stop)
	a.awaitLog(victim, `"msg":"failpoint"`)
	a.awaitBlocks(a.otherNodes(victim)...)
	a.signal(syscall.SIGCONT, victim)
}

// awaitLog waits until a node has logged a text since its last start.
func (a *testbed) awaitLog(p *processes.Process, text string) {
	a.t.Helper()
	await.NoErrorWithin(a.t, stepTimeout, p.Name+" logs "+text, func() error {
		output, err := p.CurrentLog()
		if err == nil && !strings.Contains(output, text) {
			err = errors.New("end of the log: " + p.LogTail())
		}
		return err
	})
}

// deleteData deletes the data of a stopped node.
func (a *testbed) deleteData(p *processes.Process) {
	a.t.Helper()
	a.signed.noteStateLoss(a.t, a.observer, p)
	if err := os.RemoveAll(p.DataDir()); err != nil {
		a.t.Fatal(err)
	}
}

func loseDataDir(a *testbed) {
	victim := a.randomNodes(1)[0]
	a.kill(victim)
	a.deleteData(victim)
	a.awaitBlocks(a.otherNodes(victim)...)
	a.awaitHealthy()
	a.awaitLog(victim, "double-sign protection ended, this validator votes")
}

// truncateWAL repeats the damage until the node reports it. A log that has just begun has too few blocks to lose any
// at which the node has signed.
func truncateWAL(a *testbed) {
	const attempts = 5
	victim := a.randomNodes(1)[0]

	for range attempts {
		a.halveWAL(victim)
		a.awaitHealthy()

		output, err := victim.CurrentLog()
		if err != nil {
			a.t.Fatal(err)
		}
		if strings.Contains(output, "the data directory has lost its newest blocks, fetching them from other nodes") {
			return
		}
	}
	a.t.Fatalf("%s has not reported lost blocks after any of %d restarts", victim.Name, attempts)
}

// halveWAL kills a node, and deletes the second half of its newest write-ahead log.
func (a *testbed) halveWAL(victim *processes.Process) {
	a.awaitBlocks(victim)
	a.kill(victim)
	logs, err := filepath.Glob(filepath.Join(victim.DataDir(), "chain", "*.log"))
	if err != nil || len(logs) == 0 {
		a.t.Fatalf("%s has no write-ahead log: %v", victim.Name, err)
	}
	newest := slices.Max(logs) // the names are numbers of equal length
	info, err := os.Stat(newest)
	if err == nil {
		err = os.Truncate(newest, info.Size()/2)
	}
	if err != nil {
		a.t.Fatal(err)
	}
	a.awaitBlocks(a.otherNodes(victim)...)
}

// failDiskAt makes the disk of a node fail from a failpoint on. The node must exit with the reason.
func (a *testbed) failDiskAt(action failpoint.Action, why string) {
	a.t.Helper()
	victim := a.randomNodes(1)[0]
	a.kill(victim)
	a.restartWithFailpoint(victim, a.randomFailpoint(), 1+a.random.IntN(12), action)
	a.awaitDiskFailure(victim, why)
}

// awaitDiskFailure waits until a node has exited with the reason.
func (a *testbed) awaitDiskFailure(p *processes.Process, why string) {
	a.t.Helper()
	a.awaitExit(p, "its disk fails")
	if code, words := p.ExitCode(), p.LogTail(); code != 1 || !strings.Contains(words, why) {
		a.t.Errorf("%s exited with code %d and the error %s, want %q", p.Name, code, words, why)
	}
}

// String returns the name of the fault.
func (b fault) String() string { return fmt.Sprintf("fault %q", b.name) }
