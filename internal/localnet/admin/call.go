package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// serveCall returns the handler of an operation with one result. A result is JSON, and an error is text.
func serveCall(operation func(*http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		result, err := operation(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
			return
		}
		_ = json.NewEncoder(w).Encode(result) // fails only if the client is gone
	}
}

// call is the client of serveCall.
func (n *Network) call(ctx context.Context, path string, args url.Values, result any) error {
	status, body, err := n.request(ctx, http.MethodPost, path+"?"+args.Encode())

	switch {
	case err != nil:
		return err
	case status == http.StatusOK:
		return json.Unmarshal(body, result)
	case status == http.StatusMethodNotAllowed:
		return fmt.Errorf("network %s: %w", n.Name, errUnsupported)
	}
	return errors.New(strings.TrimSpace(string(body)))
}
