package config

import (
	"fmt"
	"maps"
	"slices"
)

// BandwidthsFile is the name of an optional file with Bandwidths, next to the RegionsFile. It is a separate file, because a
// node that does not know a field rejects the whole file, and would lose its regions.
const BandwidthsFile = "bandwidth.json"

// The limits of a bandwidth, in bits per second. Below the lower one, the model no longer agrees with TCP.
const (
	MinBandwidth = 1_000_000
	MaxBandwidth = 100_000_000_000
)

// Bandwidths limits what the nodes of a network send to each other. It is the same for all nodes.
type Bandwidths struct {
	// BitsPerSecond has the limit of each node that has one, by the name of the node.
	BitsPerSecond map[string]uint64 `json:"bitsPerSecond"`
}

// IsEmpty reports whether no node has a limit. Such a network has no BandwidthsFile.
func (b Bandwidths) IsEmpty() bool { return len(b.BitsPerSecond) == 0 }

// Encode returns indented JSON.
func (b Bandwidths) Encode() []byte { return encode(b) }

// Hash identifies the content. A node reports it, so that a driver sees when an edit has arrived. Empty bandwidths have no hash.
func (b Bandwidths) Hash() string {
	if b.IsEmpty() {
		return ""
	}
	return hashOfFile(b.Encode())
}

// ReadBandwidths reads the BandwidthsFile. A missing file is a network without limits.
func (f *File) ReadBandwidths() (Bandwidths, error) {
	b, err := readOptional[Bandwidths](f, BandwidthsFile, "bandwidths")
	if err != nil {
		return Bandwidths{}, err
	}

	for _, name := range slices.Sorted(maps.Keys(b.BitsPerSecond)) {
		if limit := b.BitsPerSecond[name]; limit < MinBandwidth || limit > MaxBandwidth {
			return Bandwidths{}, fmt.Errorf("bandwidths: that of %.40q is %d bits per second: it must be from %d to %d",
				name, limit, MinBandwidth, uint64(MaxBandwidth))
		}
	}
	return b, nil
}
