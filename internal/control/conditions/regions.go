package conditions

import (
	"strings"

	"github.com/posnet/posnet/node/health/nodestatus"
)

// A node reports the hash of the regions that it applies. Another hash means that an edit has not reached it yet. No report
// at all means that its program does not know regions, and delays nothing. Only nodes that respond are judged.

// findIgnoredRegions returns the issue of the nodes that will never apply the regions; nil: there are none.
func (f *facts) findIgnoredRegions() *Issue {
	if f.Regions == nil || f.Regions.IsEmpty() {
		return nil
	}

	var names []string
	for _, n := range f.Nodes {
		if n.Status != nil && n.Status.Regions == nil {
			names = append(names, n.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}

	return &Issue{Reason: ReasonRegionsIgnored, Message: nodestatus.ExplainIgnoredRegions(names)}
}

// describeRegionChange returns the progress of an edit of the regions; empty: all nodes have it.
func (f *facts) describeRegionChange() string {
	if f.Regions == nil {
		return ""
	}

	var names []string
	hash := f.Regions.Hash()
	for _, n := range f.Nodes {
		if n.Status != nil && n.Status.Regions != nil && n.Status.Regions.Hash != hash {
			names = append(names, n.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}

	return "waiting for the current regions to reach " + strings.Join(names, ", ")
}
