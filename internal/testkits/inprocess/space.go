package inprocess

import (
	"fmt"

	"github.com/posnet/posnet/internal/testkits/await"
)

// Sizes for LimitStorage. A node that has started without a limit has a reserve of 64 MiB, and its empty database takes less than 10.
const (
	SizeWithoutRecords = 30 << 20 // the node rejects records
	SizeWithoutBlocks  = 1 << 20  // it also stores no blocks
	SizeWithRoom       = 1 << 30
)

// LimitStorage gives nodes a storage.size, and waits until they have noticed it.
func LimitStorage(size uint64, nodes ...*Node) {
	for _, v := range nodes {
		v.SetStorageSize(size)
	}

	for _, v := range nodes {
		t := v.network.t
		await.NoError(t, v.Name+" has its new size", func() error {
			s, err := v.Backend().Status(t.Context())
			if err == nil && s.Disk.Bound != size {
				err = fmt.Errorf("its volume is %+v", s.Disk)
			}
			return err
		})
	}
}
