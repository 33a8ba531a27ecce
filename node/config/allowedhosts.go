package config

import "slices"

// This file judges the hosts whose web pages may use the API of a node.

// NullHostWarning explains the host "null". Browsers send that origin for a local file, but also for a sandboxed frame,
// which any website can contain.
const NullHostWarning = `the allowed host "null" admits every website that you visit: serve your page from localhost instead`

// HostWarnings returns the risks of a list of allowed hosts.
func HostWarnings(hosts []string) []string {
	if slices.Contains(hosts, "null") {
		return []string{NullHostWarning}
	}

	return nil
}
