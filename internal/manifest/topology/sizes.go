package topology

import (
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/config"
)

// SizeBytes returns a storage.size as it applies to a node. The quantity can be negative, or exceed any integer.
func SizeBytes(size resource.Quantity) uint64 {
	switch {
	case size.CmpInt64(config.MinSize) < 0:
		return config.MinSize
	case size.CmpInt64(config.MaxSize) > 0:
		return config.MaxSize
	}
	return uint64(size.Value())
}

// KeepLargerSizes raises the storage.size of each node in next to the one that it has in current.
func KeepLargerSizes(next, current *v1alpha1.PosNetworkSpec) {
	if next.Storage.Size.Cmp(current.Storage.Size) < 0 {
		next.Storage.Size = current.Storage.Size
	}

	sizes := map[string]resource.Quantity{}
	for _, v := range Validators(current) {
		sizes[v.Name] = v.VolumeSize
	}

	for i := range next.Validators {
		entry := &next.Validators[i]
		size, exists := sizes[entry.Name]
		if !exists || size.Cmp(newValidator(next, *entry).VolumeSize) <= 0 {
			continue
		}

		if entry.Storage == nil {
			entry.Storage = &v1alpha1.StorageOverride{}
		}
		entry.Storage.Size = &size
	}
}
