package nodestatus

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

// Regions and bandwidths are the settings of a network's links. A node reports a hash for each setting that it applies.
// Another hash means that an edit has not reached it yet. No report at all means that its program does not know the setting.
// Only nodes that respond are judged.

// LinkSetting is the regions or the bandwidths of a network.
type LinkSetting struct {
	Name string

	effect       string // of ignoring it
	firstRelease string
	// required returns an empty hash if the network does not use the setting.
	required func(LinkHashes) string
	applied  func(*message.Status) (hash string, isKnown bool)
}

// The settings of links.
var (
	Regions = &LinkSetting{
		Name: "regions", effect: "delay no message", firstRelease: "0.10.0",
		required: func(h LinkHashes) string { return h.Regions },
		applied: func(s *message.Status) (string, bool) {
			if s.Regions == nil {
				return "", false
			}
			return s.Regions.Hash, true
		},
	}
	Bandwidths = &LinkSetting{
		Name: "bandwidths", effect: "send without a limit", firstRelease: "0.11.0",
		required: func(h LinkHashes) string { return h.Bandwidths },
		applied: func(s *message.Status) (string, bool) {
			if s.Bandwidth == nil {
				return "", false
			}
			return s.Bandwidth.Hash, true
		},
	}
)

// linkSettings begins with the newest one, because a program that knows it also knows the others.
var linkSettings = []*LinkSetting{Bandwidths, Regions}

// LinkHashes identifies the settings that all nodes must apply. A hash is empty if the network does not use its setting.
type LinkHashes struct{ Regions, Bandwidths string }

// IgnoredSetting is a setting of a network, and the nodes that will never apply it.
type IgnoredSetting struct {
	Setting *LinkSetting
	Nodes   []string
}

// Error says what to do about it.
func (e *IgnoredSetting) Error() string {
	s := e.Setting

	return fmt.Sprintf("these nodes ignore the %s, and %s: %s; give them an image or a program of posnet %s or later, or remove the %s",
		s.Name, s.effect, strings.Join(e.Nodes, ", "), s.firstRelease, s.Name)
}

// KnowsLinkSettings reports whether the program of a node can apply all settings.
func KnowsLinkSettings(s *message.Status) bool {
	return !slices.ContainsFunc(linkSettings, func(setting *LinkSetting) bool {
		_, isKnown := setting.applied(s)
		return !isKnown
	})
}

// FindIgnored returns a setting that the network uses, and that the program of a node does not know. It takes the
// statuses by the names of their nodes.
func (h LinkHashes) FindIgnored(statuses map[string]*message.Status) (ignored *IgnoredSetting, isFound bool) {
	for _, setting := range linkSettings {
		if setting.required(h) == "" {
			continue
		}

		if names := setting.findNodes(statuses, func(_ string, isKnown bool) bool { return !isKnown }); len(names) > 0 {
			return &IgnoredSetting{Setting: setting, Nodes: names}, true
		}
	}

	return nil, false
}

// FindOutdated returns a setting whose last edit has not reached all nodes, and the names of those nodes.
func (h LinkHashes) FindOutdated(statuses map[string]*message.Status) (setting *LinkSetting, names []string) {
	for _, setting := range linkSettings {
		isOutdated := func(hash string, isKnown bool) bool { return isKnown && hash != setting.required(h) }

		if names := setting.findNodes(statuses, isOutdated); len(names) > 0 {
			return setting, names
		}
	}

	return nil, nil
}

func (s *LinkSetting) findNodes(statuses map[string]*message.Status, matches func(hash string, isKnown bool) bool) (names []string) {
	for name, status := range statuses {
		if status != nil && matches(s.applied(status)) {
			names = append(names, name)
		}
	}
	slices.Sort(names)

	return names
}

// BitsPerSecond returns the bandwidth that a node applies to itself, or 0 if it has no limit.
func BitsPerSecond(s message.Status) uint64 {
	if s.Bandwidth == nil || s.Bandwidth.Uplink == nil {
		return 0
	}
	return s.Bandwidth.Uplink.BitsPerSecond
}
