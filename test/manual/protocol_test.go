// Package manual_test checks the documentation: test vectors, rules, requests and commands.
package manual_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
	"uuid"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var update = flag.Bool("update", false, "update the generated parts of the documents")

func TestProtocolVectors(t *testing.T) {
	vectors := protocolVectors(t)

	found := checkVectors(t, docsDir+"protocol.md", vectors) + checkVectors(t, repositoryDir+"node/faults/README.md", vectors)
	if found != len(vectors) {
		t.Errorf("the pages have %d vectors, want %d", found, len(vectors))
	}
}

// checkVectors compares or updates the vectors of a page, and returns their number. A new vector needs an empty block after its comment.
func checkVectors(t *testing.T, page string, vectors map[string]string) (found int) {
	document := manualtest.Read(t, page)
	updated := document.Rewrite("text", func(b manualtest.Block) string {
		name := b.Vector()
		if name == "" {
			return b.Code
		}

		v, ok := vectors[name]
		if !ok {
			t.Errorf("%s has an unknown vector %q", page, name)
		}
		found++
		return v
	})
	if updated == document.Text {
		return found
	}

	if !*update {
		t.Fatalf("the vectors in %s are out of date: if the change of the protocol is intended, run go test ./test/manual -update", page)
	}
	if err := os.WriteFile(page, []byte(updated), 0o644); err != nil {
		t.Fatal(err)
	}
	return found
}

// lines formats names and values, and wraps long values.
func lines(pairs ...any) string {
	var b strings.Builder
	for i := 0; i < len(pairs); i += 2 {
		value := fmt.Sprint(pairs[i+1])
		if raw, ok := pairs[i+1].([]byte); ok {
			value = fmt.Sprintf("%x", raw)
		}
		const width = 96
		for first := true; first || value != ""; first = false {
			n := min(width, len(value))
			label := ""
			if first {
				label = fmt.Sprint(pairs[i])
			}
			fmt.Fprintf(&b, "%s\n", strings.TrimRight(fmt.Sprintf("%-14s %s", label, value[:n]), " "))
			value = value[n:]
		}
	}
	return b.String()
}

func protocolVectors(t *testing.T) map[string]string {
	network := types.SumHash([]byte("a network"))
	key := types.NewPrivateKey([32]byte(types.SumHash([]byte("alice"))))
	seed := key.Seed()
	bob := types.NewPrivateKey([32]byte(types.SumHash([]byte("bob")))).Public()
	transfer := &types.Record{
		Type: types.Transfer, Time: 1_700_000_000_123_456_789, Sender: types.KeyedAccount(key.Public()),
		Receiver: types.KeyedAccount(bob), Amount: 10_000, Nonce: 7,
	}
	transfer.Sign(network, key)
	mint := (&types.Record{
		Type: types.Transfer, Time: 1_700_000_001_500_000_000, Sender: types.Genesis, Amount: 10_000,
		Receiver: types.OpenAccount(uuid.MustParse("bc70b89d-4521-454c-bebc-6c2456074bf2")),
	}).Finalize()
	text := func(r *types.Record) string {
		b, err := r.MarshalJSON()
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	header := types.Header{
		Network: network, Height: 1, Time: transfer.Time, Prev: network, Records: 2,
		RecordsRoot: types.MerkleRoot([]types.Hash{transfer.ID(), mint.ID()}), Winner: key.Public(), Proposer: key.Public(),
	}
	vote := types.Vote{Kind: types.Precommit, Height: 1, Block: header.Hash(), Validator: key.Public()}
	vote.Signature = key.Sign(vote.SignBytes(network))
	order := message.NewFaultOrder(message.Faults{
		Test: "no-quorum", Disconnect: []string{"carol", "dave"}, Delay: map[string]time.Duration{"dave": 200 * time.Millisecond}, Duration: 20 * time.Second,
	}, message.Challenge{Network: network, Challenge: types.SumHash([]byte("a challenge"))}, key)
	misbehavior := message.NewFaultOrder(message.Faults{
		Test: "byzantine", Equivocate: true, Censor: true, Duration: 20 * time.Second,
	}, order.Challenge, key)
	cut := message.NewFaultOrder(message.Faults{
		Test: "one-way", Cut: []string{"dave", "carol"}, Duration: 20 * time.Second,
	}, order.Challenge, key)

	notices := message.NewFaultOrder(message.Faults{
		Test: "posnet fault", Duration: 20 * time.Second,
		Notices: []message.FaultNotice{{Fault: "stop dave", Until: 1_700_000_000_000_000_000}},
	}, order.Challenge, key)

	mining := message.NewMiningOrder(message.Mining{
		Height: 200, Duration: 5 * time.Second, Absent: []types.PublicKey{key.Public()},
	}, order.Challenge, key)

	payment := *transfer
	payment.Data = []byte("inv-1")
	payment.Sign(network, key)

	return map[string]string{
		"data": lines("JSON", text(&payment), "encoding", payment.Raw(), "id", payment.ID()),
		"misbehavior": lines("flags", "equivocate, censor", "duration", "20 s", "test", misbehavior.Test,
			"signed bytes", misbehavior.SignBytes(), "signature", misbehavior.Signature),
		"cut": lines("cut", "dave, carol", "duration", "20 s", "test", cut.Test,
			"signed bytes", cut.SignBytes(), "signature", cut.Signature),
		"notices": lines("notices", "stop dave, until 2023-11-14T22:13:20Z", "duration", "20 s", "test", notices.Test,
			"signed bytes", notices.SignBytes(), "signature", notices.Signature),
		"mining": lines("duration", "5 s", "height", "200", "absent", key.Public(),
			"signed bytes", mining.SignBytes(), "signature", mining.Signature),
		"faults": lines("challenge", order.Challenge.Challenge, "disconnect", "carol, dave", "delay", "dave 200 ms", "duration", "20 s", "test", order.Test,
			"signed bytes", order.SignBytes(), "signature", order.Signature),
		"transfer": lines("private key", seed[:], "network id", network, "JSON", text(transfer),
			"signed bytes", transfer.SignBytes(network), "encoding", transfer.Raw(), "id", transfer.ID()),
		"mint":   lines("JSON", text(mint), "encoding", mint.Raw(), "id", mint.ID()),
		"header": lines("header", header.Encode(), "hash", header.Hash()),
		"merkle": lines("ids", transfer.ID().String()+mint.ID().String(), "root", header.RecordsRoot,
			"path of 0", types.MerkleProof([]types.Hash{transfer.ID(), mint.ID()}, 0)[0]),
		"unsigned": unsignedVector(t, mint),
		"vote":     lines("signed bytes", vote.SignBytes(network), "signature", vote.Signature),
		"beacon":   beaconVector(t, network),
		"draw":     drawVector(t),
	}
}

// unsignedVector contains a state with the id of an unsigned record, and the state after its
// expiry.
func unsignedVector(t *testing.T, mint *types.Record) string {
	alice := types.NewPrivateKey([32]byte(types.SumHash([]byte("alice")))).Public()
	vrf := types.NewPrivateKey(types.SumHash([]byte("alice's VRF key"))).Public()
	state, err := ledger.New(&genesis.Genesis{
		Name: "vector", Time: 1_700_000_000_000_000_000, Authority: alice,
		Params:     genesis.Params{OpenAccounts: true, Faucet: true, FaucetMax: 10_000, MaxUnsignedPerSecond: 100},
		Validators: []genesis.Validator{{Name: "alice", Key: alice, VRFKey: vrf, Stake: 1}},
	})
	if err != nil {
		t.Fatal(err)
	}
	var pairs []any
	for _, block := range []struct {
		time    types.Time
		records []*types.Record
	}{{mint.Time, []*types.Record{mint}}, {mint.Time.Add(ledger.UnsignedMaxAge + 1), nil}} {
		trial := state.NewExecution(state.Height()+1, block.time, alice, alice)
		for _, r := range block.records {
			if err := trial.Apply(types.AssumeRecordVerified(r)); err != nil {
				t.Fatal(err)
			}
		}
		delta, err := trial.Finalize(lottery.Output{})
		if err != nil {
			t.Fatal(err)
		}
		state.Commit(delta)
		pairs = append(pairs, "header time", block.time)
		for _, e := range state.Entries() {
			pairs = append(pairs, "key", e.Key, "value", e.Value)
		}
		pairs = append(pairs, "digest", state.Digest())
	}
	return lines(pairs...)
}

func beaconVector(t *testing.T, nonce types.Hash) string {
	secret := types.SumHash([]byte("alice's VRF key"))
	private := types.NewPrivateKey(secret)
	public := private.Public()
	seed := lottery.GenesisSeed(nonce, []types.PublicKey{public})
	proof := lottery.Prove(private, seed, 1)
	output, err := lottery.Verify(public, seed, 1, proof)
	if err != nil {
		t.Fatal(err)
	}
	next := lottery.NextSeed(seed, 1, output)
	return lines("VRF secret", secret[:], "VRF key", public[:], "nonce", nonce[:], "genesis seed", seed[:],
		"proof(1)", proof[:], "output", output[:], "seed(2)", next[:])
}

func drawVector(t *testing.T) string {
	seed := lottery.Seed(types.SumHash([]byte("a seed")))
	var list []lottery.Participant
	for i, weight := range []uint64{50, 30, 20} {
		list = append(list, lottery.Participant{ID: [32]byte{byte(i + 1)}, Weight: weight})
	}
	d, err := lottery.NewDraw(seed, 42, list)
	if err != nil {
		t.Fatal(err)
	}
	pairs := []any{"seed", seed[:], "height", 42, "participants", "0100… weight 50, 0200… weight 30, 0300… weight 20"}
	for round := range uint32(3) {
		number, total := d.Sample(round)
		winner := d.Winner(round)
		pairs = append(pairs, fmt.Sprintf("round %d", round), fmt.Sprintf("draws %d of %d: %x…", number, total, winner[:2]))
	}
	return lines(pairs...)
}
