package write

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// observedDisk is the file system that a node has last reported. It can be far larger than the capacity of its claim, as
// with a volume that is a directory of its host.
type observedDisk struct {
	claim apitypes.UID
	size  uint64 // bytes
}

// observeDisk remembers the disk of a validator, so that its size is still known while the node restarts or hibernates.
func (c *volumeClaims) observeDisk(validator string, claim *corev1.PersistentVolumeClaim, poll *nodemonitor.Snapshot) {
	for _, node := range poll.Nodes {
		if node.Name != validator || node.Status == nil || claim == nil {
			continue
		}

		size := node.Status.Disk.FileSystemSize
		if !node.Status.Disk.Bounded {
			size = node.Status.Disk.Size
		}

		if c.disks == nil {
			c.disks = map[string]observedDisk{}
		}
		c.disks[claim.Name] = observedDisk{claim: claim.UID, size: size}
	}
}

// hasDiskOf reports whether the volume of a claim is known to have a size already, whatever its capacity says.
func (c *volumeClaims) hasDiskOf(claim *corev1.PersistentVolumeClaim, size resource.Quantity) bool {
	disk, isKnown := c.disks[claim.Name]

	return isKnown && disk.claim == claim.UID && disk.size >= topology.SizeBytes(size)
}
