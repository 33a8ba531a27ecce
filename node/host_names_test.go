package node

import (
	"net"
	"net/http"
	"testing"
)

// A website that resolves its own name to 127.0.0.1 sends that name, and no origin.
func TestOnlyLoopbackPortsCheckTheHost(t *testing.T) {
	for listen, isChecked := range map[string]bool{"127.0.0.1:0": true, "localhost:0": true, "0.0.0.0:0": false, ":0": false} {
		o := soleValidator()
		o.Config.Listen.API, o.Config.Listen.Metrics = listen, listen
		o.Config.AllowedHosts = []string{"proxy.example"}
		o.Config.Pprof = true

		n, err := Start(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = n.Close() })

		for address, paths := range map[string][]string{
			n.Addresses().API:     {"/", "/state", "/version", "/ws", "/missing"},
			n.Addresses().Metrics: {"/metrics", "/healthz", "/debug/pprof/"},
		} {
			for _, path := range paths {
				for host, isForeign := range map[string]bool{"site.example:9000": true, "proxy.example": false, "localhost:9000": false} {
					if got := statusForHost(t, address, path, host); (got == http.StatusForbidden) != (isChecked && isForeign) {
						t.Errorf("on %s, GET %s for %s has the status %d", listen, path, host, got)
					}
				}
			}
		}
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
