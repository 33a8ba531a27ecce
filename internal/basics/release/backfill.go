package release

import "regexp"

var beforeBackfill = regexp.MustCompile(`^v?0\.[0-5]\.`)

// CanBackfill reports whether the version of a node shows that it fetches the blocks below its snapshot. It is for
// callers without the node's own status, which has a field for that.
func CanBackfill(version string) bool { return version != "" && !beforeBackfill.MatchString(version) }
