//go:build !linux

package p2p

import "net"

// socketBacklog knows no backlog on this system, so only a simulated bandwidth shows as one.
func socketBacklog(net.Conn) (bytes int64, isSending bool) { return 0, false }
