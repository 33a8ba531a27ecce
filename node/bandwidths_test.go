package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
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

func TestNodeWithAFullLineRefusesClients(t *testing.T) {
	g := testchain.Genesis(map[string]uint64{"alice": 1, "bob": 1}, "anna")
	g.Params.MaxDataBytes = types.MaxDataBytes
	g.ProtocolVersion = g.Params.LowestVersion()

	start := func(name string, peers ...config.Peer) *Node {
		o := soleValidator()
		o.Genesis, o.Keys = g, testchain.KeysOf(name)
		o.Config.Name, o.Config.Peers, o.Config.Builder.When = name, peers, "false"

		n, err := Start(t.Context(), o)
		must(t, err)
		t.Cleanup(func() { _ = n.Close() })
		return n
	}
	bob := start("bob")
	alice := start("alice", config.Peer{Name: "bob", Key: testchain.Key("bob").Public(), Address: bob.Addresses().P2P})
	alice.mesh.SetBandwidth(config.MinBandwidth)

	api, err := client.Dial(t.Context(), alice.Addresses().API, client.Options{})
	must(t, err)
	defer api.Close()

	var nonce uint64
	await.NoError(t, "a refusal", func() error {
		var records []*types.Record
		for i := range uint64(40) { // more than a second of the line
			r := &types.Record{
				Type: types.Transfer, Time: types.TimeOf(time.Now()), Sender: testchain.Account("anna"), Receiver: testchain.Account("ben"),
				Nonce: nonce + i, Data: make([]byte, types.MaxDataBytes),
			}
			records = append(records, r.Sign(g.Network(), testchain.Key("anna")))
		}

		err := api.Merge(t.Context(), records...)
		if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Reason == message.ReasonLineFull {
			return nil
		}
		if err == nil {
			nonce += 40
		}
		time.Sleep(100 * time.Millisecond) // faster requests could fill the queue of the link before it lags
		return fmt.Errorf("after %d records, the result is %w", nonce, err)
	})
}
