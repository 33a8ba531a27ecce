package topology

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// Links describes the links between the nodes of a network. All nodes get the same files, and read them again
// while they run, so that an edit restarts none.
type Links struct {
	Regions    config.Regions
	Bandwidths config.Bandwidths
}

// LinkFiles are the names of all files that Links can have.
var LinkFiles = []string{config.RegionsFile, config.BandwidthsFile}

// HasLinkSettings reports whether a validator of a spec has a region or a bandwidth.
func HasLinkSettings(spec *v1alpha1.PosNetworkSpec) bool {
	return HasRegions(spec) || slices.ContainsFunc(spec.Validators, func(v v1alpha1.Validator) bool { return v.Bandwidth != "" })
}

// LinksOf returns those between the nodes of a valid spec.
func LinksOf(spec *v1alpha1.PosNetworkSpec) Links { return planLinks(spec, Validators(spec)) }

func planLinks(spec *v1alpha1.PosNetworkSpec, validators []Validator) Links {
	return Links{Regions: planRegions(spec, validators), Bandwidths: planBandwidths(validators)}
}

// Files returns the contents of the files by their names. A setting that the network does not use has no file.
func (l Links) Files() map[string][]byte {
	files := map[string][]byte{}
	if !l.Regions.IsEmpty() {
		files[config.RegionsFile] = l.Regions.Encode()
	}
	if !l.Bandwidths.IsEmpty() {
		files[config.BandwidthsFile] = l.Bandwidths.Encode()
	}

	return files
}

// Hashes returns what a node reports when it applies the files.
func (l Links) Hashes() nodestatus.LinkHashes {
	return nodestatus.LinkHashes{Regions: l.Regions.Hash(), Bandwidths: l.Bandwidths.Hash()}
}

// EntryOf returns the region and the bandwidth of a node, as an entry of spec.validators has them.
func (l Links) EntryOf(name string) v1alpha1.Validator {
	return v1alpha1.Validator{Region: l.Regions.Nodes[name], Bandwidth: FormatBandwidth(l.Bandwidths.BitsPerSecond[name])}
}
