package page_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// keptBlocks is the smallest limit that a node accepts.
const keptBlocks = 1000

// serveChain starts alice with the blocks of a chain from a height on, and returns the address of her API.
// She has no peers and offers no block.
func serveChain(t *testing.T, c *testchain.Chain, oldest uint64) string {
	t.Helper()

	design, err := topologytest.Sample("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:1]
	design.Keys["alice"] = testchain.KeysOf("alice")
	design.Spec.Builder.When = "pool.size >= 1000"

	planned, ports, err := design.Topology(0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)

	config := planned.Nodes[0].Config
	config.DataDir = t.TempDir()
	config.FirstStart = true // without double-sign state, the node would wait for the chains of its peers
	if oldest > 1 {
		config.Storage.KeepBlocks = keptBlocks
	}
	if err := c.WriteDataDir(config.DataDir); err != nil {
		t.Fatal(err)
	}
	if err := c.Prune(config.DataDir, oldest); err != nil {
		t.Fatal(err)
	}

	n, err := node.Start(t.Context(), node.Options{
		Genesis: c.Genesis, Config: config, Keys: testchain.KeysOf("alice"), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})

	api, err := client.Dial(t.Context(), n.Addresses().API, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()

	await.NoError(t, "the index is built", func() error {
		s, err := api.Status(t.Context())
		if err == nil && s.Index.From != oldest {
			return fmt.Errorf("the index is %+v", s.Index)
		}
		return err
	})

	return n.Addresses().API
}

// explorerChain has a transfer of ann in block 1, the entry of a guest in block 2, and 1,200 transfers of ben with the
// amounts 1 to 1,200 in block 3. The blocks up to 40 are empty.
func explorerChain() *testchain.Chain {
	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 1_000_000, "dev3": 1}, "ann", "ben"))
	c.Add(c.Transfer("ann", "cat", 5))
	c.Add(c.EnterGuest("pupil", "alice", 1, 61))

	var records []*types.Record
	for i := range uint64(1200) {
		records = append(records, c.Transfer("ben", "dan", i+1))
	}
	c.Add(records...)

	for len(c.Blocks) < 40 {
		c.Add()
	}

	return c
}

// visit opens a route without loading the page again. The previous view is gone when it returns.
func (p *tab) visit(format string, args ...any) {
	p.t.Helper()
	p.navigate(fmt.Sprintf("location.hash = %q", "#/"+fmt.Sprintf(format, args...)))
}

func (p *tab) search(text string) {
	p.t.Helper()
	p.fill("search", text)
	p.navigate(`document.querySelector("[role=search]").requestSubmit()`)
}

// navigate runs a script that changes the route, and waits until the page has noticed.
func (p *tab) navigate(script string) {
	p.t.Helper()
	p.must(`await new Promise((done) => { addEventListener("hashchange", () => setTimeout(done)); `+script+` })`, nil)
}

// assertNoText fails the test if the view has a text that matches a pattern.
func (p *tab) assertNoText(pattern string) {
	p.t.Helper()

	var text string
	p.must(`return document.querySelector("main").innerText`, &text)
	if regexp.MustCompile(pattern).MatchString(text) {
		p.t.Errorf("the page shows %s: %.2000s", pattern, text)
	}
}

// replacing returns a rewrite function for a proxy.
func replacing(pattern, with string) func(string) string {
	re := regexp.MustCompile(pattern)
	return func(text string) string { return re.ReplaceAllString(text, with) }
}

func TestSearch(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	c := explorerChain()
	p.open("http://" + serveChain(t, c, 1) + "/#/%")
	p.awaitText("Who wins")

	p.visit("block/2")
	guest := p.awaitText(`(\w+ \d+) is in the draw`)[1]

	for _, test := range []struct{ text, shown string }{
		{"2", `Block 2\s+Details`},
		{" #１２ ", `Block 12\s+Details`},
		{c.Blocks[6].Header.Hash().String(), `Block 7\s+Details`},
		{"0x" + strings.ToUpper(c.Blocks[39].Header.Hash().String()), `Block 40\s+Details`},
		{c.Blocks[0].Records[0].ID().String(), `Transfer.*Amount\s+5 tokens`},
		{testchain.Account("cat").String(), `Balance\s+5 tokens.*History.*\+5`},
		{"DEV7", `dev7\s+Balance\s+0 tokens`},
		{"Alice", `alice\s+● online.*Latest blocks won`},
		{testchain.Account("alice").String(), `alice\s+● online`},
		{strings.ToLower(guest), guest + `\s+(Balance in the draw|In its account)`},
		{"dev3", "Several matches.*Validator dev3.*Account dev3"},
		{"label:My/Shop", client.AccountOf("My/Shop").String()[:6] + `.*label:My/Shop\s+Balance`},
		{"label:", "Nothing found"},
		{"0", "Nothing found"},
		{"41", "Nothing found.*the newest is 40"},
		{"dev100", "Nothing found"},
		{"<b>a/b%</b>", "<b>a/b%</b>.*Nothing found"},
		{testchain.OpenAccount("unused").String(), "Nothing found"},
		{strings.Repeat("1", 64), "Nothing found.*Open it as an account"},
	} {
		p.search(test.text)
		p.awaitText(test.shown)
	}

	p.check("search")

	p.visit("jail/alice/40")
	p.awaitText("Nothing found")
	p.visit("jail/alice/41")
	p.awaitText("cannot tell.*does not have block 41 yet")

	p.visit("block/-1")
	p.awaitText("Nothing found")
}

func TestLinksInUpperCase(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	c := explorerChain()
	p.open("http://" + serveChain(t, c, 1) + "/")
	p.awaitText("Who wins")

	upper := func(id fmt.Stringer) string { return strings.ToUpper(id.String()) }
	record := c.Blocks[0].Records[0].ID()

	for _, test := range []struct{ route, shown string }{
		{"block/" + upper(c.Blocks[6].Header.Hash()), `Block 7\s+Details`},
		{"validator/" + upper(testchain.Account("alice")), `alice\s+● online`},
		{"account/" + upper(testchain.Account("cat")), `Balance\s+5 tokens.*History.*\+5`},
		{"record/" + upper(record), "proof-" + record.String()[:8]},
	} {
		p.visit("%s", test.route)
		p.awaitText(test.shown)
	}
}

func TestSearchSaysWhenItCannotKnow(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	c := explorerChain()
	api := serveChain(t, c, 10)
	x := newProxy(t, api)
	p.open(x.url + "#/account/" + testchain.Account("cat").String())
	p.awaitText(`5 tokens.*History.*pruned the blocks below height 10`)
	p.assertNoText("No records")

	x.set(api, replacing(`"ready":true`, `"ready":false`))
	p.awaitText(`History.*not up to date`)
	x.set(api, replacing(`"ready":false`, `"ready":true`))
	p.awaitText(`History.*pruned`)

	hash := c.Blocks[0].Header.Hash().String()
	for _, text := range []string{"9", hash, c.Blocks[0].Records[0].ID().String()} {
		p.search(text)
		p.awaitText(`cannot tell\s+The node has pruned the blocks below height 10`)
	}

	for _, test := range []struct{ pattern, with, shown string }{
		{`"building":false`, `"building":true`, "still indexing"},
		{`"ready":true`, `"ready":false`, "not up to date"},
		{`"status":404,"error":"`, `"status":429,"error":"Overload. `, "Overload"},
	} {
		x.set(api, replacing(test.pattern, test.with))
		p.search(hash)
		p.awaitText("cannot tell.*" + test.shown)
	}
	p.checkProblems()

	x.setDown()
	p.awaitText("The connection was lost")
	p.search("10")
	p.awaitText("cannot tell.*when the connection is back")

	x.set(api, nil)
	p.awaitText(`Block 10\s+Details`)
}

func TestListsArePaged(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.resize(screens[0])
	p.open("http://" + serveChain(t, explorerChain(), 1))
	p.awaitText(`Latest records.*1,200.*1,199`)

	p.visit("block/3")
	p.awaitText(`Who signed it\?.*alice\s+100%\s+yes.*1–25 of 1,200.*\s25\s+How did`)
	p.click("›")
	p.awaitText(`26–50 of 1,200.*\s26\s.*\s50\s+How did`)
	p.visit("block/3/999")
	p.awaitText(`1,176–1,200 of 1,200.*1,176.*1,200\s+How did`)

	p.visit("account/%s", testchain.Account("ben"))
	p.awaitText(`−1,200.*−1,176`)
	p.click("Older")
	p.awaitText(`−1,175.*−1,151`)
	p.assertNoText(`−1,176`)
	p.click("Newer")
	p.awaitText(`−1,200`)

	p.visit("blocks")
	p.awaitText(`\n40\t.*\n16\t.*Block time\s+1.00 s on average.*30.8 on average over the last 39 blocks`)
	p.click("Older")
	p.awaitText(`Draw\s+15\t.*\n1\t`)
	p.click("Newer")
	p.awaitText(`Draw\s+40\t`)
	p.must(`document.querySelector("[type=checkbox]").click()`, nil)
	p.awaitText(`Draw\s+3\t.*1,200.*\n2\t.*\n1\t`)

	p.visit("pool")
	p.awaitText("No records")
	p.must(`
		const node = await (await import("./client.js")).connect();
		for (let amount = 101; amount <= 127; amount++) await node.mint("dev1", amount);`, nil)
	p.awaitText(`Ready for a block\s+27.*1–25 of 27.*Faucet → dev1\s+101`)
	p.click("»")
	p.awaitText(`26–27 of 27.*126.*127`)
	p.check("pool")
}

func TestDataIsTextOrHex(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	tests := []struct {
		data   string
		isText bool
	}{
		{"invoice 发票 $& {sender}", true},
		{`<img src=x onerror=hacked=1><script>hacked=1</script>"t": 1`, true},
		{"\x1b[31mred\x00", false},
		{"pay \u202Eecila", false},
		{"\xff\xfe", false},
		{"two\nlines\u3000👩\u200d💻", true},
		{strings.Repeat("W", 4096), true},
	}

	key := topology.DevKey(0)
	sender := types.KeyedAccount(key.Public())
	g := testchain.Genesis(map[string]uint64{"alice": 1})
	g.Accounts = []genesis.Account{{Account: sender, Balance: 1}}
	g.Params.MaxDataBytes = 4096
	g.ProtocolVersion = g.Params.LowestVersion()

	var records []*types.Record
	for i, test := range tests {
		r := &types.Record{
			Type: types.Transfer, Sender: sender, Receiver: testchain.Account("alice"), Data: []byte(test.data),
			Nonce: uint64(i), Time: testchain.GenesisTime + 123_456_789,
		}
		r.Sign(g.Network(), key)
		records = append(records, r)
	}
	c := testchain.New(g)
	c.Add(records...)

	p.open("http://" + serveChain(t, c, 1) + "/#/account/dev0")
	p.awaitText(`two lines\x{3000}👩\x{200d}💻.*dev0 → alice\s+fffe.*<img src=x.*invoice 发票`)
	p.assertNoText("[\u202E\x1b]")
	p.check("history")

	for i, test := range tests {
		p.visit("record/%s", records[i].ID())
		if test.isText {
			p.awaitText(`Data\s+` + regexp.QuoteMeta(test.data) + `\s+[\d,]+ B, as text`)
			p.click("Show hex")
		}
		shown := p.awaitText(`From\s+dev0.*Data\s+` + hex.EncodeToString([]byte(test.data)) + `\s.*JSON.*?(\{.*\})`)

		var item message.Item
		if err := json.Unmarshal([]byte(shown[1]), &item); err != nil || item.Record.ID() != records[i].ID() {
			t.Errorf("the JSON is not that of record %d: %v, %.500s", i, err, shown[1])
		}
	}

	p.click("Show text")
	p.check("data")
}
