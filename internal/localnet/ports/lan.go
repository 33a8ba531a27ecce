package ports

import "net"

// FindLANIP returns the IP address at which other hosts reach this host; 127.0.0.1 if there is none.
func FindLANIP() string {
	// Connecting a UDP socket selects a route without sending a packet. The address is
	// reserved for documentation (RFC 5737).
	if c, err := net.Dial("udp4", "192.0.2.1:9"); err == nil {
		defer c.Close()
		if ip := c.LocalAddr().(*net.UDPAddr).IP; ip.IsGlobalUnicast() {
			return ip.String()
		}
	}
	all, _ := net.InterfaceAddrs() // without them, only this host can connect
	for _, a := range all {
		if network, ok := a.(*net.IPNet); ok && network.IP.To4() != nil && network.IP.IsGlobalUnicast() {
			return network.IP.String()
		}
	}
	return Loopback
}

// ReplaceWildcard replaces 0.0.0.0 and [::] in a listen address with an address of this host.
func ReplaceWildcard(listen, host string) string {
	wildcard, port, err := net.SplitHostPort(listen)
	if ip := net.ParseIP(wildcard); err == nil && ip.IsUnspecified() {
		return net.JoinHostPort(host, port)
	}
	return listen
}
