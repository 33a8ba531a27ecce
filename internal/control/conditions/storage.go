package conditions

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/health/nodestatus"
)

var archiveReasons = map[archive.Kind]string{archive.Behind: "ArchiveBehind", archive.Stranded: "ArchiveStranded"}

// maxStorageEntries keeps the message readable if all nodes of a large network have the same issue.
const maxStorageEntries = 3

func storageLow(e *evaluation) metav1.Condition {
	var nodes []archive.Node
	for _, n := range e.Nodes {
		nodes = append(nodes, archive.Node{Name: n.Name, Status: n.Status, IsArchive: n.IsArchive, LastHeight: e.lastHeights[n.Name]})
	}

	reason := "VolumeNearlyFull"
	var messages []string
	if warnings := archive.Warnings(nodes); len(warnings) > 0 {
		reason = archiveReasons[warnings[0].Kind]
		for _, w := range warnings[:min(len(warnings), maxStorageEntries)] {
			messages = append(messages, w.Message)
		}
	}
	if e.IsLocal {
		messages = append(messages, archive.DiskWarnings(nodes)...)
	} else if low := archive.LowOnSpace(nodes); len(low) > 0 {
		messages = append(messages, describeVolumes(low, nodes))
	}

	if len(messages) == 0 {
		return conditionFalse("SufficientSpace", "no volume is nearly full")
	}
	return conditionTrue(reason, "%s", strings.Join(messages, "; "))
}

// lackOfSpace returns an error if nodes reject records until the user gives them space.
func (e *evaluation) lackOfSpace() error {
	var shortage nodestatus.Shortage
	for _, n := range e.Nodes {
		if n.Status != nil {
			shortage.Add(n.Name, n.Status)
		}
	}

	return shortage.Err()
}

// describeVolumes names the nodes that are low on space, and the remedy for all of them.
func describeVolumes(low, all []archive.Node) string {
	var volumes []string
	for _, n := range low {
		volumes = append(volumes, fmt.Sprintf("%s (%d of %d MiB free)", n.Name, n.Status.Disk.Free>>20, n.Status.Disk.Size>>20))
	}
	text := "volumes run short of space: " + printable.List(volumes, ", ", maxStorageEntries) +
		". A node stops on a full volume, so raise its storage.size"

	sharesFullDisk := func(n archive.Node) bool {
		d := n.Status.Disk
		return !d.Bounded && d.FileSystemSize > d.Bound
	}
	if slices.ContainsFunc(low, sharesFullDisk) {
		text += " and free some space on the disk, which is larger than that"
	}

	// If only other nodes prune, these have storage.archive, which keepBlocks does not affect.
	prunes := func(n archive.Node) bool { return !n.KeepsAllBlocks() }
	if slices.ContainsFunc(all, prunes) && !slices.ContainsFunc(low, prunes) {
		return text
	}
	return text + ", or keep fewer blocks with spec.storage.keepBlocks, which deletes the older ones for good"
}
