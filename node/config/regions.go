package config

import (
	"fmt"
	"time"
)

// RegionsFile is the name of an optional file with Regions, next to the FirstStartFile. It is a separate file for the same reasons.
const RegionsFile = "regions.json"

// MaxRoundTrip lets the precommit of the farthest validator arrive while a proposer still waits for late votes.
// No two places on Earth need more.
const MaxRoundTrip = time.Second

// Regions says how far the nodes of a network are from each other. It is the same for all nodes.
// The zero value is a network without regions.
type Regions struct {
	// Nodes has the region of each node, by the name of the node.
	Nodes map[string]string `json:"nodes"`
	// RoundTrips has each pair of regions once, with the name that sorts first as the outer key.
	RoundTrips map[string]map[string]Duration `json:"roundTrips"`
}

// IsEmpty reports whether no node has a region. Such a network has no RegionsFile.
func (r Regions) IsEmpty() bool { return len(r.Nodes) == 0 }

// Delay returns the time that a message takes between two nodes, which is half their round trip.
// It is 0 if a node or the pair of their regions is not listed.
func (r Regions) Delay(from, to string) time.Duration {
	a, b := r.Nodes[from], r.Nodes[to]

	return time.Duration(r.RoundTrips[min(a, b)][max(a, b)]) / 2
}

// LongestRoundTrip returns that of the two regions that are farthest apart.
func (r Regions) LongestRoundTrip() (longest time.Duration) {
	for _, others := range r.RoundTrips {
		for _, roundTrip := range others {
			longest = max(longest, time.Duration(roundTrip))
		}
	}

	return longest
}

// Encode returns indented JSON.
func (r Regions) Encode() []byte { return encode(r) }

// Hash identifies the content. A node reports it, so that a driver sees when an edit has arrived. Empty regions have no hash.
func (r Regions) Hash() string {
	if r.IsEmpty() {
		return ""
	}
	return hashOfFile(r.Encode())
}

// ReadRegions reads the RegionsFile. A missing file is a network without regions.
func (f *File) ReadRegions() (Regions, error) {
	r, err := readOptional[Regions](f, RegionsFile, "regions")
	if err != nil {
		return Regions{}, err
	}

	for a, others := range r.RoundTrips {
		for b, roundTrip := range others {
			if roundTrip < 0 || time.Duration(roundTrip) > MaxRoundTrip {
				return Regions{}, fmt.Errorf("regions: the round trip between %.40q and %.40q is %v: it must be from 0s to %v",
					a, b, time.Duration(roundTrip), MaxRoundTrip)
			}
			if b < a {
				return Regions{}, fmt.Errorf("regions: the round trip between %.40q and %.40q must be listed under %.40q", a, b, b)
			}
		}
	}

	return r, nil
}
