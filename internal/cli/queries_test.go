package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
)

// nodeState is what a node knows of its chain.
type nodeState string

const (
	current nodeState = "current" // has all blocks, and a delegation of dev0
	cutOff  nodeState = "cut off" // has none of them
	pruned  nodeState = "pruned"  // of another chain; its oldest block is 5
)

// queryCase has the arguments of a query, and a pattern for its output with all remarks and errors.
// In the arguments, UNKNOWN is an account, a key or an id that no chain has.
type queryCase struct {
	node       nodeState
	args, want string
}

const (
	mayLag        = `node bob has block 0, and may lack newer ones: `
	unusedAccount = `account \w+ has no tokens and no records up to block \d+`
)

var queryCommands = map[string][]queryCase{
	"balance": {
		{current, "dev1", `\A1000000\n\z`},
		{current, "alice", `\A0\n\z`},
		{current, "UNKNOWN", unusedAccount},
		{current, "zoe", `"zoe" is not an account`},
		{cutOff, "dev0", mayLag},
		{cutOff, "zoe", mayLag},
		{pruned, "UNKNOWN", `\A0\n\z`},
	},
	"history": {
		{current, "dev1", `\Ano records\n\z`},
		{current, "UNKNOWN", unusedAccount},
		{cutOff, "dev0", mayLag},
		{cutOff, "dev0 -o json", mayLag},
		{pruned, "UNKNOWN", `history of this node begins with block 5`},
		{pruned, "UNKNOWN -o json", `"complete": false`},
	},
	"delegations": {
		{current, "dev1", `\Ano delegations after block \d+\n\z`},
		{current, "UNKNOWN", unusedAccount},
		{cutOff, "dev0", mayLag},
		{pruned, "dev0", `this network has no staking`},
	},
	"events": {
		{current, "--account dev1", `\Ano events\n\z`},
		{current, "--validator bob", `\Ano events\n\z`},
		{current, "--account UNKNOWN", unusedAccount},
		{current, "--validator zoe", `knows no validator "zoe": the network has \w+, \w+`},
		{current, "--validator UNKNOWN", `knows no validator`},
		{current, "--validator zoe --follow", `knows no validator`},
		{current, "--from 9000", `\Aunknown: (?s:.*)has not reached block 9000`},
		{current, "--account dev1 --to 9000", `\Anone in blocks 1 to \d+; unknown (?s:.*)has not reached block 9000`},
		{cutOff, "--to 1", `\nunknown: (?s:.*)has not reached block 1`},
		{cutOff, "", mayLag},
		{pruned, "", `\Anone in blocks 8 to 8; unknown (?s:.*)events of this node begin with block`},
		{pruned, "--to 2", `lacks the events of block 2`},
	},
	"block": {
		{current, "", `(?m)\Aheight +\d+\n(?s:.*)^winner +(alice|bob), in round \d+$`},
		{current, "1", `\nrecords +1\n\nTYPE .*\ndelegate +dev0 +alice +5 +[0-9a-f]{64} +-\n\z`},
		{current, "1 -o json", `(?s)"type": "signers".*"type": "delegate"`},
		{current, "9000", `no block at height 9000: the newest has height \d+`},
		{current, "0", `HEIGHT "0" is invalid`},
		{current, "9007199254740992", `is invalid`},
		{cutOff, "", mayLag + `(?s:.*)node bob has no block yet`},
		{pruned, "", `(?s)\Aheight +8\n.*records +0\n\z`},
		{pruned, "2", `has pruned block 2: its oldest is block 5`},
		{current, "9000 --rounds", `not known yet`},
		{cutOff, "--rounds", mayLag + `(?s:.*)block 1 is (next|in progress)`},
	},
	"proof": {
		{current, "UNKNOWN", `\Arecord \w+ is neither .* its newest block is \d+`},
		{cutOff, "UNKNOWN", mayLag},
		{pruned, "UNKNOWN", `has pruned older blocks`},
	},
	"verify": {
		{current, "--trust 9000:UNKNOWN", `does not have this block: use a height from 1 to`},
		{cutOff, "", mayLag},
		{pruned, "", `UNVERIFIED +blocks 1 to \d: they were pruned`},
	},
	"status":        {{cutOff, "", `only 1000 of \d+ stake is online`}},
	"watch":         {{cutOff, "", `waiting: the node cannot commit blocks`}},
	"snapshot save": {{cutOff, "", mayLag}},
}

// otherCommands use a node, and are no queries. The output of call is that of queryOperations.
var otherCommands = []string{"send", "mint", "resolve", "delegate", "undelegate", "load", "mine", "call"}

var queryOperations = map[string][]queryCase{
	"balance":     {{cutOff, `"account":"UNKNOWN"`, `"head":0`}},
	"delegations": {{cutOff, `"account":"UNKNOWN"`, `"head":0`}},
	"staking":     {{cutOff, ``, `"head":0`}},
	"status":      {{cutOff, ``, `"noQuorum"`}, {pruned, ``, `"oldest":5`}},
	"fairness":    {{cutOff, ``, `"draws":0`}, {pruned, ``, `"from":5`}},
	"history": {
		{cutOff, `"account":"UNKNOWN"`, `"exists":false.*"head":0`},
		{pruned, `"account":"UNKNOWN"`, `"complete":false`},
	},
	"block": {
		{cutOff, `"height":1`, `the newest has height 0`},
		{cutOff, `"hash":"UNKNOWN"`, `the newest has height 0`},
		{pruned, `"height":2`, `"Pruned"`},
		{pruned, `"hash":"UNKNOWN"`, `has pruned older`},
	},
	"winners": {
		{cutOff, `"height":1`, `the newest has height 0`},
		{pruned, `"height":2`, `"Pruned"`},
		{pruned, `"height":2,"empty":false`, `"Pruned"`},
	},
	"record":     {{cutOff, `"id":"UNKNOWN"`, `newest block is 0`}, {pruned, `"id":"UNKNOWN"`, `has pruned older`}},
	"proof":      {{cutOff, `"id":"UNKNOWN"`, `newest block is 0`}, {pruned, `"id":"UNKNOWN"`, `has pruned older`}},
	"events":     {{cutOff, `"to":1`, `"head":0`}, {pruned, `"to":2`, `"Pruned"`}},
	"validators": {{cutOff, `"height":2`, `not known yet`}, {pruned, `"height":2`, `"Pruned"`}},
	"draw":       {{cutOff, `"height":2`, `not known yet`}, {pruned, `"height":2`, `"Pruned"`}},
	"rounds":     {{cutOff, `"height":2`, `not known yet`}, {pruned, `"height":2`, `"state":"(decided|forgotten)"`}},
	"stakes":     {{cutOff, `"from":2`, `not known yet`}},

	// A chain has no gaps, so an empty page always means that the node lacks the block.
	"blocks": {{cutOff, `"start":0`, `"blocks":\[\],"next":0`}, {pruned, `"start":0`, `"Pruned"`}},
}

// otherOperations do not read blocks, except for handovers. Its clients verify the result against a block.
var otherOperations = []string{
	"", "merge", "pool", "peers", "evidence", "genesis", "challenge", "faults", "mine", "handovers",
}

// A query tells "none" from "not on this node" and from "no such thing".
func TestQueriesExplainEmptyResults(t *testing.T) {
	suitetest.Long(t)

	urls := startCutOff(t)
	urls[pruned] = startPruned(t)
	isolate(t)

	walk(newRoot("v1"), nil, func(cmd *cobra.Command, path []string) {
		name := strings.Join(path, " ")
		if cmd.Flags().Lookup("url") != nil && !slices.Contains(otherCommands, name) {
			checkQuery(t, urls, name+" %s", queryCommands[name])
		}
	})

	for _, name := range listOperations(t, urls[current]) {
		if !slices.Contains(otherOperations, name) {
			checkQuery(t, urls, `call {"op":"`+name+`","args":{%s}}`, queryOperations[name])
		}
	}
}

// A script must not take the state of a node that is not ready for that of the network.
func TestQueriesOfAnUnreadyNodeAreUnknown(t *testing.T) {
	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 100}))
	c.Add()
	ready := serveChain(t, c, 1)
	unready := startUnready(t, c)
	isolate(t)

	for line, want := range map[string]int{
		"balance dev0":  usage.ExitUnknown,
		"history dev0":  usage.ExitUnknown,
		"events":        usage.ExitUnknown,
		"events --to 2": usage.ExitUnknown,
		"snapshot save": usage.ExitUnknown,

		// Blocks are final, so newer ones cannot change these results.
		"events --to 1": 0,
		"block 1":       0,
	} {
		for address, want := range map[string]int{ready: 0, unready: want} {
			var out strings.Builder
			root := newRoot("v1")
			root.SetArgs(strings.Fields(line + " --url " + address))
			root.SetOut(&out)
			root.SetErr(io.Discard)

			err := execute(t.Context(), root)
			if (err == nil) != (want == 0) || (err != nil && usage.ExitCode(err) != want) || out.Len() == 0 {
				t.Errorf("%s: want a result and exit code %d, got %q and the error %v", line, want, out.String(), err)
			}
		}
	}
}

func checkQuery(t *testing.T, urls map[nodeState]string, format string, cases []queryCase) {
	t.Helper()

	if !slices.ContainsFunc(cases, func(c queryCase) bool { return c.node == cutOff }) {
		t.Errorf("%q has no case for a node that is cut off: add one, or list it as no query", format)
	}

	for _, c := range cases {
		line := fmt.Sprintf(format, strings.ReplaceAll(c.args, "UNKNOWN", client.AccountOf("unknown").String()))
		if got := transcript(t, line+" --url "+urls[c.node]); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s, on a node that is %s: want %s, got:\n%s", line, c.node, c.want, got)
		}
	}
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// transcript returns all that a command prints. One that follows the chain is stopped at its first remark.
func transcript(t *testing.T, line string) string {
	ctx, cancel := context.WithTimeout(t.Context(), await.Timeout)
	defer cancel()

	var text strings.Builder
	root := newRoot("v1")
	root.SetArgs(strings.Fields(line))
	root.SetOut(&text)
	root.SetErr(writerFunc(func(p []byte) (int, error) {
		if strings.HasPrefix(line, "watch") || strings.Contains(line, "--follow") {
			cancel()
		}
		return text.Write(p)
	}))

	if err := execute(ctx, root); err != nil {
		text.WriteString(err.Error())
	}
	return text.String()
}

func listOperations(t *testing.T, address string) (names []string) {
	t.Helper()

	response, err := http.Get("http://" + address + "/openapi.json")
	must(t, err)
	defer response.Body.Close()

	var schema struct{ Paths map[string]map[string]any }
	must(t, json.NewDecoder(response.Body).Decode(&schema))

	for path, methods := range schema.Paths {
		if methods["post"] != nil {
			names = append(names, strings.TrimPrefix(path, "/"))
		}
	}
	if len(names) < len(queryOperations) {
		t.Fatalf("the schema has only the operations %q", names)
	}
	return names
}

// startCutOff returns the addresses of alice, who is a quorum alone, and of bob.
func startCutOff(t *testing.T) map[nodeState]string {
	t.Helper()

	design, err := topologytest.Sample("staking")
	must(t, err)
	design.Spec.Validators = design.Spec.Validators[:2]
	design.Spec.Validators[1].Stake = 1000
	design.Spec.Builder.When = "pool.size >= 1"
	design.Spec.Consensus.MinBlockInterval.Duration = time.Millisecond
	design.Spec.Ledger.BlockReward = new(int64(0))

	n := inprocess.Start(t, design, 0)
	mustRun(t, n, "delegate --from dev0 --to alice 5")

	// The other side of a partition has the same genesis. Unlike a fault, it does not expire during a slow test.
	other := inprocess.Start(t, design, 0)
	other.Nodes[0].Stop()
	awaitStatus(t, other.Nodes[1].Node, "bob is alone", func(s message.Status) bool { return s.Peers == 0 })

	return map[nodeState]string{current: n.Nodes[0].Addresses().API, cutOff: other.Nodes[1].Addresses().API}
}

func startPruned(t *testing.T) string {
	t.Helper()

	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 100}))
	for range 8 {
		c.Add()
	}
	return serveChain(t, c, 5)
}

// serveChain returns the address of a node that has the blocks of a chain from a height on, and adds none.
func serveChain(t *testing.T, c *testchain.Chain, oldest uint64) string {
	t.Helper()

	dir := t.TempDir()
	must(t, c.WriteDataDir(dir))
	if oldest > 1 {
		must(t, c.Prune(dir, oldest))
	}

	n := startAlone(t, c, "alice", dir)
	address := n.Addresses().API
	awaitStatus(t, n, "the node has its indexes, and is ready unless it needs peers", func(s message.Status) bool {
		indexes := transcript(t, `call {"op":"status"} {"op":"events"} --url `+address)
		return (s.Ready || s.Validators > 1) && strings.Count(indexes, `"building":false`) == 2
	})
	return address
}

// startUnready returns the address of a full node that has the blocks of a chain, and reaches no validator.
func startUnready(t *testing.T, c *testchain.Chain) string {
	t.Helper()

	dir := t.TempDir()
	data, err := store.Open(dir, store.Identity{Network: c.Genesis.Network(), Validator: testchain.KeysOf("reader").Sign.Public()}, nil)
	must(t, err)
	must(t, errors.Join(c.Commit(data.Store), data.Close()))

	n := startAlone(t, c, "reader", dir)
	awaitStatus(t, n, "the full node misses its validator", func(s message.Status) bool { return !s.Ready })
	return n.Addresses().API
}

// startAlone starts a node without peers on a data directory.
func startAlone(t *testing.T, c *testchain.Chain, name, dir string) *node.Node {
	t.Helper()

	settings := &config.Config{
		Name:      name,
		DataDir:   dir,
		Listen:    config.Listen{API: "127.0.0.1:0", P2P: "127.0.0.1:0"},
		Builder:   config.Builder{When: "false", Interval: config.Duration(time.Hour), MaxRecords: 100, MaxBytes: 1 << 20},
		Consensus: config.Consensus{ProposeTimeout: config.Duration(time.Second)},
	}

	n, err := node.Start(t.Context(), node.Options{Genesis: c.Genesis, Keys: testchain.KeysOf(name), Config: settings})
	must(t, err)
	t.Cleanup(func() { must(t, n.Close()) })

	return n
}

func awaitStatus(t *testing.T, n *node.Node, what string, holds func(message.Status) bool) {
	t.Helper()

	await.NoError(t, what, func() error {
		s, err := n.Backend().Status(t.Context())
		if err == nil && !holds(s) {
			err = fmt.Errorf("the status is %+v", s)
		}
		return err
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
