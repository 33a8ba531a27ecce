package node

import "github.com/posnet/posnet/node/store/diskspace"

// boundReader returns a function that reads the node's storage.size, as store.Options.Bound. An invalid file changes
// nothing, and is logged once.
func boundReader(o Options) func() uint64 {
	var bound uint64 = diskspace.NoBound
	logError := logEachErrorOnce(o.Logger, "ignoring the invalid file of storage sizes")

	return func() uint64 {
		if o.ConfigFile == nil {
			return diskspace.NoBound
		}

		sizes, err := o.ConfigFile.ReadSizes()
		if err != nil {
			logError(err)
			return bound
		}

		bound = diskspace.NoBound
		if size, exists := sizes.Bound(o.Config); exists {
			bound = size
		}
		return bound
	}
}
