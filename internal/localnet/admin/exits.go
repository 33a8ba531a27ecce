package admin

import (
	"context"
	"encoding/json"
	"net/http"
)

// ExitsFunc returns the reason of the last exit of each node that has exited since it was started on purpose. A node that
// was stopped is left out.
type ExitsFunc func() map[string]string

func (f ExitsFunc) serve(*http.Request) (any, error) { return f(), nil }

// Exits returns the result of the network's ExitsFunc. A network without one, such as that of a test, reports none.
func (n *Network) Exits(ctx context.Context) (reasons map[string]string, err error) {
	ctx, cancel := context.WithTimeout(ctx, infoTimeout)
	defer cancel()

	status, body, err := n.request(ctx, http.MethodGet, "/exits")
	if err != nil || status != http.StatusOK {
		return nil, err
	}

	err = json.Unmarshal(body, &reasons)
	return reasons, err
}
