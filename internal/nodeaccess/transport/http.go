package transport

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
)

var httpClient = http.Client{
	// A node must not make its client send requests to other hosts.
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	Transport: &http.Transport{
		Proxy: func(r *http.Request) (*url.URL, error) { return nodeurl.Proxy(r.URL) },
		OnProxyConnectResponse: func(_ context.Context, _ *url.URL, _ *http.Request, r *http.Response) error {
			return tunnelError(r)
		},
		DialContext:            (&net.Dialer{Timeout: handshakeTimeout}).DialContext,
		TLSHandshakeTimeout:    handshakeTimeout,
		IdleConnTimeout:        time.Minute,
		MaxResponseHeaderBytes: maxHandshakeBytes,
	},
}

// responsePrefix is how every response of a node begins.
const responsePrefix = `{"status":`

// Call sends a request and returns the JSON of a node's response, whatever its status. The caller must close it.
func Call(ctx context.Context, address, request string) (io.ReadCloser, error) {
	response, err := send(ctx, http.MethodPost, address, "", strings.NewReader(request))
	if err != nil {
		return nil, err
	}

	if response.StatusCode >= http.StatusMultipleChoices {
		defer response.Body.Close()

		body := readErrorBody(response)
		if nodeError(body) == nil {
			return nil, fmt.Errorf("%s: %w", nodeurl.Redact(address), statusError(response))
		}
		return io.NopCloser(bytes.NewReader(body)), nil
	}

	body := bufio.NewReader(response.Body)
	if prefix, err := body.Peek(len(responsePrefix)); string(prefix) != responsePrefix {
		defer response.Body.Close()

		if err == nil || errors.Is(err, io.EOF) {
			err = statusError(response)
		}
		return nil, fmt.Errorf("%s: %w", nodeurl.Redact(address), sanitizedError{err})
	}

	return readCloser{body, response.Body}, nil
}

type readCloser struct {
	io.Reader
	io.Closer
}

// State requests the state of a network with its proof. The caller must close the response.
func State(ctx context.Context, address string) (io.ReadCloser, error) {
	response, err := send(ctx, http.MethodGet, address, "state", nil)
	if err != nil {
		return nil, err
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}

	defer response.Body.Close()
	return nil, cmp.Or(nodeError(readErrorBody(response)), fmt.Errorf("get the state: %w", statusError(response)))
}

func send(ctx context.Context, method, address, resource string, body io.Reader) (*http.Response, error) {
	target, err := nodeurl.Parse(address)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", SanitizeText(nodeurl.Redact(address)), err)
	}

	var response *http.Response
	request, err := http.NewRequestWithContext(ctx, method, nodeurl.HTTP(target, resource).String(), body)
	if err == nil {
		response, err = httpClient.Do(request)
	}
	if failed, ok := errors.AsType[*url.Error](err); ok {
		failed.URL = nodeurl.Redact(failed.URL) // net/http hides only the password
	}
	if err != nil {
		return nil, sanitizedError{err}
	}

	return response, nil
}
