// Package allowedhosts judges the names by which clients may address a node, and the hosts whose web pages may use its API.
package allowedhosts

import "slices"

// NullWarning explains the host "null". Browsers send that origin for a local file, but also for a sandboxed frame,
// which any website can contain.
const NullWarning = `the allowed host "null" admits every website that you visit: serve your page from localhost instead`

// Warnings returns the risks of a list of allowed hosts.
func Warnings(hosts []string) []string {
	if slices.Contains(hosts, "null") {
		return []string{NullWarning}
	}

	return nil
}
