package nodestatus

import "strings"

// ExplainIgnoredRegions describes nodes whose status has no regions, in a network that has some.
func ExplainIgnoredRegions(names []string) string {
	return "these nodes ignore the regions, and delay no message: " + strings.Join(names, ", ") +
		"; give them an image or a program of posnet 0.10.0 or later, or remove the regions"
}
