package nodeurl

import (
	"errors"
	"net"
	"net/url"
	"slices"
	"sync/atomic"

	"golang.org/x/net/http/httpproxy"
)

var proxyDisabled atomic.Bool

// DisableProxy makes this process connect to all nodes directly. It is for programs that connect to the
// addresses of pods, which a proxy cannot reach and NO_PROXY often omits. A test can undo that.
func DisableProxy() (undo func()) {
	wasDisabled := proxyDisabled.Swap(true)

	return func() { proxyDisabled.Store(wasDisabled) }
}

// Proxy returns the proxy for an HTTP URL according to HTTP_PROXY, HTTPS_PROXY and NO_PROXY, or nil. The
// addresses of this host have no proxy, since a local network can listen on any of them.
func Proxy(target *url.URL) (*url.URL, error) {
	if proxyDisabled.Load() {
		return nil, nil
	}

	proxy, err := httpproxy.FromEnvironment().ProxyFunc()(target)
	if err != nil || proxy == nil || isThisHost(net.ParseIP(target.Hostname())) {
		return nil, err
	}
	if proxy.Hostname() == "" {
		return nil, errors.New("the proxy of HTTP_PROXY or HTTPS_PROXY has no host")
	}

	return proxy, nil
}

func isThisHost(ip net.IP) bool {
	if ip == nil {
		return false
	}

	addresses, _ := net.InterfaceAddrs() // without the list, the proxy is used
	return ip.IsUnspecified() || slices.ContainsFunc(addresses, func(address net.Addr) bool {
		own, ok := address.(*net.IPNet)
		return ok && own.IP.Equal(ip)
	})
}
