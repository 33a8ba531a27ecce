// Package nodeurl parses the address of a node's client API, and selects the proxy for it.
package nodeurl

import (
	"errors"
	"net/url"
	"strconv"
	"strings"
	"unicode"
)

var websocketSchemes = map[string]string{"http": "ws", "https": "wss", "ws": "ws", "wss": "wss"}

// Parse returns the URL of the websocket at an address: PORT on this host, HOST:PORT, or the URL of a
// node's web page or websocket. The URL can contain credentials, the error does not.
func Parse(address string) (*url.URL, error) {
	address = strings.TrimFunc(address, isDelimiter)
	address, _, _ = strings.Cut(address, "#") // the view of the web page
	if port := strings.TrimPrefix(address, ":"); IsPort(port) {
		address = "127.0.0.1:" + port
	}
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}

	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || strings.HasSuffix(u.Host, ":") { // err can quote a password
		return nil, errors.New("the address must be HOST:PORT or a URL, with any password percent-encoded")
	}
	if u.Port() != "" && !IsPort(u.Port()) {
		return nil, errors.New("the port must be 1 to 65535")
	}
	scheme, ok := websocketSchemes[u.Scheme]
	if !ok {
		return nil, errors.New("the scheme must be http, https, ws or wss")
	}

	// The path of a websocket URL is kept, because a gateway can publish the websocket under any path.
	isPage := scheme != u.Scheme || u.Path == "" || strings.HasSuffix(u.Path, "/")
	isWebsocket := strings.HasSuffix(u.Path, "/ws")
	if isPage && !isWebsocket {
		u.Path = strings.TrimRight(strings.TrimSuffix(u.Path, "/index.html"), "/") + "/ws"
	}
	u.Scheme = scheme

	return u, nil
}

// isDelimiter reports whether a character can surround a pasted address.
func isDelimiter(r rune) bool {
	return unicode.IsSpace(r) || unicode.In(r, unicode.Cf, unicode.Quotation_Mark) || r == '<' || r == '>'
}

// IsPort reports whether a text is the number of a port.
func IsPort(text string) bool {
	port, err := strconv.ParseUint(text, 10, 16)
	return err == nil && port > 0
}

// HTTP returns the URL of a resource next to a websocket. The empty name is that of the web page.
func HTTP(websocket *url.URL, name string) *url.URL {
	u := *websocket
	u.Scheme = strings.Replace(u.Scheme, "ws", "http", 1)
	u.Path = strings.TrimSuffix(u.Path, "/ws") + "/" + name

	return &u
}

// Redact returns an address, valid or not, without the parts that can be secret: user, password, query
// and fragment.
func Redact(address string) string {
	scheme := ""
	if i := strings.Index(address, "://"); i >= 0 && !strings.ContainsAny(address[:i], ":@?#") {
		scheme = address[:i+len("://")]
	}
	rest := address[len(scheme):]

	start := strings.LastIndexByte(rest, '@') + 1
	end := strings.IndexAny(rest+"?", "?#")
	if end < start { // either a password contains "?", or a query contains "@"
		return scheme + "..."
	}

	return scheme + rest[start:end]
}
