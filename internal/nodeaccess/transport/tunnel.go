package transport

import (
	"bufio"
	"cmp"
	"crypto/tls"
	"net"
	"net/http"
	"net/url"
)

// proxyPorts are the default ports of HTTP proxies, by scheme.
var proxyPorts = map[string]string{"http": "80", "https": "443"}

func proxyAddress(proxy *url.URL) string {
	return net.JoinHostPort(proxy.Hostname(), cmp.Or(proxy.Port(), proxyPorts[proxy.Scheme]))
}

// openTunnel requests a tunnel to an address from the HTTP proxy at conn, which it closes after an error.
// The tunnel of the websocket library omits the status code of a refusal, and panics if it has no text.
func openTunnel(conn net.Conn, proxy *url.URL, address string) (_ net.Conn, err error) {
	if proxy.Scheme == "https" {
		conn = tls.Client(conn, &tls.Config{ServerName: proxy.Hostname()})
	}
	defer func() {
		if err != nil {
			conn.Close()
		}
	}()

	request := &http.Request{
		Method: http.MethodConnect,
		URL:    &url.URL{Opaque: address},
		Host:   address,
		Header: authorization("Proxy-Authorization", proxy.User),
	}
	if err := request.Write(conn); err != nil {
		return nil, err
	}

	// The buffer takes no bytes of the node, which sends nothing before the client does.
	response, err := http.ReadResponse(bufio.NewReader(conn), request)
	if err != nil {
		return nil, err
	}

	return conn, tunnelError(response)
}

// tunnelError returns an error unless a proxy has opened the tunnel.
func tunnelError(response *http.Response) error {
	if response.StatusCode != http.StatusOK {
		return statusError(response)
	}

	return nil
}
