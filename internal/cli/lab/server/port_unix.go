//go:build unix

package server

import (
	"errors"

	"golang.org/x/sys/unix"
)

// isReserved binds without SO_REUSEADDR, which net.Listen would set.
func isReserved(port int) bool {
	addresses := map[int]unix.Sockaddr{unix.AF_INET: &unix.SockaddrInet4{Port: port}, unix.AF_INET6: &unix.SockaddrInet6{Port: port}}

	for family, address := range addresses {
		socket, err := unix.Socket(family, unix.SOCK_STREAM, 0)
		if err != nil {
			continue // a host may lack IPv6
		}

		err = unix.Bind(socket, address)
		_ = unix.Close(socket) // it has no connection
		if errors.Is(err, unix.EADDRINUSE) {
			return true
		}
	}
	return false
}
