package quota

import "net/netip"

// ipv6Bits is the network that one IPv6 customer usually has to choose addresses from.
const ipv6Bits = 64

// originOf returns the part of an address (host:port) that a client cannot change
// at will. All addresses without an IP have the same origin.
func originOf(address string) netip.Prefix {
	at, _ := netip.ParseAddrPort(address) // without an IP, the address and its prefix are zero
	ip := at.Addr().Unmap().WithZone("")
	prefix, _ := ip.Prefix(min(ip.BitLen(), ipv6Bits))

	return prefix
}
