package rpc

import (
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// serviceDomains end the names of Kubernetes' Services. Public DNS has neither, so no website can resolve such a name.
// In contrast, SERVICE.NAMESPACE can be a public domain, such as alpha-api.games.
var serviceDomains = []string{".svc", ".svc.cluster.local", ".svc.cluster.local."}

// checkOrigin rejects requests of web pages that are not allowed to use this node. Browsers send the origin of a page,
// and some libraries send the address that they dial.
//
// The Host header must be a name that no website controls, or an allowed host. Otherwise a page could
// resolve its own host name to the node (DNS rebinding) and would have the same origin. Its GET requests then have no
// origin at all. A node can refuse those only if it knows the names by which programs reach it.
func (s *Server) checkOrigin(r *http.Request) *message.Error {
	host := (&url.URL{Host: r.Host}).Hostname()
	isKnownName := config.AdmitsHost(r.Host, s.options.AllowedHosts) || s.isServiceName(host) || s.isListenName(host)
	if s.knowsItsNames() && !isKnownName {
		return message.Errorf(message.StatusForbidden, "%s", config.HostRefusal(r.Host))
	}

	origin := r.Header.Get("Origin")
	if origin == "" {
		return nil
	}

	page, err := url.Parse(origin)
	hasHost := err == nil && page.Host != ""
	isSameOrigin := hasHost && strings.EqualFold(page.Host, r.Host)

	if isSameOrigin && s.isServiceName(host) {
		return nil
	}
	if _, err := netip.ParseAddr(host); err != nil && !s.isAllowed(host) {
		return message.Errorf(message.StatusForbidden,
			"Web pages cannot use this node by the name %s: use its IP address, or add the name to spec.api.allowedHosts", quote(host))
	}

	isAllowedPage := hasHost && s.isAllowed(page.Hostname())
	isListed := slices.Contains(s.options.AllowedHosts, origin) // "null" is the origin of files
	if !isSameOrigin && !isAllowedPage && !isListed {
		return message.Errorf(message.StatusForbidden,
			"Web pages from %s cannot use this node: add their host to spec.api.allowedHosts", quote(origin))
	}
	return nil
}

// knowsItsNames reports whether the node is on loopback, or the user has listed its names. In a cluster, that list is
// incomplete: programs also use SERVICE.NAMESPACE and the names of load balancers.
func (s *Server) knowsItsNames() bool {
	isInCluster := s.options.ServiceName != ""

	return s.options.IsLoopback || (!isInCluster && len(s.options.AllowedHosts) > 0)
}

func (s *Server) isListenName(host string) bool { return strings.EqualFold(host, s.options.ListenName) }

// isServiceName reports whether a host is the name of a Service in a cluster. With api.forwardTo, that can be
// the Service of another network, which this node does not know.
func (s *Server) isServiceName(host string) bool {
	host = strings.ToLower(host)
	isOwn := s.options.ServiceName != "" && host == s.options.ServiceName

	return isOwn || slices.ContainsFunc(serviceDomains, func(domain string) bool { return strings.HasSuffix(host, domain) })
}

// isAllowed reports whether a host is localhost, a loopback address or an allowed host.
func (s *Server) isAllowed(host string) bool {
	ip, err := netip.ParseAddr(host)
	isLoopback := err == nil && ip.Unmap().IsLoopback()

	return isLoopback || strings.EqualFold(host, "localhost") || slices.Contains(s.options.AllowedHosts, strings.ToLower(host))
}
