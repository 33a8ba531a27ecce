package node

import (
	"net"
	"net/http"
	"testing"
)

// A website that resolves its own name to 127.0.0.1 sends that name, and no origin.
func TestWhichPortsCheckTheHost(t *testing.T) {
	const loopback, all = "127.0.0.1:0", "0.0.0.0:0"
	proxy := []string{"proxy.example"}

	for name, c := range map[string]struct {
		api, metrics, peersFile  string
		allowed                  []string
		checksAPI, checksMetrics bool
	}{
		"the API on loopback":     {api: loopback, metrics: all, checksAPI: true},
		"the metrics on loopback": {api: ":0", metrics: loopback, checksMetrics: true},
		"behind a local proxy":    {api: "localhost:0", metrics: "localhost:0", allowed: proxy, checksAPI: true, checksMetrics: true},
		"in a container":          {api: all, metrics: all, allowed: proxy, checksAPI: true},
		"in a pod":                {api: all, metrics: ":0", allowed: proxy, peersFile: "peers.json"},
	} {
		o := soleValidator()
		o.Config.Listen.API, o.Config.Listen.Metrics = c.api, c.metrics
		o.Config.AllowedHosts = c.allowed
		o.Config.PeersFile = c.peersFile
		o.Config.Pprof = true

		n, err := Start(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = n.Close() })

		isForeign := map[string]bool{
			"site.example:9000": true, "proxy.example": len(c.allowed) == 0, "localhost:9000": false, "192.0.2.1:9000": false,
		}
		check := func(address string, isChecked bool, paths ...string) {
			for _, path := range paths {
				for host, isForeign := range isForeign {
					if got := statusForHost(t, address, path, host); (got == http.StatusForbidden) != (isChecked && isForeign) {
						t.Errorf("%s: GET %s for %s has the status %d", name, path, host, got)
					}
				}
			}
		}

		check(n.Addresses().API, c.checksAPI, "/", "/state", "/version", "/ws", "/missing")
		check(n.Addresses().Metrics, c.checksMetrics, "/metrics", "/healthz", "/debug/pprof/")
	}
}

// statusForHost connects through 127.0.0.1, as port forwarding does.
func statusForHost(t *testing.T, address, path, host string) int {
	t.Helper()

	_, port, _ := net.SplitHostPort(address)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://127.0.0.1:"+port+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Host, request.Close = host, true

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	return response.StatusCode
}
