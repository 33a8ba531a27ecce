package web

import (
	"encoding/json"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"rsc.io/qr"
)

const (
	invitationName = "invitation.json"
	// maxPageBytes limits the URL in a QR code. A denser code cannot be scanned from the back of a room.
	maxPageBytes = 300
	// maxLinks limits the addresses from which the user chooses.
	maxLinks = 4
)

// invitation tells the page how other devices can open it.
type invitation struct {
	Links        []link `json:"links"`        // the most likely first; empty if none is known
	LoopbackOnly bool   `json:"loopbackOnly"` // no other device can connect

	// InCluster makes the page suggest the commands of the kubectl plugin.
	InCluster bool `json:"inCluster,omitempty"`
}

type link struct {
	URL string `json:"url"`
	QR  []byte `json:"qr"` // a PNG
}

// serveInvitation responds to a page, which sends its own URL: a proxy may have changed scheme, host and path.
// The server's Addr must be the address of its listener.
func serveInvitation(w http.ResponseWriter, r *http.Request, addresses func() []netip.Addr) {
	page, err := url.Parse(r.URL.Query().Get("page"))
	if err != nil || page.Host == "" || len(page.String()) > maxPageBytes {
		http.Error(w, "the parameter page must be the URL of the page, of at most 300 bytes", http.StatusBadRequest)
		return
	}

	out := invitation{Links: []link{}, InCluster: isPod()}
	listener := listenerOf(r)

	switch {
	case !isLocalHost(page.Hostname()):
		out.add(page)
	case !isFromThisComputer(r):
		// The addresses of this host are not for strangers.
	case listener.Addr().IsLoopback():
		out.LoopbackOnly = true
	case listener.Addr().IsUnspecified():
		for _, ip := range addresses() {
			page.Host = netip.AddrPortFrom(ip, listener.Port()).String()
			out.add(page)
		}
	}

	w.Header().Set("Content-Type", contentTypes[".json"])
	_ = json.NewEncoder(w).Encode(out) // the client may have disconnected
}

func (i *invitation) add(page *url.URL) {
	if code, err := qr.Encode(page.String(), qr.M); err == nil && len(i.Links) < maxLinks {
		i.Links = append(i.Links, link{page.String(), code.PNG()})
	}
}

// listenerOf returns the address on which the server of a request listens, or zero if that is unknown.
func listenerOf(r *http.Request) (address netip.AddrPort) {
	if server, ok := r.Context().Value(http.ServerContextKey).(*http.Server); ok {
		address, _ = netip.ParseAddrPort(server.Addr)
	}

	return address
}

// isLocalHost reports whether a host means "this device" on every device.
func isLocalHost(host string) bool {
	ip := net.ParseIP(host)

	return strings.HasSuffix("."+strings.ToLower(host), ".localhost") || ip.IsLoopback() || ip.IsUnspecified()
}

// isFromThisComputer reports whether the user sits at the computer of the node. Requests of strangers also come
// from loopback: through a proxy, through a sidecar of a pod, or from a page whose name resolves to loopback.
func isFromThisComputer(r *http.Request) bool {
	client, _ := netip.ParseAddrPort(r.RemoteAddr) // zero is not loopback
	isProxied := slices.ContainsFunc([]string{"Forwarded", "X-Forwarded-For", "X-Real-Ip", "Via"},
		func(name string) bool { return r.Header.Get(name) != "" })

	return client.Addr().IsLoopback() && isLocalHost((&url.URL{Host: r.Host}).Hostname()) && !isPod() && !isProxied
}

func isPod() bool { return os.Getenv("KUBERNETES_SERVICE_HOST") != "" }

// virtualInterface matches the usual names of interfaces to containers and virtual machines.
var virtualInterface = regexp.MustCompile(`(?i)^(docker|podman|cni|br-|bridge|veth|vir|vm|vbox|lx)`)

// hostAddresses returns the IPv4 addresses of this host, those of tunnels and virtual machines last. They are not
// cached, because a teacher may switch to a hotspot.
func hostAddresses() []netip.Addr {
	var physical, virtual []netip.Addr

	interfaces, _ := net.Interfaces() // without them, the page says that no address is known
	for _, i := range interfaces {
		addresses, _ := i.Addrs()
		for _, address := range addresses {
			prefix, _ := netip.ParsePrefix(address.String())

			switch ip := prefix.Addr(); {
			case i.Flags&net.FlagRunning == 0 || !ip.Is4() || !ip.IsGlobalUnicast():
			case i.Flags&net.FlagPointToPoint != 0 || virtualInterface.MatchString(i.Name):
				virtual = append(virtual, ip)
			default:
				physical = append(physical, ip)
			}
		}
	}

	return append(physical, virtual...)
}
