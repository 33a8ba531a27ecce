// Package relay joins two TCP connections.
package relay

import (
	"context"
	"io"
	"net"
)

// Join copies data in both directions until the server closes its connection or ctx ends. It closes both connections.
//
// When the client has finished writing, the server sees the end of its input and can still respond. A client such as nc
// depends on this half-close.
func Join(ctx context.Context, client net.Conn, server *net.TCPConn) {
	closeBoth := func() {
		client.Close()
		_ = server.Close() // nothing is buffered
	}
	defer closeBoth()

	stop := context.AfterFunc(ctx, closeBoth)
	defer stop()

	// Both ends notice an error, because their connections close.
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.CloseWrite()
	}()
	_, _ = io.Copy(client, server)
}
