package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// update is a line of the response to a request that reports its progress. Only the last one has no progress.
type update[P any] struct {
	Progress *P     `json:"progress,omitempty"`
	Error    string `json:"error,omitempty"`
}

// serveProgress returns the handler of an operation that reports its progress.
func serveProgress[P any](operation func(r *http.Request, report func(P)) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		send := func(u update[P]) { // fails only if the client is gone
			_ = json.NewEncoder(w).Encode(u)
			_ = http.NewResponseController(w).Flush()
		}

		var result update[P]
		if err := operation(r, func(p P) { send(update[P]{Progress: &p}) }); err != nil {
			result.Error = err.Error()
		}
		send(result)
	}
}

// follow is the client of serveProgress.
func follow[P any](ctx context.Context, n *Network, path string, report func(P)) error {
	response, err := n.send(ctx, http.MethodPost, path)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("network %s: %w", n.Name, errUnsupported)
	}

	for lines := json.NewDecoder(response.Body); ; {
		var u update[P]
		switch err := lines.Decode(&u); {
		case err != nil:
			return fmt.Errorf("network %s no longer responds: %w", n.Name, err)
		case u.Error != "":
			return errors.New(u.Error)
		case u.Progress == nil:
			return nil
		}
		report(*u.Progress)
	}
}
