package node

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
)

func TestProbes(t *testing.T) {
	for name, c := range map[string]struct {
		node  string
		ready int
	}{
		"the only validator":        {"alice", http.StatusOK},
		"a full node without peers": {"bob", http.StatusServiceUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			o := soleValidator()
			o.Config.Name, o.Keys = c.node, testchain.KeysOf(c.node)
			o.Config.Listen.Metrics = "127.0.0.1:0"

			n, err := Start(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			defer n.Close()

			client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
			expect := func(path string, status int) {
				await.NoError(t, path+" has its status", func() error {
					response, err := client.Get("http://" + n.Addresses().Metrics + path)
					if err != nil {
						return err
					}
					defer response.Body.Close()

					if response.StatusCode != status {
						return fmt.Errorf("got %s, want %d", response.Status, status)
					}
					return nil
				})
			}

			expect("/readyz", c.ready)
			expect("/healthz", http.StatusOK)
		})
	}
}
