package faults_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/failpoint"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/rpc/message"
)

// fillDisk fills the disk of a running node. The node must report that, and continue when there is space.
func fillDisk(a *testbed) {
	const why = "no space left on device"
	victim := a.randomNodes(1)[0]
	a.kill(victim)
	disk, ok := mountDisk(a.t, victim)
	if !ok {
		a.restartWithFailpoint(victim, failpoint.DiskWrite, 1+a.random.IntN(200), failpoint.DiskFull)
		a.awaitDiskFailure(victim, why)
		return
	}
	a.restart(victim)
	a.awaitBlocks(victim)
	disk.fill()
	awaitFullDisk(a.t, victim)
	a.kill(victim)
	disk.free()
	a.restart(victim)
	a.awaitBlocks(victim)
	a.kill(victim)
	disk.leave()
}

// awaitFullDisk waits until a node reports its full disk. It waits for space, or exits if a write has failed.
func awaitFullDisk(t *testing.T, p *processes.Process) {
	t.Helper()
	await.NoErrorWithin(t, stepTimeout, p.Name+" reports its full disk", func() error {
		log, err := p.CurrentLog()
		hasExited := !p.IsRunning() && p.ExitCode() == 1 && strings.Contains(log, "no space left on device")
		if err == nil && !hasExited && !strings.Contains(log, "the volume is") {
			return fmt.Errorf("the log ends with %s", p.LogTail())
		}
		return err
	})
}

// makeDiskReadOnly starts a node on a read-only disk, as some systems leave it after a failure.
func makeDiskReadOnly(a *testbed) {
	const why = "read-only file system"
	victim := a.randomNodes(1)[0]
	a.kill(victim)
	disk, ok := mountDisk(a.t, victim)
	if !ok {
		a.restartWithFailpoint(victim, failpoint.DiskWrite, 1, failpoint.DiskReadOnly)
		a.awaitDiskFailure(victim, why)
		return
	}
	disk.remount(true)
	a.restart(victim)
	a.awaitDiskFailure(victim, why)
	disk.remount(false)
	disk.leave()
}

// hasRepairHint reports whether an error contains repair instructions for a damaged data directory.
func hasRepairHint(message string) bool {
	return strings.Contains(message, "delete the") || strings.Contains(message, "delete this") || strings.Contains(message, "an empty")
}

// corruptDataFile damages a file of a stopped node. The node either continues or logs what to do,
// which the test then does. It reports the damage at its exit or, if it finds it later, in
// responses.
func corruptDataFile(a *testbed) {
	victim := a.randomNodes(1)[0]
	a.kill(victim)
	name, what := corruptRandomFile(a.t, a.random, victim)
	a.t.Logf("  %s of %s: %s", name, victim.Name, what)
	if strings.HasPrefix(name, signDir) {
		a.signed.noteStateLoss(a.t, a.observer, victim)
	}
	a.restart(victim)
	err := a.awaitServing(victim)
	if err == nil {
		return
	}
	if refused := (*client.Error)(nil); errors.As(err, &refused) && hasRepairHint(refused.Message) {
		a.t.Logf("  %s responds: %s", victim.Name, refused.Message)
		a.kill(victim)
		a.deleteData(victim)
		return
	}
	a.awaitExit(victim, fmt.Sprintf("it cannot serve with a damaged file (%v)", err))
	if code, words := victim.ExitCode(), victim.LogTail(); code != 1 || !hasRepairHint(words) {
		a.t.Errorf("%s exited with code %d and the error %s: want instructions", victim.Name, code, words)
	}
	a.deleteData(victim)
}

// awaitServing waits until a node with a damaged file has exited or is healthy. Then it reads all
// data of the node. The error is that of the node.
func (a *testbed) awaitServing(p *processes.Process) error {
	a.t.Helper()
	err := a.awaitStatus(p, func(s message.Status) error {
		if !s.Voting {
			return errors.New("the node does not vote")
		}
		return nil
	})
	if err != nil {
		if p.IsRunning() {
			a.t.Fatal(err)
		}
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
	defer cancel()
	if err = readAll(ctx, p); err != nil && ctx.Err() != nil {
		a.t.Fatal(err)
	}
	return err
}

// readAll reads all current blocks of a node. It ignores later ones, because the node may create
// them as fast as they are read.
func readAll(ctx context.Context, p *processes.Process) error {
	c, err := p.Dial(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	s, err := c.Status(ctx)
	for start := uint64(0); err == nil && start < s.Height; {
		var page message.Blocks
		page, err = c.Blocks(ctx, client.BlocksArgs{Start: int64(start), Limit: message.MaxBlocks})
		start = page.Next
	}
	return err
}

// corruptRandomFile damages a random file in a random way.
func corruptRandomFile(t *testing.T, random *rand.Rand, p *processes.Process) (name, what string) {
	t.Helper()
	var files []string
	err := filepath.WalkDir(p.DataDir(), func(path string, e os.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() && e.Name() != "LOCK" {
			files = append(files, path)
		}
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("%s has %d files (%v)", p.Name, len(files), err)
	}
	path := files[random.IntN(len(files))]
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	switch at := random.IntN(len(data) + 1); random.IntN(4) {
	case 0:
		data, what = data[:at], "cut off"
	case 1:
		data, what = slices.Concat(data[:at], make([]byte, min(512, len(data)-at)), data[min(len(data), at+512):]), "a sector of zeros"
	case 2:
		if at < len(data) {
			data[at] ^= 1 << random.IntN(8)
		}
		what = "a bit flipped"
	case 3:
		what = "gone"
		err = os.Remove(path)
	}
	if what != "gone" {
		err = os.WriteFile(path, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	name, err = filepath.Rel(p.DataDir(), path)
	if err != nil {
		t.Fatal(err)
	}
	return name, what
}
