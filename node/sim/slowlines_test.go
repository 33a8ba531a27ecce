package sim

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// TestSlowLineSeeds gives the random networks of the other searches slow lines.
func TestSlowLineSeeds(t *testing.T) {
	seeds := suitetest.Seeds(t, 4, 20)

	for name, scenario := range map[string]func(seed, heights uint64) *Scenario{
		"weights": RandomEngineScenario,
		"staking": randomStakingScenario,
		"liveness": func(seed, _ uint64) *Scenario {
			s := livenessScenario(seed, true)
			s.ProposeTimeout = 3 * time.Second // its promise needs rounds that end in time
			return s
		},
	} {
		t.Run(name, func(t *testing.T) {
			total := testSeeds(t, seeds, func(seed, heights uint64) *Scenario { return scenario(seed, heights).withSlowLines() })
			requireEvents(t, map[string]int{"record": total.Records})
		})
	}
}

// withSlowLines limits most nodes to 1 to 2 Mbit/s. The clients send at most a quarter of the rate that docs/bandwidth.md estimates.
func (s *Scenario) withSlowLines() *Scenario {
	rng := seeded(s.Seed, 140)

	s.Engines.dataBytes = 1 + rng.IntN(types.MaxDataBytes)
	nodes, recordBytes := float64(len(s.Keys)), 1.05*float64(s.Engines.dataBytes)+220
	secondsPerRecord := (nodes - 1) * (recordBytes/nodes + 33.5) / (config.MinBandwidth / 8)
	s.Engines.clientPause = time.Duration(4 * secondsPerRecord * float64(s.Engines.Clients) * float64(time.Second))

	s.Engines.drive = func(w *Simulation) {
		w.bandwidths.BitsPerSecond = map[string]uint64{}
		for _, n := range w.nodes {
			if rng.IntN(8) > 0 {
				w.bandwidths.BitsPerSecond[n.name] = config.MinBandwidth + rng.Uint64N(config.MinBandwidth)
			}
		}
	}
	return s
}

// responseCounter adds up the bytes of all responses of block sync, and notes when each validator has last voted.
type responseCounter struct {
	arrivalCounter
	bytes    int
	lastVote map[types.PublicKey]time.Duration
}

func (c *responseCounter) onReceive(p *engineProcess, _ types.PublicKey, m rawMessage) {
	if message, _ := m.decode(); m.kind == p2p.KindVote {
		c.lastVote[signerOf(message)] = p.w.now
	}
	if m.kind == p2p.KindBlocksResponse {
		c.bytes += len(m.bytes)
	}
}

// Two peers send the gap, because one could be faulty. The chain grows meanwhile by about as much.
func TestCatchingUpOnASlowLine(t *testing.T) {
	const absent, perSecond, dataBytes = 3, 20, 4000
	const outage, gapBytes = 20 * time.Second, 20 * perSecond * (dataBytes + 200)

	for _, seed := range suitetest.Seeds(t, 2, 10) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			n := newLimitedNetwork(t, seed, []uint64{2e6, 2e6, 2e6, 2e6})
			responses := &responseCounter{lastVote: map[types.PublicKey]time.Duration{}}
			n.w.Engines.witness = responses

			var sent uint64
			load := func(d time.Duration) {
				for range d * perSecond / time.Second {
					n.advance(t, time.Second/perSecond)
					if n.submitData(int(sent%absent), sent/absent, dataBytes) == nil {
						sent++
					}
				}
			}

			load(5 * time.Second)
			n.Stop(absent)
			load(outage)
			n.Start(absent)
			load(30 * time.Second)

			if behind := n.w.reference.height() - n.Backend(absent).Head(); behind > 1 || responses.bytes > 4*gapBytes {
				t.Errorf("the node is %d blocks behind, and has fetched %d bytes for a gap of %d", behind, responses.bytes, gapBytes)
			}
			if responses.lastVote[n.w.Keys[absent]] < n.Now()-2*time.Second {
				t.Error("the validator does not vote")
			}
		})
	}
}

func TestOnlyTheSlowNodeRefusesClients(t *testing.T) {
	const slow, perSecond = 3, 50
	n := newLimitedNetwork(t, 1, []uint64{50e6, 50e6, 50e6, 1e6})
	n.advance(t, time.Second)

	var nonces, refusals [4]uint64
	for i := range 20 * perSecond {
		n.advance(t, time.Second/perSecond)

		if node := i % 4; n.submitData(node, nonces[node], 4000) == nil {
			nonces[node]++
		} else {
			refusals[node]++
		}
	}

	if refusals[slow] == 0 || refusals != [4]uint64{slow: refusals[slow]} {
		t.Errorf("the nodes have refused %v transfers", refusals)
	}
}
