// Package transport reaches a node, or a server in its place, over a websocket or HTTP. It handles credentials and
// proxies, and explains the responses of gateways. Its errors are safe to print, although the server is not trusted.
package transport

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/node/rpc/message"
)

// handshakeTimeout limits connecting, including the websocket handshake.
const handshakeTimeout = 10 * time.Second

// Dial opens a websocket. address is "HOST:PORT", or the URL of a node's web page or websocket.
func Dial(ctx context.Context, address string, d websocket.Dialer) (*websocket.Conn, error) {
	target, err := nodeurl.Parse(address)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", SanitizeText(nodeurl.Redact(address)), sanitizedError{err})
	}
	proxy, err := nodeurl.Proxy(nodeurl.HTTP(target, ""))
	if err != nil {
		return nil, err
	}

	ws, err := handshake(ctx, *target, proxy, d)
	if err != nil {
		route := nodeurl.Redact(target.String())
		if proxy != nil {
			route += " through the proxy " + proxy.Host
		}
		return nil, fmt.Errorf("connect to %s: %w", route, sanitizedError{err})
	}

	ws.SetReadLimit(message.MaxResponseBytes)
	return ws, nil
}

// handshake opens a websocket. proxy may be nil.
func handshake(ctx context.Context, target url.URL, proxy *url.URL, d websocket.Dialer) (*websocket.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()

	header := authorization("Authorization", target.User)
	target.User = nil // not allowed in the URL of a websocket

	isTunnel := proxy != nil && proxyPorts[proxy.Scheme] != ""
	if !isTunnel {
		d.Proxy = http.ProxyURL(proxy) // none, or SOCKS
	}

	conn := &handshakeLimitConn{remaining: maxHandshakeBytes}
	keepOpen := func() bool { return true }
	d.NetDialContext = func(_ context.Context, network, address string) (net.Conn, error) {
		firstHop := address
		if isTunnel {
			firstHop = proxyAddress(proxy)
		}

		var err error
		if conn.Conn, err = new(net.Dialer).DialContext(ctx, network, firstHop); err != nil {
			return nil, err
		}
		// The websocket library ignores a cancellation while it waits for the response.
		keepOpen = context.AfterFunc(ctx, func() { conn.Close() })

		if isTunnel {
			return openTunnel(conn, proxy, address)
		}
		return conn, nil
	}

	ws, response, err := d.DialContext(context.WithoutCancel(ctx), target.String(), header)
	switch {
	case !keepOpen():
		return nil, fmt.Errorf("no response: %w", ctx.Err())
	case err != nil && response != nil:
		return nil, cmp.Or(nodeError(readErrorBody(response)), fmt.Errorf("%w: %w", err, statusError(response)))
	case err != nil:
		return nil, err
	}

	conn.handshakeDone = true // before the first read of a message
	return ws, nil
}

// authorization returns a header for basic authentication, which is empty without a user.
func authorization(name string, user *url.Userinfo) http.Header {
	header := http.Header{}
	if user != nil {
		password, _ := user.Password()
		header.Set(name, "Basic "+base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password)))
	}

	return header
}

// maxHandshakeBytes limits the response to the handshake. Otherwise a server could fill the memory
// with headers until handshakeTimeout.
const maxHandshakeBytes = 32 << 10

// handshakeLimitConn limits the bytes read during the handshake. It is not safe for concurrent use
// until then.
type handshakeLimitConn struct {
	net.Conn
	remaining     int
	handshakeDone bool
}

func (o *handshakeLimitConn) Read(b []byte) (int, error) {
	if o.handshakeDone {
		return o.Conn.Read(b)
	}
	if o.remaining <= 0 {
		return 0, fmt.Errorf("not a posnet node: handshake response larger than %d bytes", maxHandshakeBytes)
	}
	n, err := o.Conn.Read(b[:min(len(b), o.remaining)])
	o.remaining -= n
	return n, err
}
