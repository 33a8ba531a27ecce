package faults_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// smallVolumeMiB is the room that a small volume has in addition to the data of its node.
	smallVolumeMiB = 64
	// fullVolumeKiB is the room on a full volume. It suffices for votes, but not for a block.
	fullVolumeKiB = 1000
)

func dataDir(node string) string { return fmt.Sprintf(".posnet/%s/%s/data", networkName, node) }

// chooseVolume returns a running node with a small volume; empty: there is none.
func chooseVolume(u *user, names []string) string {
	names = filter(names, u.model.runs)
	if len(names) == 0 {
		return ""
	}

	name := pick(u.random, names...)
	if !hasSmallVolume(u, name) && !moveToSmallVolume(u, name) {
		return ""
	}
	return name
}

func hasSmallVolume(u *user, name string) bool {
	_, err := os.Readlink(filepath.Join(u.shell.dir, dataDir(name)))
	return err == nil
}

// leaveSmallVolumes is for a network that is down. posnet up refuses a directory with links.
func leaveSmallVolumes(u *user) {
	for _, name := range filter(nodeNames, func(name string) bool { return hasSmallVolume(u, name) }) {
		u.shell.run("rm %s", dataDir(name))
		u.shell.run("mv %s/data %s", u.volumes[name], dataDir(name))
	}
	clear(u.model.full)
}

// moveToSmallVolume reports false unless the user may mount. The node leaves the volume when its data is deleted.
func moveToSmallVolume(u *user, name string) bool {
	volume := fmt.Sprint("volume-", len(u.shell.script))
	u.shell.run("mkdir %s", volume)
	if u.shell.try("mount -t tmpfs tmpfs %s", volume).exitCode != 0 {
		return false
	}
	u.t.Cleanup(func() { u.shell.peek("umount --lazy %s", volume) })
	u.volumes[name] = volume

	stopNodes(u, []string{name})
	u.shell.run("mkdir -p %s", dataDir(name))
	u.shell.run("mv %s %s", dataDir(name), volume)
	u.shell.run(`ln -s "$PWD/%s/data" %s`, volume, dataDir(name))
	setFreeSpace(u, name, smallVolumeMiB<<10)
	startNodes(u, []string{name})

	return true
}

// setFreeSpace tries again if the node writes more than that meanwhile.
func setFreeSpace(u *user, name string, kib int) {
	u.await("the volume is resized", func(view) error {
		return u.shell.try("mount -o remount,size=$(($(df -k --output=used %[1]s | tail -1) + %[2]d))k %[1]s", u.volumes[name], kib).err()
	})
}

func useSmallVolume(u *user) { chooseVolume(u, u.model.names()) }

func fillVolumeOf(u *user, names []string) {
	if name := chooseVolume(u, names); name != "" {
		u.model.full[name] = true
		setFreeSpace(u, name, fullVolumeKiB)
	}
}

// fillVolume leaves a node behind, and then often stops another.
func fillVolume(u *user) {
	fillVolumeOf(u, u.model.names())
	u.check()
	maybeStopOne(u)
}

func maybeStopOne(u *user) {
	if names := filter(u.model.names(), u.model.runs); len(names) > 1 && u.random.IntN(2) == 0 {
		stopNodes(u, []string{pick(u.random, names...)})
	}
}

func enlargeVolumes(u *user) {
	for _, name := range slices.Sorted(maps.Keys(u.model.full)) {
		delete(u.model.full, name)
		setFreeSpace(u, name, smallVolumeMiB<<10)
	}
}

// prune leaves some nodes behind, if the others have a quorum. It prefers archives, which have most to lose.
func prune(u *user) {
	heal(u)
	u.awaitRest()
	u.check()
	u.model.hasPruned = true

	behind := chooseGroup(u, u.model.names())
	if archives := filter(u.model.names(), u.model.isArchive); len(archives) > 0 {
		behind = pick(u.random, archives, archives, behind)
	}
	pick(u.random, stopNodes, fillVolumeOf)(u, behind)

	first := u.look().height
	growChain(u, first+keepBlocks+2*restBlocks)

	// A node keeps the blocks since its snapshots, and takes a new one at its start.
	pruning := filter(u.model.names(), func(name string) bool { return u.model.runs(name) && !u.model.isArchive(name) })
	stopNodes(u, pruning)
	startNodes(u, pruning)
	u.await("the nodes prune", func(v view) error {
		if i := slices.IndexFunc(pruning, func(name string) bool { return v.nodes[name].EarliestHeight <= first+1 }); i >= 0 {
			return errors.Join(fmt.Errorf("%s has block %d", pruning[i], first+1), u.transferIsFinal(v))
		}
		return nil
	})

	pick(u.random, endDisturbances, downAndUp)(u)
	u.await("an archive says what it lacks", u.archivesExplainGaps)
	maybeStopOne(u)
	u.check()
	heal(u)
}

// growChain mines up to a height.
func growChain(u *user, goal uint64) {
	const blocksPerOrder = 100 // a thousand can take long on a busy host

	for u.reader.history.height() < goal {
		u.await("the chain grows", func(v view) error {
			if u.model.core(v) == nil {
				heal(u)
			}
			return u.shell.try("posnet mine %d", blocksPerOrder).err()
		})
		u.look()
	}
}

func (c *checker) archivesExplainGaps(v view) error {
	for name, node := range v.nodes {
		if c.model.isStranded(v, name) && (node.Ready || !strings.Contains(node.NotReadyReason, "lacks blocks")) {
			return fmt.Errorf("no node has block %d for %s, which says %q", node.Height+1, name, node.NotReadyReason)
		}
	}
	return nil
}

// awaitRest first attends to the archives. One that is added after the others have pruned can be stranded from the
// start, by the blocks of its earlier time or by those of a peer that is far behind, as docs/pruning.md states.
func (u *user) awaitRest() {
	u.t.Helper()

	if u.model.hasPruned {
		height := u.reader.history.height()
		u.await("each archive catches up, or says what it lacks", func(v view) error {
			for _, name := range filter(u.model.names(), u.model.isArchive) {
				if v.nodes[name].Height < height && !u.model.isStranded(v, name) {
					return fmt.Errorf("%s has %d of %d blocks", name, v.nodes[name].Height, height)
				}
			}
			return u.archivesExplainGaps(v)
		})
		giveUpArchives(u)
	}

	u.checker.awaitRest()
}

// giveUpArchives follows the advice of those whose next block no node has.
func giveUpArchives(u *user) {
	v := u.look()
	for _, name := range filter(u.model.names(), func(name string) bool { return u.model.isStranded(v, name) }) {
		delete(u.model.archived, name)
		edit(u, func(m *manifest) { m.archives = without(m.archives, []string{name}) })
	}
}
