package config

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// privateDomains are not in the public DNS, so no website can own a name in them. Containers on Docker Desktop reach the
// loopback address of their host as host.docker.internal. Kubernetes' Services end in .svc or .svc.cluster.local.
//
// A name without a dot is not safe, because a search domain can complete it to a public one.
var privateDomains = []string{".localhost", ".internal", ".local", ".test", ".home.arpa", ".svc"}

// IsLoopback reports whether a configured address, as HOST:PORT, is reachable only from its own computer.
//
// The address of a connection cannot decide that: port forwarding and sidecars reach a pod through 127.0.0.1.
func IsLoopback(address string) bool {
	host := nameOfHost(address)
	ip, err := netip.ParseAddr(host)

	return host == "localhost" || (err == nil && ip.Unmap().IsLoopback())
}

// AdmitsHost reports whether a listener that knows its names serves a request with a Host header. A website can resolve a name of its own
// to the node (DNS rebinding), and the browser then lets it read the responses. The header reveals that name.
func AdmitsHost(header string, allowed []string) bool {
	host := nameOfHost(header)
	if _, err := netip.ParseAddr(host); err == nil || host == "localhost" {
		return true
	}

	isPrivate := slices.ContainsFunc(privateDomains, func(domain string) bool { return strings.HasSuffix(host, domain) })
	isFromProgram := header == "" // browsers always send the header

	return isPrivate || isFromProgram || slices.Contains(allowed, host)
}

// HostRefusal explains a Host header that AdmitsHost rejects.
func HostRefusal(header string) string {
	return fmt.Sprintf("This node does not serve the name %.256q: use localhost, or add the name to spec.api.allowedHosts or --allowed-hosts",
		nameOfHost(header))
}

// nameOfHost returns the host of an address in lower case, without a port or a final dot.
func nameOfHost(address string) string {
	return strings.TrimSuffix(strings.ToLower((&url.URL{Host: address}).Hostname()), ".")
}
