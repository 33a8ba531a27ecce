package sim

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

func (n *Network) bandwidthOf(t *testing.T, node int) message.Bandwidth {
	t.Helper()
	status, err := n.Backend(node).Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return *status.Bandwidth
}

func TestNodesReportBandwidths(t *testing.T) {
	t.Parallel()
	n := newTestNetwork(t, 1, nil)
	if got := n.bandwidthOf(t, 0); got != (message.Bandwidth{}) {
		t.Errorf("without bandwidths, the status has %+v", got)
	}

	n.advance(t, time.Second)
	limits := config.Bandwidths{BitsPerSecond: map[string]uint64{"validator-0": 1e6, "validator-2": 3e6}}
	n.SetBandwidths(limits)
	n.advance(t, 3*time.Second)

	if got := n.bandwidthOf(t, 1); got != (message.Bandwidth{Hash: limits.Hash()}) {
		t.Errorf("a node without a limit reports %+v", got)
	}
	before := n.bandwidthOf(t, 2).Uplink
	if before.BitsPerSecond != 3e6 || before.SentBytes == 0 || time.Duration(before.Time-before.Since) != 3*time.Second {
		t.Errorf("after 3 s with 3 Mbit, the uplink is %+v", before)
	}

	peers, _ := n.Backend(1).Peers(t.Context())
	validators, _ := n.Backend(1).Validators(t.Context(), 0)
	if len(peers) != 4 || len(validators.Validators) != 4 {
		t.Fatalf("the peers are %+v, and the validators %+v", peers, validators)
	}
	for _, p := range peers {
		if p.BitsPerSecond != limits.BitsPerSecond[p.Name] {
			t.Errorf("the peer %s has %d bits per second", p.Name, p.BitsPerSecond)
		}
	}
	for _, v := range validators.Validators {
		if v.BitsPerSecond != limits.BitsPerSecond[v.Name] {
			t.Errorf("the validator %s has %d bits per second", v.Name, v.BitsPerSecond)
		}
	}

	n.SetBandwidths(config.Bandwidths{BitsPerSecond: map[string]uint64{"validator-2": 5e6}})
	if got := n.bandwidthOf(t, 2).Uplink; got.BitsPerSecond != 5e6 || got.SentBytes != before.SentBytes || got.Since != before.Since {
		t.Errorf("an edit has changed the uplink from %+v to %+v", before, got)
	}
	if got := n.bandwidthOf(t, 0).Uplink; got != nil {
		t.Errorf("without its limit, a node reports %+v", got)
	}

	n.Stop(2)
	n.Start(2)
	if got := n.bandwidthOf(t, 2).Uplink; got.BitsPerSecond != 5e6 || got.SentBytes != 0 || got.Since != got.Time {
		t.Errorf("after a restart, the uplink is %+v", got)
	}
}
