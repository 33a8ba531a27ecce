package transport

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/node/rpc/message"
)

// SanitizeText returns text from a node for an error. The node may be untrusted, and its text could control the terminal.
func SanitizeText(text string) string { return printable.Line(text, 900) }

// SanitizeError wraps an error that may contain text from the server.
func SanitizeError(err error) error { return sanitizedError{err} }

type sanitizedError struct{ error }

func (e sanitizedError) Error() string { return SanitizeText(e.error.Error()) }

func (e sanitizedError) Unwrap() error { return e.error }

// ResponseError returns the error in a response.
func ResponseError(r *message.Response) *message.Error {
	text := SanitizeText(r.Error)
	if strings.TrimSpace(text) == "" {
		text = fmt.Sprintf("the node responded with status %d without a message", r.Status)
	}

	return &message.Error{Status: r.Status, Message: text, Reason: message.ErrorReason(SanitizeText(string(r.Reason)))}
}

func readErrorBody(response *http.Response) []byte {
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxHandshakeBytes)) // without it, the status is reported
	return body
}

// nodeError returns the *message.Error in the body of an HTTP response, or nil if it does not come from a node.
func nodeError(body []byte) error {
	var reply message.Response
	if json.Unmarshal(body, &reply) != nil || reply.Status == 0 {
		return nil
	}
	if reply.Error != "" && reply.Response == nil { // some gateways also report "status" and "error"
		return nil
	}

	return ResponseError(&reply)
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
		hint = "the redirect to " + SanitizeText(nodeurl.Redact(location)) + " is not followed"
	}

	return fmt.Errorf("HTTP status %d %s: %s", code, http.StatusText(code), hint)
}
