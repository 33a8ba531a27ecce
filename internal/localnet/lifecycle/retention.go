package lifecycle

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// Retention is the settings of a spec that decide which blocks its nodes keep.
type Retention struct {
	KeepBlocks int64    `json:"keepBlocks"`
	Archives   []string `json:"archives"` // the entries of spec.validators with storage.archive
}

// RetentionOf returns that of a spec with defaults.
func RetentionOf(spec *v1alpha1.PosNetworkSpec) Retention {
	r := Retention{KeepBlocks: ptr.Deref(spec.Storage.KeepBlocks, 0)}
	for _, v := range spec.Validators {
		if v.Storage != nil && v.Storage.Archive {
			r.Archives = append(r.Archives, v.Name)
		}
	}
	return r
}

// KeepsFewer reports whether a node may prune blocks if its keepBlocks changes. The value 0 keeps all.
func KeepsFewer[T int64 | uint64](before, after T) bool {
	return after != 0 && (before == 0 || after < before)
}

// KeptSetting is a setting that stays in effect although the manifest lacks it.
type KeptSetting struct {
	Description string
	Undo        string // the argument of posnet set that ends it
}

// KeepRetention returns the spec to apply instead of that of a manifest, so that it deletes no blocks by accident.
// current is in effect, and declared is what the manifest said when it was last applied.
//
// Only an edit of a field lowers it. For example, posnet set has raised keepBlocks from 1000 to 5000. A manifest that
// still says 1000 leaves it at 5000, and one that now says 2000 applies.
func KeepRetention(manifest *v1alpha1.PosNetworkSpec, current, declared Retention) (*v1alpha1.PosNetworkSpec, []KeptSetting) {
	spec := manifest.DeepCopy()
	next := RetentionOf(manifest)

	var kept []KeptSetting
	if next.KeepBlocks == declared.KeepBlocks && KeepsFewer(current.KeepBlocks, next.KeepBlocks) {
		spec.Storage.KeepBlocks = new(current.KeepBlocks)
		kept = append(kept, KeptSetting{
			Description: fmt.Sprint("storage.keepBlocks stays ", current.KeepBlocks),
			Undo:        fmt.Sprintf("storage: {keepBlocks: %d}", next.KeepBlocks),
		})
	}

	for i, v := range spec.Validators {
		isInManifest := slices.Contains(next.Archives, v.Name) || slices.Contains(declared.Archives, v.Name)
		if isInManifest || !slices.Contains(current.Archives, v.Name) {
			continue
		}

		storage := ptr.Deref(v.Storage, v1alpha1.StorageOverride{})
		storage.Archive = true
		spec.Validators[i].Storage = &storage
		kept = append(kept, KeptSetting{
			Description: v.Name + " stays an archive",
			Undo:        fmt.Sprintf("validators: [{name: %s, storage: {archive: false}}]", yamlName(v.Name)),
		})
	}

	return spec, kept
}

// RemovedArchives returns the archives of a spec that the next one lacks, and the argument of posnet set that adds them again.
func RemovedArchives(current, next *v1alpha1.PosNetworkSpec) (names []string, undo string) {
	return removedNodes(current, next, true)
}

// RemovedPruningNodes is like RemovedArchives for all other nodes.
func RemovedPruningNodes(current, next *v1alpha1.PosNetworkSpec) (names []string, undo string) {
	return removedNodes(current, next, false)
}

func removedNodes(current, next *v1alpha1.PosNetworkSpec, areArchives bool) (names []string, undo string) {
	archives := RetentionOf(current).Archives

	var entries []string
	for _, v := range current.Validators {
		remains := slices.ContainsFunc(next.Validators, func(other v1alpha1.Validator) bool { return other.Name == v.Name })
		if remains || slices.Contains(archives, v.Name) != areArchives {
			continue
		}

		entry := fmt.Sprintf("name: %s, stake: %d", yamlName(v.Name), v.Stake)
		if region := regionForReturn(v, next); region != "" {
			entry += ", region: " + yamlName(region)
		}
		if v.Bandwidth != "" {
			entry += fmt.Sprint(", bandwidth: ", v.Bandwidth)
		}
		if areArchives {
			entry += ", storage: {archive: true}"
		}
		if v.CommissionPercent != 0 {
			entry += fmt.Sprint(", commissionPercent: ", v.CommissionPercent)
		}
		if v.Replicas != nil {
			entry += fmt.Sprint(", replicas: ", *v.Replicas)
		}
		names = append(names, v.Name)
		entries = append(entries, "{"+entry+"}")
	}

	return names, "validators: [" + strings.Join(entries, ", ") + "]"
}

// regionForReturn returns the region with which a removed node can join a valid spec again. That is its own, unless the same
// edit has ruled that out, for example by giving the other nodes their first regions.
func regionForReturn(removed v1alpha1.Validator, spec *v1alpha1.PosNetworkSpec) string {
	joined := *spec
	joined.Validators = append(slices.Clone(spec.Validators), removed)

	if len(topology.CheckRegions(&joined)) > 0 {
		return spec.Validators[0].Region
	}
	return removed.Region
}

// yamlName quotes only the names that YAML would not read as a string, such as "no". Nested quotes are hard to read.
func yamlName(name string) string {
	text, _ := yaml.Marshal(name) // it cannot fail for a string

	return strings.ReplaceAll(strings.TrimSpace(string(text)), `"`, "'")
}
