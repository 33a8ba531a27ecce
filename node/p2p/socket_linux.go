package p2p

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// socketBacklog returns the bytes in the send buffer of a socket. It reports whether some of them are on the line.
// Otherwise the buffer is empty, or the peer does not read.
func socketBacklog(c net.Conn) (bytes int64, isSending bool) {
	socket, ok := c.(syscall.Conn)
	if !ok {
		return 0, false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return 0, false
	}

	var unacknowledged, unsent int
	_ = raw.Control(func(fd uintptr) { // a closed socket has no backlog
		unacknowledged, _ = unix.IoctlGetInt(int(fd), unix.SIOCOUTQ)
		unsent, _ = unix.IoctlGetInt(int(fd), unix.SIOCOUTQNSD)
	})
	return int64(unacknowledged), unacknowledged > unsent
}
