//go:build !linux || race

package p2p

import "net"

// withDirectCalls has an effect only on Linux.
func withDirectCalls(c net.Conn) net.Conn { return c }
