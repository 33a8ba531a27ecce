package sim

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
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

// newLimitedNetwork returns a running network of equal validators, which accepts data and builds large blocks.
func newLimitedNetwork(t *testing.T, seed uint64, limits []uint64) *Network {
	t.Helper()

	stakes := map[string]uint64{}
	var nodes []Node
	for i := range limits {
		name := fmt.Sprint("validator-", i)
		stakes[name] = 1
		nodes = append(nodes, Node{Keys: testchain.KeysOf(name), Config: &config.Config{
			Name:      name,
			Builder:   config.Builder{When: buildOnDemand, Interval: config.Duration(100 * time.Millisecond), MaxRecords: 1000, MaxBytes: types.MaxBlockBytes},
			Consensus: config.Consensus{ProposeTimeout: config.Duration(3 * time.Second), MinBlockInterval: config.Duration(500 * time.Millisecond)},
		}})
	}

	g := testchain.Genesis(stakes, slices.Sorted(maps.Keys(stakes))...)
	g.Time, g.ProtocolVersion, g.Params.MaxDataBytes = StartTime, 2, types.MaxDataBytes
	n, err := NewNetwork(seed, g, nodes, nil)
	if err != nil {
		t.Fatal(err)
	}

	n.setLimits(limits)
	for i := range nodes {
		n.Start(i)
	}
	return n
}

func (n *Network) setLimits(limits []uint64) {
	bandwidths := config.Bandwidths{BitsPerSecond: map[string]uint64{}}
	for i, limit := range limits {
		bandwidths.BitsPerSecond[n.w.nodes[i].name] = limit
	}
	n.SetBandwidths(bandwidths)
}

// submitData sends a transfer with data to a node, from the account with the name of that node.
func (n *Network) submitData(node int, nonce uint64, dataBytes int) error {
	name := n.w.nodes[node].name
	r := &types.Record{
		Type: types.Transfer, Time: n.w.nodes[node].now(), Nonce: nonce,
		Sender: testchain.Account(name), Receiver: testchain.Account("receiver"), Data: make([]byte, dataBytes),
	}
	return n.Merge(node, r.Sign(n.w.networkID, testchain.Key(name)))
}

// arrivalCounter is a witness that adds up the payloads that have arrived, by their sender. It knows nothing of uplinks.
type arrivalCounter map[types.PublicKey]float64

func (c arrivalCounter) onReceive(_ *engineProcess, from types.PublicKey, m rawMessage) {
	c[from] += float64(len(m.bytes))
}
func (arrivalCounter) onStart(*engineProcess)                       {}
func (arrivalCounter) onBroadcast(*engineProcess, rawMessage)       {}
func (arrivalCounter) onLink(*engineProcess, types.PublicKey, bool) {}

// TestNoNodeExceedsItsBandwidth runs random networks with up to twice the load that their lines carry, and edits their limits.
func TestNoNodeExceedsItsBandwidth(t *testing.T) {
	t.Parallel()
	for _, seed := range suitetest.Seeds(t, 4, 60) {
		suitetest.RunSeed(t, seed, func(t *testing.T) { checkRandomBandwidths(t, seed) })
	}
}

func checkRandomBandwidths(t *testing.T, seed uint64) {
	const steps, step = 60, 100 * time.Millisecond

	rng := seeded(seed, 40)
	randomLimit := func() uint64 { return config.MinBandwidth + rng.Uint64N(config.MinBandwidth) }
	limits := make([]uint64, 3+rng.IntN(3))
	for i := range limits {
		limits[i] = randomLimit()
	}

	n := newLimitedNetwork(t, seed, limits)
	arrived := arrivalCounter{}
	n.w.Engines.witness = arrived

	recordBytes := map[uint64]float64{} // of the chain up to a height
	n.OnCommit(func(b *types.Block) {
		sum := recordBytes[b.Header.Height-1]
		for _, r := range b.Records {
			sum += float64(len(r.Raw()))
		}
		recordBytes[b.Header.Height] = sum
	})

	dataBytes := 2000 + rng.IntN(2000)
	load := 0.3 + 1.7*rng.Float64()                // the share of its line that each node needs for gossip
	capacity := make([]float64, len(limits))       // bytes since the start
	nonces := make([]uint64, len(limits))          // also the numbers of accepted records
	before := make([]*message.Uplink, len(limits)) // of the last step

	for range steps {
		if rng.IntN(10) == 0 {
			limits[rng.IntN(len(limits))] = randomLimit()
			n.setLimits(limits)
		}

		for i, limit := range limits {
			before[i] = n.bandwidthOf(t, i).Uplink
			capacity[i] += float64(limit) / 8 * step.Seconds()

			due := uint64(load * capacity[i] / float64(dataBytes*(len(limits)-1)))
			for nonces[i] < due && n.submitData(i, nonces[i], dataBytes) == nil {
				nonces[i]++
			}
		}
		n.advance(t, step)

		var allCapacity, storedBytes float64
		for i := range limits {
			uplink := n.bandwidthOf(t, i).Uplink
			checkStepOfUplink(t, before[i], uplink)

			if got := arrived[n.w.Keys[i]]; got > min(capacity[i], float64(uplink.SentBytes)) {
				t.Fatalf("after %v, %.0f bytes of node %d have arrived: it reports %d, and its line carries %.0f",
					n.Now(), got, i, uplink.SentBytes, capacity[i])
			}
			allCapacity += capacity[i]
			storedBytes += recordBytes[n.Head(i)]
		}

		// Each copy of a record has crossed a link, except for the one that a client has sent.
		if copied := storedBytes - recordBytes[n.Height()]; copied > allCapacity {
			t.Fatalf("after %v, the nodes have committed copies of %.0f bytes, but their lines carry %.0f", n.Now(), copied, allCapacity)
		}
	}

	if recordBytes[n.Height()] == 0 {
		t.Error("the network has committed no record")
	}
}

// checkStepOfUplink compares two readings of the counters, between which the limit was the same.
func checkStepOfUplink(t *testing.T, before, after *message.Uplink) {
	t.Helper()
	const packetBytes, rounding = 1514, 1e-9

	seconds, busy := time.Duration(after.Time-before.Time).Seconds(), after.BusySeconds-before.BusySeconds
	if busy < 0 || busy > seconds+rounding {
		t.Fatalf("a line was busy for %v of %v seconds", busy, seconds)
	}

	// A packet counts when it ends, and may have begun before the first reading.
	if sent := float64(after.SentBytes - before.SentBytes); sent > busy*float64(after.BitsPerSecond)/8+packetBytes {
		t.Fatalf("a line with %d bits per second has sent %.0f bytes in %v seconds", after.BitsPerSecond, sent, busy)
	}
}

// linkCounter counts the notices about links that the nodes get.
type linkCounter struct {
	arrivalCounter
	notices int
}

func (c *linkCounter) onLink(*engineProcess, types.PublicKey, bool) { c.notices++ }

func TestFullQueuesCloseTheirLinks(t *testing.T) {
	t.Parallel()
	const payloadBytes = 1 << 20

	for name, c := range map[string]struct {
		kind              p2p.Kind
		memory, wantBytes int
		wantNotices       int
	}{
		"bulk link": {kind: p2p.KindRecords, memory: maxQueuedBytes, wantBytes: 40 << 20},
		"vote link": {kind: p2p.KindProposal, memory: maxQueuedBytes, wantBytes: 16 << 20, wantNotices: 2},
		"memory":    {kind: p2p.KindRecords, memory: 5 << 20, wantBytes: 5 << 20},
	} {
		t.Run(name, func(t *testing.T) {
			n := newLimitedNetwork(t, 1, []uint64{1e6, 1e6, 1e6})
			n.advance(t, 2*time.Second)
			net, links := n.w.net, &linkCounter{arrivalCounter: arrivalCounter{}}
			net.maxQueuedBytes, n.w.Engines.witness = c.memory, links

			m := rawMessage{c.kind, make([]byte, payloadBytes)}
			for range c.wantBytes/payloadBytes - 1 {
				n.w.nodes[1].transmit(2, m)
			}
			if net.queuedBytes < c.wantBytes-payloadBytes {
				t.Fatalf("only %d bytes are queued", net.queuedBytes)
			}

			n.w.nodes[1].transmit(2, m)
			if net.queuedBytes >= payloadBytes {
				t.Fatalf("%d bytes are still queued", net.queuedBytes)
			}

			n.advance(t, time.Second)
			if links.notices != c.wantNotices {
				t.Errorf("the nodes have got %d notices about their connections, want %d", links.notices, c.wantNotices)
			}
		})
	}
}

func TestQueuedBroadcastCountsOnceAndEndsWithItsSender(t *testing.T) {
	t.Parallel()
	n := newLimitedNetwork(t, 1, []uint64{1e6, 1e6, 1e6})

	const payloadBytes = 100_000
	n.w.nodes[0].transmit(everyone, rawMessage{p2p.KindRecords, make([]byte, payloadBytes)})
	if got, want := n.w.net.queuedBytes, payloadBytes+2*queueEntryBytes; got != want {
		t.Errorf("the broadcast counts as %d bytes, want %d", got, want)
	}

	n.Stop(0)
	if got := n.w.net.queuedBytes; got != 0 {
		t.Errorf("after the end of the sender, %d bytes are queued", got)
	}
}

func TestRemovedBandwidthReleasesItsMessages(t *testing.T) {
	t.Parallel()
	n := newLimitedNetwork(t, 1, []uint64{1e6, 1e6, 1e6})
	n.SetTiming(Timing{Latency: time.Millisecond, IsExact: true})
	n.advance(t, time.Second)

	const records = 20
	for nonce := range uint64(records) {
		if err := n.submitData(0, nonce, 4000); err != nil {
			t.Fatal(err)
		}
	}
	n.advance(t, 20*time.Millisecond)

	arrived := arrivalCounter{}
	n.w.Engines.witness = arrived
	n.setLimits(nil)
	n.advance(t, time.Millisecond)

	if got := arrived[n.w.Keys[0]]; got < 2*records*4000 || n.w.net.queuedBytes != 0 {
		t.Errorf("%.0f bytes have arrived, and %d are queued", got, n.w.net.queuedBytes)
	}
}
