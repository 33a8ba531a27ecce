package rpc_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// goldenChains are the chains of the transcripts that need a whole node.
var goldenChains = map[string]func() *testchain.Chain{
	"events.txt":  stakingChain,
	"history.txt": stakingChain,
	"staking.txt": stakingChain,
	"guests.txt":  func() *testchain.Chain { return testchain.New(testchain.Genesis(map[string]uint64{"alice": 10})) },
}

// writeDataDir stores the blocks as the node of a validator does.
func writeDataDir(t testing.TB, source *testchain.Chain, name string) string {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	dir := t.TempDir()
	id := store.Identity{Network: source.Genesis.Network(), Validator: testchain.Key(name).Public()}
	data, err := store.Open(dir, id, nil)
	must(err)
	defer data.Close()

	c, err := chain.Open(source.Genesis, data.Store)
	must(err)
	for _, b := range source.Blocks {
		var records []types.VerifiedRecord
		for _, r := range b.Records {
			records = append(records, types.AssumeRecordVerified(r))
		}

		executed, err := c.Next().Execute(b.Header, records)
		must(err)
		must(c.Advance(chain.DecidedBlock{ExecutedBlock: executed, Raw: b.Encode(), Certificate: b.Certificate}))
	}

	_, err = c.Persist(func([]chain.DecidedBlock) {})
	must(err)

	return dir
}

// serveChain runs a validator on a data directory without an index, and waits for the index. The validator builds
// no blocks.
func serveChain(t testing.TB, c *testchain.Chain, name string) string {
	var dir string
	if len(c.Blocks) > 0 {
		dir = writeDataDir(t, c, name)
	}

	hour := config.Duration(time.Hour)
	settings := &config.Config{
		Name:      name,
		DataDir:   dir,
		Listen:    config.Listen{API: "127.0.0.1:0", P2P: "127.0.0.1:0"},
		Builder:   config.Builder{When: "false", Interval: hour, MaxRecords: 100, MaxBytes: 1 << 20},
		Consensus: config.Consensus{ProposeTimeout: config.Duration(time.Second)},
	}
	n, err := node.Start(t.Context(), node.Options{Genesis: c.Genesis, Keys: testchain.KeysOf(name), Config: settings})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })

	s := connect(t, n.Addresses().API)
	eventually(t, "the index is complete", func() bool {
		return strings.Contains(s.request(`{"op":"status"}`), `"complete":true`)
	})

	return n.Addresses().API
}

// stakingChain has nine blocks with all records of protocol version 2. dave never signs, and is jailed and
// unjailed. carol is banned in block 8.
func stakingChain() *testchain.Chain {
	g := testchain.Genesis(map[string]uint64{"alice": 3000, "bob": 3000, "carol": 2000, "dave": 1000}, "ann", "idle")
	g.Params = genesis.Params{BlockReward: 100, MaxUnsignedPerSecond: 100, MaxDataBytes: 64}
	g.Params.Staking = genesis.DefaultStaking()
	g.Params.Staking.EpochBlocks = 2
	g.Params.Staking.Downtime.WindowBlocks = 4
	g.Params.Staking.Downtime.JailBlocks = 2
	g.ProtocolVersion = g.Params.LowestVersion()
	c := testchain.New(g)

	ann := testchain.Account("ann")
	shop := testchain.Account("shop")
	key := func(name string) types.PublicKey { return testchain.Key(name).Public() }
	nonces := map[string]uint64{}
	sign := func(name string, r types.Record) *types.Record {
		r.Time = c.Next.Head.Time + 1
		r.Nonce = nonces[name]
		nonces[name]++
		return r.Sign(g.Network(), testchain.Key(name))
	}
	add := func(records ...*types.Record) {
		signers := &types.Record{Type: types.Signers, Height: c.Next.Head.Height}
		if len(c.Blocks) > 0 {
			signers.Certificate = c.Blocks[len(c.Blocks)-1].Clone().Certificate
			signers.Certificate.Signatures = slices.DeleteFunc(signers.Certificate.Signatures,
				func(s types.CertificateSignature) bool { return s.Validator == key("dave") })
		}
		c.Add(append([]*types.Record{signers.Finalize()}, records...)...)
	}
	vote := func(block byte) types.Vote {
		v := types.Vote{Kind: types.Prevote, Height: 7, Block: types.Hash{block}, Validator: key("carol")}
		v.Signature = testchain.Key("carol").Sign(types.VoteSignBytes(g.Network(), v.Kind, v.Height, 0, v.Block))
		return v
	}

	add(
		sign("ann", types.Record{Type: types.Transfer, Sender: ann, Receiver: shop, Data: []byte("<b>\xff")}),
		sign("ann", types.Record{Type: types.Delegate, Sender: ann, Validator: key("carol"), Amount: 1000}),
		sign("ann", types.Record{Type: types.Delegate, Sender: ann, Validator: key("bob"), Amount: 500}),
	)
	add()
	add(sign("ann", types.Record{Type: types.Undelegate, Sender: ann, Validator: key("bob"), Amount: 200}))
	add(sign("authority", types.Record{
		Type: types.StakeChange, Name: "bob", Validator: key("bob"), VRFKey: testchain.KeysOf("bob").VRF.Public(),
		Stake: 3000, CommissionPercent: 10, Maintenance: true,
	}))
	for range 3 {
		add()
	}

	evidence := types.Evidence{First: vote(1), Second: vote(2)}
	add((&types.Record{Type: types.Equivocation, DoubleSign: evidence.DoubleSign()}).Finalize())
	add(
		sign("dave", types.Record{Type: types.Unjail, Validator: key("dave")}),
		sign("ann", types.Record{Type: types.Undelegate, Sender: ann, Validator: key("bob"), All: true}),
		sign("ann", types.Record{Type: types.Delegate, Sender: ann, Validator: key("alice"), Amount: 7}),
	)

	return c
}

func TestStatusWithStaking(t *testing.T) {
	c := stakingChain()
	c.Blocks = c.Blocks[:8]

	for name, want := range map[string]string{
		"alice": "start more validators",
		"carol": "; this validator is banned",
		"dave":  "; this validator is jailed until block",
	} {
		got := connect(t, serveChain(t, c, name)).request(`{"op":"status"}`)
		isPunished := strings.Contains(got, "is banned") || strings.Contains(got, "is jailed")
		if isPunished != (name != "alice") || !strings.Contains(got, want) {
			t.Errorf("%s: %s", name, got)
		}
		if !strings.Contains(got, `"totals":{"records":6,`) {
			t.Errorf("the totals count signers records: %s", got)
		}
	}
}
