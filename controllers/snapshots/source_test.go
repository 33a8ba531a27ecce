package snapshots

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// All namespaces share one slot for saving, which a tenant's pod must not keep.
func TestFetchGivesUpOnStalledNodes(t *testing.T) {
	pod := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer pod.Close()

	address := pod.Listener.Addr().String()
	_, err := fetch(t.Context(), stateSource{nodes: []string{address, address}}, 10*time.Millisecond)
	if err == nil || strings.Count(err.Error(), "node "+address) < 2 {
		t.Errorf("got %v, want an error for each node", err)
	}
}
