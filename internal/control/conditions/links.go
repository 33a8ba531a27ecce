package conditions

import (
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

var ignoredReasons = map[*nodestatus.LinkSetting]string{
	nodestatus.Regions:    ReasonRegionsIgnored,
	nodestatus.Bandwidths: ReasonBandwidthIgnored,
}

// findIgnoredLinks returns the issue of the nodes that will never apply the regions or the bandwidths; nil: there are none.
func (f *facts) findIgnoredLinks() *Issue {
	if f.Links == nil {
		return nil
	}

	ignored, isFound := f.Links.Hashes().FindIgnored(f.statusesByName())
	if !isFound {
		return nil
	}
	return &Issue{Reason: ignoredReasons[ignored.Setting], Message: ignored.Error()}
}

// describeLinkChange returns the progress of an edit of the regions or the bandwidths; empty: all nodes have it.
func (f *facts) describeLinkChange() string {
	if f.Links == nil {
		return ""
	}

	setting, names := f.Links.Hashes().FindOutdated(f.statusesByName())
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("waiting for the current %s to reach %s", setting.Name, strings.Join(names, ", "))
}

func (f *facts) statusesByName() map[string]*message.Status {
	statuses := make(map[string]*message.Status, len(f.Nodes))
	for _, n := range f.Nodes {
		statuses[n.Name] = n.Status
	}

	return statuses
}
