package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// newTestNetwork returns a running network of four equal validators and a fifth node without stake.
func newTestNetwork(t *testing.T, seed uint64, trace io.Writer) *Network {
	t.Helper()
	return newTestNetworkOf(t, 4, seed, trace)
}

// newTestNetworkOf returns a running network of equal validators and a last node without stake.
func newTestNetworkOf(t *testing.T, validators int, seed uint64, trace io.Writer) *Network {
	t.Helper()
	key := func(purpose string, i int) types.PrivateKey {
		return types.NewPrivateKey(types.SumHash(fmt.Append(nil, purpose, i)))
	}
	g := &genesis.Genesis{Name: "test", Time: StartTime, Authority: key("authority", 0).Public()}
	g.Params = genesis.Params{OpenAccounts: true, Faucet: true, FaucetMax: initialBalance, MaxUnsignedPerSecond: 100}
	var nodes []Node
	for i := range validators + 1 {
		keys := config.Keys{Sign: key("sign", i), VRF: key("vrf", i)}
		nodes = append(nodes, Node{Keys: keys, Config: &config.Config{
			Name:      fmt.Sprint("validator-", i),
			Builder:   config.Builder{When: "idle >= duration('1s')", Interval: config.Duration(100 * time.Millisecond), MaxRecords: 10, MaxBytes: types.MaxBlockBytes},
			Consensus: config.Consensus{ProposeTimeout: config.Duration(time.Second)},
		}})
		if i < validators {
			g.Validators = append(g.Validators, genesis.Validator{Name: nodes[i].Config.Name, Key: keys.Sign.Public(), VRFKey: keys.VRF.Public(), Stake: 1})
		}
	}
	n, err := NewNetwork(seed, g, nodes, trace)
	if err != nil {
		t.Fatal(err)
	}
	for i := range nodes {
		n.Start(i)
	}
	return n
}

func (n *Network) advance(t *testing.T, by time.Duration) {
	t.Helper()
	if err := n.Advance(by); err != nil {
		t.Fatal(err)
	}
}

// TestNetwork controls links and nodes. A quorum needs three of four validators.
func TestNetwork(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		n := newTestNetwork(t, seed, nil)
		n.advance(t, 20*time.Second)
		if height := n.Backend(4).Head(); height < 5 {
			t.Errorf("seed %d: the observer has block %d after 20 s", seed, height)
		}
		for i := range 5 {
			if i != 3 {
				n.SetLink(i, 3, true, 0)
			}
		}
		n.advance(t, time.Second)
		before := n.Backend(3).Head()
		n.advance(t, 20*time.Second)
		if n.Backend(3).Head() != before || n.Backend(0).Head() < before+5 {
			t.Errorf("seed %d: a disconnected node goes from block %d to %d, the others to %d", seed, before, n.Backend(3).Head(), n.Backend(0).Head())
		}
		n.Stop(2)
		n.advance(t, time.Second)
		before = n.Backend(0).Head()
		n.advance(t, 20*time.Second)
		if n.Backend(0).Head() != before || n.Backend(2) != nil {
			t.Errorf("seed %d: without a quorum, the chain goes from block %d to %d", seed, before, n.Backend(0).Head())
		}
		n.Start(2)
		for i := range 5 {
			if i != 3 {
				n.SetLink(i, 3, false, 200*time.Millisecond)
			}
		}
		n.advance(t, time.Minute)
		if height := n.Backend(3).Head(); height < before+5 {
			t.Errorf("seed %d: a node that is connected again has block %d, and the others had %d", seed, height, before)
		}
	}
}

// TestNetworkIsReproducible checks that a seed determines a run, and that seeds differ.
func TestNetworkIsReproducible(t *testing.T) {
	run := func(seed uint64) []byte {
		var trace bytes.Buffer
		n := newTestNetwork(t, seed, &trace)
		n.advance(t, 10*time.Second)
		s, err := n.Backend(0).Status(context.Background())
		status, jsonErr := json.Marshal(s) // fmt would print the addresses of its pointers
		return fmt.Append(trace.Bytes(), status, err, jsonErr)
	}
	if first := run(1); !bytes.Equal(first, run(1)) || bytes.Equal(first, run(2)) {
		t.Error("two runs of a seed differ, or runs of two seeds are equal")
	}
}

func TestExits(t *testing.T) {
	n := newTestNetwork(t, 1, nil)
	n.Stop(0)
	n.w.engineNodes[0].Defect = FailingDisk
	n.Start(0)
	n.advance(t, 15*time.Second)

	if count, last := n.Exits(0); count != 1 || !strings.Contains(last, errDiskFull.Error()) {
		t.Errorf("%d exits, the last because of %q", count, last)
	}
}
