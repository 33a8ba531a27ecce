package page_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

const (
	makeBlocks = "Make 50 blocks"
	stopBlocks = "Stop"
)

// specEdit changes a sample before it starts.
type specEdit func(*v1alpha1.PosNetworkSpec)

func withoutFaucet(s *v1alpha1.PosNetworkSpec) { s.Faucet.Enabled = new(false) }

func withoutAccounts(s *v1alpha1.PosNetworkSpec) { s.Ledger.DevAccounts.Count = 0 }

func withRule(rule string) specEdit {
	return func(s *v1alpha1.PosNetworkSpec) { s.Builder.When = rule }
}

// withReplicas adds validators with a stake of 10 each.
func withReplicas(count int32) specEdit {
	return func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: "val", Stake: 10, Replicas: &count})
	}
}

// openSample starts a sample, and shows the page of its first node on a desktop.
func openSample(t *testing.T, name string, edits ...specEdit) (*tab, *inprocess.Network) {
	t.Helper()

	p := newTab(t)
	design, err := topologytest.Sample(name)
	if err != nil {
		t.Fatal(err)
	}
	for _, edit := range edits {
		edit(&design.Spec)
	}

	n := inprocess.Start(t, design, 0)
	p.resize(screens[0])
	p.open("http://" + n.Nodes[0].Addresses().API + "/")

	return p, n
}

func TestOneClickMakesBlocks(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev")
	p.awaitText(`alice.*30\.0%.*bob.*27\.0%.*carol.*23\.0%.*dave.*20\.0%`)
	p.awaitText(regexp.QuoteMeta("ws://"+n.Nodes[0].Addresses().API+"/ws") + `.*(dev\d\s+1,000,000\s*){10}`)
	p.checkProjectors("start")
	p.check("start")
	p.awaitText(`Height\s+0\s`)

	p.click(makeBlocks)
	p.awaitText(`Height\s+50\s.*after draw 50.*` + makeBlocks + `.*(dev\d\s+1,000,000\s*){10}`)
	p.checkProjectors("started")
	p.check("started")
	p.awaitText(`Height\s+50\s`)
}

func TestClickSuitsTheNetwork(t *testing.T) {
	t.Parallel()

	for name, edits := range map[string][]specEdit{
		"no faucet":                  {withoutFaucet},
		"no accounts":                {withoutAccounts},
		"several records":            {withRule("pool.size > 4 || idle >= duration('1h')")},
		"several records, no faucet": {withRule("pool.size >= 3"), withoutFaucet},
		"the age of a record":        {withRule("pool.age >= duration('100ms')")},
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := openSample(t, "single", edits...)
			p.click(makeBlocks)
			p.awaitText(`Height\s+([3-9]|\d\d)\s.*alice`)
			p.assertNoText(`999,9\d\d`)
			p.checkProblems()
		})
	}
}

func TestMakingBlocksCanBeStopped(t *testing.T) {
	t.Parallel()

	p, _ := openSample(t, "single", withRule("pool.age >= duration('1h')"))
	p.click(makeBlocks)
	p.awaitText("Records in the pool: 1")

	p.click(stopBlocks)
	p.awaitText(makeBlocks + `.*Records in the pool: 1\s`)
	p.assert("a stop is no error", `!document.querySelector("[role=alert]")`)
}

// Where records cannot cause blocks, a button would only fill the pool.
func TestCommandReplacesAUselessButton(t *testing.T) {
	t.Parallel()

	for name, edits := range map[string][]specEdit{
		"no tokens":          {withoutFaucet, withoutAccounts},
		"manual":             {withRule("manual")},
		"span":               {withRule("pool.span >= duration('3m')")},
		"very many records":  {withRule("pool.size >= 5000")},
		"a second condition": {withRule("(pool.size >= 1 || height > 5) && idle >= duration('1h')")},
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := openSample(t, "single", edits...)
			p.awaitText(`posnet mine 50.*alice.*100\.0%`)
			p.assertNoText(makeBlocks)
		})
	}
}

// The first lesson makes its blocks by hand.
func TestStudentsHaveNoButton(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, _ := startClassroom(t)
	node.Stop()
	node.Config.AllowedHosts = devices
	node.Start()

	p.resize(phoneScreen)
	p.open("http://" + strings.Replace(node.Addresses().API, "127.0.0.1", devices[1], 1))

	p.awaitText(`alice.*100\.0%.*` + devices[1])
	p.assertNoText(makeBlocks)
}

// A forwarded port has another address than the node, and a cluster has other commands.
func TestFirstScreenOfAPod(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")

	p, n := openSample(t, "single", withRule("manual"))
	forwarded := newProxy(t, n.Nodes[0].Addresses().API)
	p.open(forwarded.url)

	address := regexp.QuoteMeta(strings.TrimPrefix(forwarded.url, "http"))
	p.awaitText(fmt.Sprintf(`kubectl posnet mine 50 --network single.*ws%sws`, address))
	p.checkProjectors("start-pod")
}

func TestHaltedChainHasNoButtonAndNoRate(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev")
	halt := func() {
		n.Nodes[1].Stop()
		n.Nodes[2].Stop()
		p.awaitText("The chain halted")
	}

	halt()
	p.assertNoText(makeBlocks)
	p.checkProjectors("start-halted")

	n.Nodes[1].Start()
	n.Nodes[2].Start()
	p.click(makeBlocks)
	p.awaitText(`Blocks per minute\s+[1-9]`)

	halt()
	p.assertNoText(`Blocks per minute\s+[1-9]`)
	p.checkProjectors("started-halted")
}

func TestPageLoadsOnceItsNameIsAllowed(t *testing.T) {
	t.Parallel()
	p, n := openSample(t, "single")
	node := n.Nodes[0]

	p.open("http://" + strings.Replace(node.Addresses().API, "127.0.0.1", devices[1], 1))
	p.awaitText(devices[1] + ".*allowedHosts")

	node.Stop()
	node.Config.AllowedHosts = devices
	node.Start()
	p.awaitText(makeBlocks)
}

func TestInterruptedRunSaysSo(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "single", withRule("pool.age >= duration('1h')"))
	p.click(makeBlocks)
	p.awaitText("Records in the pool: 1")

	n.Nodes[0].Stop()
	n.Nodes[0].Start()
	p.locate(makeBlocks)
	p.await("a message follows the button", `document.querySelector(".maker + [role=alert]")`)
}
