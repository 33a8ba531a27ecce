package node

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/config"
)

func TestNodeHasItsBandwidthFromTheStartAndFollowsChanges(t *testing.T) {
	o := soleValidator()
	path := filepath.Join(filepath.Dir(openConfigFile(t, &o)), config.BandwidthsFile)

	limits := config.Bandwidths{BitsPerSecond: map[string]uint64{"alice": 2e6, "bob": 3e6}}
	must(t, os.WriteFile(path, limits.Encode(), 0o600))

	n, err := Start(t.Context(), o)
	must(t, err)
	defer n.Close()

	api, err := client.Dial(t.Context(), n.Addresses().API, client.Options{})
	must(t, err)
	defer api.Close()

	checkStatus := func() error {
		status, err := api.Status(t.Context())
		must(t, err)

		var applied uint64
		if uplink := status.Bandwidth.Uplink; uplink != nil {
			applied = uplink.BitsPerSecond
		}
		if status.Bandwidth.Hash != limits.Hash() || applied != limits.BitsPerSecond["alice"] {
			return fmt.Errorf("the node reports %d bits per second and the hash %q, with %+v", applied, status.Bandwidth.Hash, limits)
		}
		return nil
	}
	must(t, checkStatus())

	delete(limits.BitsPerSecond, "alice")
	must(t, os.WriteFile(path, limits.Encode(), 0o600))
	await.NoError(t, "the end of the limit", checkStatus)
}
