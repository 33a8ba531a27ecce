package javascript_test

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/posnet/posnet/test/inprocess"
)

// serveControl lets a script stop and start nodes. It returns the URL.
func serveControl(t *testing.T, network *inprocess.Network) string {
	t.Helper()

	routes := http.NewServeMux()
	for i, node := range network.Nodes {
		routes.HandleFunc("POST /stop/"+strconv.Itoa(i), func(http.ResponseWriter, *http.Request) { node.Stop() })
		routes.HandleFunc("POST /start/"+strconv.Itoa(i), func(http.ResponseWriter, *http.Request) { node.Start() })
	}

	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)

	return server.URL
}

// Each script gets a network with data, and another one without. Node must exit by itself.
func TestClient(t *testing.T) {
	t.Parallel()

	for script, validators := range map[string]int{"send": 2, "failover": 4, "follow": 1} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			dir := newDirectory(t)

			network := inprocess.Start(t, newDesign(t, validators), 0)
			other := newDesign(t, 1)
			other.Spec.Ledger.MaxDataBytes = nil

			env := []string{
				"POSNET_URLS=" + addresses(network),
				"OTHER_URL=" + addresses(inprocess.Start(t, other, 0)),
				"CONTROL_URL=" + serveControl(t, network),
			}
			t.Log(mustRun(t, dir, env, "node", "--test-reporter=spec", script+".test.js"))
		})
	}
}
