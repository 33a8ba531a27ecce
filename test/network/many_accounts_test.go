package network_test

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"
	"uuid"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/rawsocket"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const manyAccounts = 100_000

func numberedAccount(n int) types.Account {
	var id uuid.UUID
	binary.BigEndian.PutUint32(id[:], uint32(n)+1)

	return types.OpenAccount(id)
}

// startWithAccounts starts one validator from a snapshot. It builds a block for each record.
func startWithAccounts(t testing.TB, accounts int) *inprocess.Node {
	d, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Validators = d.Spec.Validators[:1]
	d.Spec.Builder.When = "pool.size >= 1"
	d.Spec.Consensus.MinBlockInterval.Duration = 0

	origin := genesis.Origin{Name: "origin", Network: types.Hash{1}, Height: 1, Hash: types.Hash{2}, Time: 1}
	d.Snapshot = &genesis.Snapshot{Origin: origin}
	for i := range accounts {
		d.Snapshot.Accounts = append(d.Snapshot.Accounts, genesis.Account{Account: numberedAccount(i), Balance: 7})
	}

	return inprocess.Start(t, d, 0).Nodes[0]
}

func newMint(to types.Account, amount uint64) *types.Record {
	mint := client.Mint(to, amount)
	mint.Time = types.TimeOf(time.Now())

	return mint.Finalize()
}

func commitRecord(t testing.TB, c *client.Client, r *types.Record) {
	if err := c.Merge(t.Context(), r); err != nil {
		t.Fatal(err)
	}

	await.NoError(t, "the record is committed", func() error {
		_, err := c.Proof(t.Context(), r.ID())
		return err
	})
}

// requestsOfAllOperations returns a request for each operation that the node lists.
func requestsOfAllOperations(t testing.TB, v *inprocess.Node) map[string]string {
	mint := newMint(numberedAccount(0), 1)
	commitRecord(t, v.Dial(), mint)
	record, _ := json.Marshal(message.Item{Record: mint, WithTime: true})

	args := map[string]string{
		"merge":       fmt.Sprintf(`"pool":[%s]`, record),
		"balance":     fmt.Sprintf(`"account":%q`, numberedAccount(0)),
		"history":     fmt.Sprintf(`"account":%q`, numberedAccount(0)),
		"delegations": fmt.Sprintf(`"account":%q`, numberedAccount(0)),
		"leave":       fmt.Sprintf(`"token":%q`, mint.ID()),
		"block":       `"height":1`,
		"record":      fmt.Sprintf(`"id":%q`, mint.ID()),
		"proof":       fmt.Sprintf(`"id":%q`, mint.ID()),
		"subscribe":   `"topics":["winners"]`,
		"unsubscribe": `"topics":["winners"]`,
		"join":        `"balance":1,"bpm":60`,
		"faults":      fmt.Sprintf(`"network":%q,"challenge":%[1]q,"signature":"%[1]s%[1]s"`, mint.ID()),
		"mine":        fmt.Sprintf(`"network":%q,"challenge":%[1]q,"signature":"%[1]s%[1]s","height":1`, mint.ID()),
	}

	list := rawsocket.Dial(t, v.Addresses().API).RoundTrip(`{"op":"?"}`)
	requests := map[string]string{}
	for _, name := range regexp.MustCompile(`\\"(\w+)\\"`).FindAllStringSubmatch(list, -1) {
		requests[name[1]] = fmt.Sprintf(`{"op":%q,"args":{%s}}`, name[1], args[name[1]])
	}
	if len(requests) <= len(args) {
		t.Fatalf("no operations in %s", list)
	}

	return requests
}

func TestAllOperationsWithManyAccounts(t *testing.T) {
	t.Parallel()

	v := startWithAccounts(t, manyAccounts)
	requests := requestsOfAllOperations(t, v)
	for range 60 { // none reads its response
		rawsocket.Dial(t, v.Addresses().API).Send(requests["genesis"])
	}

	for op, request := range requests {
		socket := rawsocket.Dial(t, v.Addresses().API)
		got := socket.RoundTrip(request)
		for strings.HasPrefix(got, `{"topic"`) {
			got = socket.Receive()
		}

		want := `{"status":20`
		switch op {
		case "faults", "mine", "staking", "delegations": // the orders are not signed, and the network has no staking
			want = `{"status":403`
		case "leave": // there is no such lease
			want = `{"status":404`
		}
		if !strings.HasPrefix(got, want) || !json.Valid([]byte(got)) {
			t.Errorf("%s: %.200s", op, got)
		}
		if hasAll := strings.Count(got, `"balance":7`) == manyAccounts; hasAll != (op == "genesis") {
			t.Errorf("%s: the response has %d bytes", op, len(got))
		}
	}
}

// No query but genesis should take longer with more accounts.
func BenchmarkQueries(b *testing.B) {
	for _, accounts := range []int{100, manyAccounts} {
		v := startWithAccounts(b, accounts)
		for op, request := range requestsOfAllOperations(b, v) {
			if op == "join" { // it would create blocks
				continue
			}

			b.Run(fmt.Sprintf("op=%s/accounts=%d", op, accounts), func(b *testing.B) {
				socket := rawsocket.Dial(b, v.Addresses().API)
				for b.Loop() {
					socket.RoundTrip(request)
				}
			})
		}
	}
}

func TestMintOvertakesLargeBatch(t *testing.T) {
	t.Parallel()

	c := startWithAccounts(t, 1).Dial()

	var batch []*types.Record
	for i := range message.MaxMergeRecords { // for 100 seconds
		batch = append(batch, newMint(numberedAccount(i), 1))
	}
	if err := c.Merge(t.Context(), batch...); err != nil {
		t.Fatal(err)
	}

	commitRecord(t, c, newMint(numberedAccount(0), 2))

	last, err := c.Record(t.Context(), batch[len(batch)-1].ID())
	if err != nil || last.State != message.Pooled || !strings.Contains(last.Reason, "limit of 100 per second") {
		t.Errorf("the last record of the batch: %+v, %v", last, err)
	}
}
