package node

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestPprofOnlyOnMetricsPort(t *testing.T) {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	hasProfile := func(address string) bool {
		response, err := client.Get("http://" + address + "/debug/pprof/heap")
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()

		return response.StatusCode != http.StatusNotFound
	}

	for _, isOn := range []bool{false, true} {
		o := soleValidator()
		o.Config.Listen.Metrics = "127.0.0.1:0"
		o.Config.Pprof = isOn
		n, err := Start(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}

		onMetrics, onAPI := hasProfile(n.Addresses().Metrics), hasProfile(n.Addresses().API)
		if onMetrics != isOn || onAPI {
			t.Errorf("pprof is %v: profiles on the metrics port: %v, on the API port: %v", isOn, onMetrics, onAPI)
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}
}

// A program that imports this package may serve http.DefaultServeMux to the public.
func TestImportRegistersNoPprof(t *testing.T) {
	_, pattern := http.DefaultServeMux.Handler(httptest.NewRequest(http.MethodGet, "/debug/pprof/heap", nil))
	if strings.Contains(pattern, "pprof") {
		t.Errorf("http.DefaultServeMux has the pattern %q: do not import net/http/pprof", pattern)
	}
}
