package recordkinds_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/rawsocket"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation/replay"
)

// exampleChains returns chains that together have all kinds of records, with all optional fields.
func exampleChains() []*testchain.Chain {
	c := testchain.StakingChain()
	sign := func(signer string, r types.Record) *types.Record {
		r.Time = c.Next.Head.Time + 1
		r.Nonce = c.State.Account(testchain.Account(signer)).Nonce
		return r.Sign(c.Genesis.Network(), testchain.Key(signer))
	}

	bob := testchain.KeysOf("bob")
	c.Add(
		c.Undelegate("ben", "alice", 0),
		sign("anna", types.Record{
			Type: types.Transfer, Sender: testchain.Account("anna"), Receiver: testchain.Account("shop"),
			Amount: 5, Data: []byte("tea"),
		}),
		sign("authority", types.Record{
			Type: types.StakeChange, Name: "bob", Validator: bob.Sign.Public(), VRFKey: bob.VRF.Public(),
			Stake: 2500, CommissionPercent: 5, Maintenance: true,
		}),
	)

	excusing := testchain.New(testchain.StakingGenesisOf(3))
	excusing.Add()
	excusing.Add(excusing.Excusing("dave"))

	return []*testchain.Chain{testchain.FeatureChain(), c, excusing}
}

// example is a committed record on a running node.
type example struct {
	*types.Record
	height  uint64
	served  json.RawMessage // as the node sends it
	changed []types.Account // whose balance the record changes

	node *node.Node
}

func (e example) String() string {
	return fmt.Sprintf("the record of type %s in block %d", e.Type, e.height)
}

// fields returns the names in the JSON of the record.
func (e example) fields(t *testing.T) []string {
	var values map[string]any
	must(t, json.Unmarshal(e.served, &values))

	return slices.Sorted(maps.Keys(values))
}

// serveExamples starts a node with a chain. It returns the first record of each shape.
func serveExamples(t *testing.T, c *testchain.Chain) []example {
	n := startNode(t, c)
	socket := rawsocket.Dial(t, n.Addresses().API)
	changed := balanceChanges(t, c)

	var examples []example
	shapes := map[string]bool{}
	for _, b := range c.Blocks {
		var block struct {
			Response struct{ Items []json.RawMessage }
		}
		request := fmt.Sprintf(`{"op":"block","args":{"height":%d,"ids":true,"times":true}}`, b.Header.Height)
		must(t, json.Unmarshal([]byte(socket.RoundTrip(request)), &block))

		for i, r := range b.Records {
			e := example{Record: r, height: b.Header.Height, served: block.Response.Items[i], node: n}
			e.changed = changed[r.ID()]

			shape := fmt.Sprint(r.Type, e.fields(t), r.Sender.Kind, r.Receiver.Kind, r.Certificate == nil, len(e.changed))
			if !shapes[shape] {
				shapes[shape] = true
				examples = append(examples, e)
			}
		}
	}

	return examples
}

// startNode starts the first validator of a chain, and waits for its index. It has no quorum, so it adds no block.
func startNode(t *testing.T, c *testchain.Chain) *node.Node {
	name := c.Genesis.Validators[0].Name
	settings := &config.Config{
		Name:       name,
		DataDir:    t.TempDir(),
		FirstStart: true, // or it is not ready without its peers
		Listen:     config.Listen{API: "127.0.0.1:0", P2P: "127.0.0.1:0"},
		Builder:    config.Builder{When: "false", Interval: config.Duration(time.Hour), MaxRecords: 100, MaxBytes: 1 << 20},
		Consensus:  config.Consensus{ProposeTimeout: config.Duration(time.Second)},
	}
	must(t, c.WriteDataDir(settings.DataDir))

	n, err := node.Start(t.Context(), node.Options{Genesis: c.Genesis, Keys: testchain.KeysOf(name), Config: settings})
	must(t, err)
	t.Cleanup(func() { must(t, n.Close()) })

	socket := rawsocket.Dial(t, n.Addresses().API)
	await.NoError(t, "the index is complete", func() error {
		var status struct {
			Response struct{ Index struct{ Complete bool } }
		}
		text := socket.RoundTrip(`{"op":"status"}`)
		if json.Unmarshal([]byte(text), &status) != nil || !status.Response.Index.Complete {
			return fmt.Errorf("the status is %s", text)
		}
		return nil
	})

	return n
}

// balanceChanges re-executes a chain, and returns by record id the accounts whose balance the record changes.
func balanceChanges(t *testing.T, c *testchain.Chain) map[types.Hash][]types.Account {
	replayed, err := replay.New(c.Genesis)
	must(t, err)

	accounts := c.State.AccountsWithStake()
	changed := map[types.Hash][]types.Account{}

	for _, b := range c.Blocks {
		execution := replayed.State().NewExecution(b.Header.Height, b.Header.Time, b.Header.Winner, b.Header.Proposer)
		for _, r := range b.Records {
			var before []uint64
			for _, a := range accounts {
				before = append(before, execution.Account(a.Account).Balance)
			}

			must(t, execution.Apply(types.AssumeRecordVerified(r)))

			for i, a := range accounts {
				if execution.Account(a.Account).Balance != before[i] {
					changed[r.ID()] = append(changed[r.ID()], a.Account)
				}
			}
		}

		certified := &replay.Block{Block: b.Block, Certificate: b.Certificate}
		must(t, replayed.Check(certified))
		must(t, replayed.Add(certified))
	}

	return changed
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}
