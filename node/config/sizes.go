package config

// SizesFile is the name of an optional file with Sizes, next to the FirstStartFile. It is a separate file for the same reasons.
const SizesFile = "storage.json"

const (
	// MinSize is the smallest storage.size in bytes with which a database works.
	MinSize = 64 << 20
	// MaxSize is larger than any disk, and still exact as a number of JavaScript.
	MaxSize = 1 << 52
)

// Sizes has the storage.size of the nodes of a network.
type Sizes struct {
	Size map[string]uint64 `json:"size"` // bytes, by the name of the node
}

// Encode returns indented JSON.
func (s Sizes) Encode() []byte { return encode(s) }

// Bound returns the bytes to which a node limits its data. A node that prunes has no bound: pruning is a write, so above
// its bound it could never free any space.
func (s Sizes) Bound(c *Config) (size uint64, exists bool) {
	size, isListed := s.Size[c.Name]
	if prunes := c.Storage.KeepBlocks > 0; prunes || !isListed {
		return 0, false
	}

	return min(max(size, MinSize), MaxSize), true
}

// ReadSizes reads the SizesFile. A missing file lists no node.
func (f *File) ReadSizes() (Sizes, error) { return readOptional[Sizes](f, SizesFile, "storage sizes") }
