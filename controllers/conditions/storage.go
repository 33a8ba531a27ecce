package conditions

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/protocol/archive"
	"github.com/posnet/posnet/node/rpc/message"
)

// A volume is nearly full if both less than 1/lowSpaceDivisor of its size and less than
// lowSpaceBytes are free. A sixth of 1 GiB lasts for days.
const lowSpaceDivisor, lowSpaceBytes = 6, 1 << 30

func isLow(d message.Disk) bool {
	return d.Size > 0 && d.Free < min(d.Size/lowSpaceDivisor, lowSpaceBytes)
}

const reasonVolumeNearlyFull = "VolumeNearlyFull"

var archiveReasons = map[archive.Kind]string{
	archive.LowSpace: reasonVolumeNearlyFull, archive.Behind: "ArchiveBehind", archive.Stranded: "ArchiveStranded",
}

// maxArchiveWarnings keeps the message readable if all nodes are archives.
const maxArchiveWarnings = 3

func lastHeights(previous []v1alpha1.ValidatorStatus) map[string]uint64 {
	heights := map[string]uint64{}
	for _, v := range previous {
		heights[v.Name] = uint64(v.Height)
	}
	return heights
}

func storageLow(e *evaluation) metav1.Condition {
	var nodes []archive.Node
	var low []string
	for _, n := range e.Nodes {
		node := archive.Node{Name: n.Name, Status: n.Status, IsArchive: n.IsArchive, LastHeight: e.lastHeights[n.Name]}
		nodes = append(nodes, node)
		if n.Status != nil && isLow(n.Status.Disk) && !node.KeepsAllBlocks() {
			low = append(low, fmt.Sprintf("%s (%d of %d MiB free)", n.Name, n.Status.Disk.Free>>20, n.Status.Disk.Size>>20))
		}
	}

	reason := reasonVolumeNearlyFull
	var messages []string
	if warnings := archive.Warnings(nodes); len(warnings) > 0 {
		reason = archiveReasons[warnings[0].Kind]
		for _, w := range warnings[:min(len(warnings), maxArchiveWarnings)] {
			messages = append(messages, w.Message)
		}
	}
	if len(low) > 0 {
		messages = append(messages, "volumes of validators are nearly full: "+strings.Join(low, ", ")+
			". Increase spec.storage.size, or decrease spec.storage.keepBlocks")
	}

	if len(messages) == 0 {
		return conditionFalse("SufficientSpace", "no volume is nearly full")
	}
	return conditionTrue(reason, "%s", strings.Join(messages, "; "))
}
