package release

import "strings"

// LacksPprof reports whether the exit reason of a node is that of a release before 0.2.0 whose configuration
// enables pprof.
func LacksPprof(exitReason string) bool {
	return strings.Contains(exitReason, `config: unknown field "pprof"`)
}
