package client

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/node/rpc/message"
)

// handshakeTimeout limits connecting, including the websocket handshake.
const handshakeTimeout = 10 * time.Second

// userAgent lets a node adapt to what this release can decode. With the default of Go, blocks would lack a field.
const userAgent = "posnet/" + release.Version

// dial connects to a node.
func dial(ctx context.Context, address string, d websocket.Dialer) (*websocket.Conn, error) {
	target, err := nodeurl.Parse(address)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", sanitizeText(nodeurl.Redact(address)), sanitizedError{err})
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
	header.Set("User-Agent", userAgent)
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

func readErrorBody(response *http.Response) []byte {
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxHandshakeBytes)) // without it, the status is reported
	return body
}

// nodeError returns the *Error in the body of an HTTP response, or nil if it does not come from a node.
func nodeError(body []byte) error {
	var reply message.Response
	if json.Unmarshal(body, &reply) != nil || reply.Status == 0 {
		return nil
	}
	if reply.Error != "" && reply.Response == nil { // some gateways also report "status" and "error"
		return nil
	}

	return responseError(&reply)
}

// statusError describes the response of a gateway, a proxy or another server that is not a node. It does
// not quote the body, which can repeat credentials.
func statusError(response *http.Response) error {
	code := response.StatusCode
	location := response.Header.Get("Location")

	hint := "not a posnet node: check the port and the path"
	switch {
	case code == http.StatusUnauthorized:
		hint = "a gateway requires valid credentials, as in https://USER:PASSWORD@HOST"
	case code == http.StatusProxyAuthRequired:
		hint = "the proxy requires valid credentials in HTTP_PROXY or HTTPS_PROXY"
	case code == http.StatusForbidden || code == http.StatusTooManyRequests:
		hint = "a gateway or proxy refused the request"
	case code >= http.StatusInternalServerError:
		hint = "a gateway or proxy responded instead of the node"
	case location != "":
		hint = "the redirect to " + sanitizeText(nodeurl.Redact(location)) + " is not followed"
	}

	return fmt.Errorf("HTTP status %d %s: %s", code, http.StatusText(code), hint)
}

// sanitizedError sanitizes an error that may contain text from the server.
type sanitizedError struct{ error }

func (t sanitizedError) Error() string { return sanitizeText(t.error.Error()) }

// Unwrap returns the original error.
func (t sanitizedError) Unwrap() error { return t.error }
