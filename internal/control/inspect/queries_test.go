package inspect_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type object = map[string]any

// comparedNode responds to each operation with its result, or else with an empty object.
type comparedNode struct {
	*polltest.Node
	results map[message.Op]any // an error is returned as such
	asked   []string           // operations with their arguments as JSON, in the last poll
}

func (n *comparedNode) Do(_ context.Context, op message.Op, args, into any) error {
	if _, isCompared := into.(*json.RawMessage); isCompared {
		n.asked = append(n.asked, describeRequest(op, args))
	}

	switch result := n.results[op].(type) {
	case nil:
		return respondWith(object{}, into)
	case error:
		return result
	default:
		return respondWith(result, into)
	}
}

func (n *comparedNode) Balance(context.Context, types.Account) (message.Balance, error) {
	return message.Balance{}, io.EOF // the state of accounts is not the subject here
}

func describeRequest(op message.Op, args any) string {
	text, _ := json.Marshal(args) // has only numbers and strings
	return fmt.Sprintf("%s %s", op, text)
}

// comparedNetwork has staking, is at height 20, and has a transfer in block 15.
type comparedNetwork struct {
	*script
	all     []*comparedNode
	records map[uint64]uint32 // by height
}

var transfer = (&types.Record{Type: types.Transfer, Sender: payer, Receiver: payee, Amount: 1}).Finalize()

func blockOf(r *types.Record) object { return object{"items": []message.Item{{Record: r}}} }

func newComparedNetwork(size int) *comparedNetwork {
	c := &comparedNetwork{script: newScript(20), records: map[uint64]uint32{15: 1}}
	c.Grow(size, 20)
	c.Targets = c.Targets[:size]

	for _, t := range c.Targets {
		n := &comparedNode{Node: c.Nodes[t.Name], results: map[message.Op]any{message.OpBlock: blockOf(transfer)}}
		n.AlterBlock = func(w *message.Winner) { w.Records = c.records[w.Height] }
		polltest.EnableStaking(n.Node)

		c.Clients[t.Name] = n
		c.all = append(c.all, n)
	}

	return c
}

func (c *comparedNetwork) setResult(op message.Op, result any) {
	for _, n := range c.all {
		n.results[op] = result
	}
}

func (c *comparedNetwork) compare(accounts map[string]types.Account) nettest.Ledger {
	for _, n := range c.all {
		n.asked = nil
	}

	return c.ledger(nettest.LedgerOrders{Blocks: noNewBlocks, Accounts: accounts})
}

// compareAll makes a poll that finds the subject, and the four in which each query has its turn. It returns the
// requests to v0, and the contradiction.
func (c *comparedNetwork) compareAll() (asked []string, contradiction string) {
	for range 5 {
		contradiction = c.compare(nil).Contradiction
		asked = append(asked, c.all[0].asked...)
	}

	return asked, contradiction
}

func TestQueriesTakeTurns(t *testing.T) {
	want := []string{
		describeRequest(message.OpBlock, object{"height": 15, "limit": 5}),
		describeRequest(message.OpBlocks, object{"start": 14, "limit": 1, "items": true}),
		describeRequest(message.OpWinners, object{"height": 15, "limit": 1}),
		describeRequest(message.OpDraw, object{"height": 15}),
		describeRequest(message.OpValidators, object{"height": 15}),
		describeRequest(message.OpEvents, object{"from": 15, "to": 15, "limit": 5}),
		describeRequest(message.OpRecord, object{"id": transfer.ID()}),
		describeRequest(message.OpProof, object{"id": transfer.ID()}),
		describeRequest(message.OpBalance, object{"account": payer}),
		describeRequest(message.OpHistory, object{"account": payer, "limit": 1}),
		describeRequest(message.OpStaking, object{}),
		describeRequest(message.OpDelegations, object{"account": polltest.Target(1).Key}),
	}
	slices.Sort(want)

	got, contradiction := newComparedNetwork(4).compareAll()
	slices.Sort(got)
	if !slices.Equal(got, want) || contradiction != "" {
		t.Errorf("got %q after\n%s\nwant none after\n%s", contradiction, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestSubjectOfQueries(t *testing.T) {
	mint := (&types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: payee, Amount: 1}).Finalize()
	delegation := (&types.Record{Type: types.Delegate, Sender: idle, Amount: 1}).Finalize()
	reading := (&types.Record{Type: types.Reading, Sender: idle, BPM: 60}).Finalize()
	balance := func(a types.Account) string { return describeRequest(message.OpBalance, object{"account": a}) }

	for name, tt := range map[string]struct {
		records      uint32 // of block 15
		record       *types.Record
		want, absent string
	}{
		"the receiver of a mint":            {1, mint, balance(payee), balance(types.Genesis)},
		"the sender of a delegation":        {1, delegation, balance(idle), balance(payee)},
		"no account of another record":      {1, reading, `draw {"height":15}`, "balance"},
		"the items of a small block":        {5, transfer, `blocks {"items":true,"limit":1,"start":14}`, `"items":false`},
		"but not of a large one":            {6, transfer, `blocks {"items":false,"limit":1,"start":14}`, `"items":true`},
		"the head if no block has a record": {0, transfer, `blocks {"items":false,"limit":1,"start":19}`, "proof"},
	} {
		c := newComparedNetwork(4)
		c.records[15] = tt.records
		c.setResult(message.OpBlock, blockOf(tt.record))

		if asked, _ := c.compareAll(); !slices.Contains(asked, tt.want) || strings.Contains(fmt.Sprint(asked), tt.absent) {
			t.Errorf("%s: the requests are %v, want %s and no %s", name, asked, tt.want, tt.absent)
		}
	}
}

func TestRecordOfTheNewestBlockIsASubject(t *testing.T) {
	c := newComparedNetwork(4)
	c.records = map[uint64]uint32{20: 1}

	if asked, _ := c.compareAll(); !slices.Contains(asked, describeRequest(message.OpProof, object{"id": transfer.ID()})) {
		t.Errorf("the requests are %v", asked)
	}
}

// subjectHeight returns the height about which the last poll has asked; 0: none.
func (c *comparedNetwork) subjectHeight() uint64 {
	for _, request := range c.all[0].asked {
		var args struct{ Height, From, Start uint64 }
		_, text, _ := strings.Cut(request, " ")
		if json.Unmarshal([]byte(text), &args) != nil {
			continue
		}

		if args.Start > 0 {
			return args.Start + 1
		}
		if height := max(args.Height, args.From); height > 0 {
			return height
		}
	}

	return 0
}

func TestSubjectFollowsTheChain(t *testing.T) {
	c := newComparedNetwork(4)

	for i, step := range []struct {
		rule             string
		height, earliest uint64
		hasRecord        bool // the newest block
		want             uint64
	}{
		{rule: "the nodes get the time of one poll for a block", height: 20},
		{rule: "then it is the subject", height: 21, hasRecord: true, want: 15},
		{rule: "each third poll asks about the first subject", height: 21, want: 15},
		{rule: "the others ask about the newest block with records", height: 50, want: 21},
		{rule: "that stays while the new blocks are empty", height: 50, earliest: 21, want: 21},
		{rule: "nodes are not asked about a block that they have pruned", height: 50, earliest: 22},
		{rule: "the head replaces that block", height: 50, earliest: 22, want: 50},
	} {
		if step.hasRecord {
			c.records[step.height] = 1
		}
		c.ChangeAll(func(n *polltest.Node) { n.Report.Height, n.Report.EarliestHeight = step.height, step.earliest })

		c.compare(nil)
		if c.subjectHeight() != step.want {
			t.Errorf("poll %d: %s: got %v, want height %d", i+1, step.rule, c.all[0].asked, step.want)
		}
	}
}

// A poll has three queries, so each node that is asked adds three matches.
func TestNodesThatAreCompared(t *testing.T) {
	for name, tt := range map[string]struct {
		size   int
		height uint64 // of the last node
		want   int
	}{
		"not a single one":       {1, 20, 0},
		"two":                    {2, 20, 2},
		"at most four":           {6, 20, 4},
		"one that has the block": {4, 15, 4},
		"not one that lacks it":  {4, 14, 3},
	} {
		c := newComparedNetwork(tt.size)
		c.all[tt.size-1].Report.Height = tt.height
		c.compare(nil)

		matches := c.compare(nil).Matches
		asked := slices.DeleteFunc(slices.Clone(c.all), func(n *comparedNode) bool { return n.asked == nil })
		if len(asked) != tt.want || matches != 3*tt.want {
			t.Errorf("%s: %d nodes were asked, with %d matches, want %d nodes", name, len(asked), matches, tt.want)
		}
	}
}

func TestAccountsOfTheTestTakeTurns(t *testing.T) {
	accounts := map[string]types.Account{"alias": account(10)}
	for i := range byte(9) {
		accounts[fmt.Sprint(i)] = account(10 + i)
	}

	c := newComparedNetwork(4)
	c.compare(accounts)

	counts := map[string]int{}
	for range 3 { // the accounts stay, although these polls read none
		c.compare(nil)
		for _, request := range c.all[0].asked {
			counts[request]++
		}
	}

	for name, a := range accounts {
		for _, op := range []message.Op{message.OpBalance, message.OpDelegations} {
			if count := counts[describeRequest(op, object{"account": a})]; count != 1 {
				t.Errorf("three polls have requested the %s of %s %d times, want once", op, name, count)
			}
		}
	}
}

func TestContradictions(t *testing.T) {
	notFound := message.Errorf(message.StatusNotFound, "unknown")
	history := func(head int, isComplete bool, x int) object {
		return object{"index": object{"head": head, "complete": isComplete}, "x": x}
	}

	for name, tt := range map[string]struct {
		op          message.Op
		others, odd any // odd is the result of v2
		want        string
	}{
		"another draw": {
			message.OpDraw, object{"seed": 1}, object{"seed": 2},
			`v2 contradicts v0, v1, v3 about height 15: seed is 2 instead of 1, in the responses to draw {"height":15}`,
		},
		"another balance":     {message.OpBalance, object{"head": 20, "nonce": 1}, object{"head": 20, "nonce": 2}, "height 20: nonce is 2"},
		"a later balance":     {message.OpBalance, object{"head": 20, "nonce": 1}, object{"head": 21, "nonce": 2}, ""},
		"an invalid height":   {message.OpBalance, object{"nonce": 1}, object{"head": "new", "nonce": 2}, ""},
		"a local field":       {message.OpBalance, object{"pendingNonce": 1}, object{"pendingNonce": 2}, ""},
		"queued records":      {message.OpBalance, object{"queued": 1}, object{"queued": 2}, ""},
		"another history":     {message.OpHistory, history(19, true, 1), history(19, true, 2), "height 19: x is 2"},
		"an index that lags":  {message.OpHistory, history(19, true, 1), history(18, true, 2), ""},
		"a partial index":     {message.OpHistory, history(19, true, 1), history(19, false, 2), ""},
		"a missing record":    {message.OpRecord, object{}, notFound, `height 15: the result is "not found" instead of an object`},
		"it lacks the events": {message.OpEvents, object{}, notFound, ""},
		"a lost connection":   {message.OpRecord, object{}, io.EOF, ""},
		"null":                {message.OpProof, object{}, json.RawMessage("null"), ""},
	} {
		c := newComparedNetwork(4)
		c.setResult(tt.op, tt.others)
		c.all[2].results[tt.op] = tt.odd

		if _, got := c.compareAll(); (got == "") != (tt.want == "") || !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

// Nodes learn of an edit at different times. A new field fails this test until it is either local or listed here.
func TestOnlyValidatorFieldsOfTheChainAreCompared(t *testing.T) {
	ofChain := []string{"name", "key", "vrfKey", "effectiveStake", "drawFrom"}

	for field := range reflect.TypeFor[message.Validator]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")

		c := newComparedNetwork(4)
		c.setResult(message.OpValidators, object{"validators": []object{{name: 1}}})
		c.all[2].results[message.OpValidators] = object{"validators": []object{{name: 2}}}

		if _, got := c.compareAll(); (got != "") != slices.Contains(ofChain, name) {
			t.Errorf("%s: the contradiction is %q", name, got)
		}
	}
}

// prunedNode has pruned its blocks since the poll.
type prunedNode struct{ *comparedNode }

func (n prunedNode) Status(context.Context) (message.Status, error) {
	return message.Status{Height: 20, EarliestHeight: 16}, nil
}

func TestRecordOfABlockThatWasJustPrunedMayBeMissing(t *testing.T) {
	c := newComparedNetwork(4)
	c.all[2].results[message.OpRecord] = message.Errorf(message.StatusNotFound, "unknown")
	c.Clients["v2"] = prunedNode{c.all[2]}

	if _, got := c.compareAll(); got != "" {
		t.Errorf("got %q", got)
	}
}

func TestFirstContradictionStaysUntilTheTestEnds(t *testing.T) {
	c := newComparedNetwork(4)
	correct := maps.Clone(c.all[2].results)
	for _, op := range []message.Op{message.OpWinners, message.OpRecord} { // the second poll has these, in this order
		c.all[2].results[op] = object{"x": 2}
		for _, n := range []*comparedNode{c.all[0], c.all[1], c.all[3]} {
			n.results[op] = object{"x": 1}
		}
	}
	c.compare(nil)
	first := c.compare(nil).Contradiction

	c.all[2].results = correct
	if later := c.compare(nil); !strings.Contains(first, "responses to winners") || later.Contradiction != first || later.Matches != 0 {
		t.Errorf("the contradiction is %q, and then %+v", first, later)
	}

	c.ledger(nettest.LedgerOrders{})
	if _, got := c.compareAll(); got != "" {
		t.Errorf("the next test gets %q", got)
	}
}

// proofBy returns a proof whose certificate has the precommits of some of four equal validators.
func proofBy(signers ...int) message.Proof {
	header := types.Header{Network: polltest.NetworkID, Height: 15}
	proof := message.Proof{Header: message.NewHeader(&header), Certificate: &types.Certificate{Height: 15, Block: header.Hash()}}

	for i := range polltest.Size {
		key := types.NewPrivateKey(types.Hash{byte(i + 1)})
		v := types.Validator{Name: polltest.Target(i).Name, Key: key.Public(), VRFKey: key.Public(), Stake: 1}
		proof.Validators = append(proof.Validators, v)

		if slices.Contains(signers, i) {
			signature := key.Sign(types.VoteSignBytes(polltest.NetworkID, types.Precommit, 15, 0, header.Hash()))
			proof.Certificate.Signatures = append(proof.Certificate.Signatures,
				types.CertificateSignature{Validator: key.Public(), Signature: signature})
		}
	}

	return proof
}

func TestCertificatesAreVerifiedInsteadOfCompared(t *testing.T) {
	for want, change := range map[string]func(*message.Proof){
		"":                  func(*message.Proof) {}, // another quorum
		"the signers have":  func(p *message.Proof) { p.Certificate.Signatures = p.Certificate.Signatures[1:] },
		"invalid signature": func(p *message.Proof) { p.Certificate.Signatures[0].Signature[0]++ },
		"not of this block": func(p *message.Proof) { p.Certificate.Block[0]++ },
		`is "not of this`:   func(p *message.Proof) { p.Certificate = nil },
		"proof of 0 bytes":  func(p *message.Proof) { p.Header.Proof = nil },
		"0 validators":      func(p *message.Proof) { p.Validators = nil },
	} {
		odd := proofBy(1, 2, 3)
		change(&odd)

		c := newComparedNetwork(4)
		c.setResult(message.OpProof, proofBy(0, 1, 2))
		c.all[2].results[message.OpProof] = odd

		_, got := c.compareAll()
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
