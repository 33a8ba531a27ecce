package page_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

var (
	visitorRounds = flag.Int("rounds", 1, "how often TestRandomVisitor performs each of its actions, for each seed")
	visitorWait   = flag.Duration("wait", await.Timeout, "time that TestRandomVisitor waits for what must happen")
)

// The chain moves only when the test mines, so the page and the commands describe the same height.
const visitedManifest = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: visited}
spec:
  validators: [{name: alice, stake: 30000}]
  builder: {when: manual}
  faucet: {enabled: true}
  staking: {epochBlocks: 4, unbondingBlocks: 8}
  ledger: {blockReward: 1000, devAccounts: {count: 2}}
`

// TestRandomVisitor uses the wallet and the lists in two tabs, with a mouse and in random order. A seed determines the
// choices, but neither the keys nor the timing. After each action, it requires of both tabs:
//
//   - A gesture makes one record, of the amount that was entered. The chain has no other payment of the wallet.
//   - A payment is final if and only if it is on the chain. One that a tab has shown as dropped never gets there.
//   - The tab that made a payment sends it again after a restart. No other tab does, until the visitor asks for it.
//   - The wallet has the figures of posnet balance and posnet delegations.
//   - A list has the rows of posnet block or posnet history that follow from the visitor's clicks.
func TestRandomVisitor(t *testing.T) {
	t.Parallel()

	for _, seed := range suitetest.SeedsFrom(t, suitetest.Seed(t), 1, 1) {
		suitetest.RunSeed(t, seed, func(t *testing.T) { newVisitor(t, seed).play(seed) })
	}
}

// visitor is a user of the page, and what that user has meant to do.
type visitor struct {
	t       *testing.T
	random  *rand.Rand
	posnet  programtest.Program
	address string // of the node
	steps   []string

	windows  [2]*window
	account  string
	payments []*payment // the oldest first
	chain    chainState
}

// window is a tab, and what it must show.
type window struct {
	*tab
	name   string
	isOpen bool
	place  spot
	back   []spot // where Back leads, the nearest last
}

// The views that the visitor uses.
const (
	walletView  = "wallet"
	blocksView  = "blocks"
	historyView = "history"
)

// spot is a view, and the position in its list.
type spot struct {
	view       string
	hidesEmpty bool

	// The page is directly below or above the row with this number. With neither, it has the newest rows.
	below, above int
}

// payment is what a gesture has asked for.
type payment struct {
	kind   types.RecordType
	amount uint64
	isAll  bool

	id         string
	nonce      *uint64   // nil for the faucet
	senders    []*window // the open tabs that have made it, or were asked to send it again
	isLost     bool      // a restart has removed it from the pool, and no tab may send it
	wasDropped bool      // some tab has said so
}

func newVisitor(t *testing.T, seed uint64) *visitor {
	v := &visitor{t: t, windows: [2]*window{{tab: newTab(t), name: "A"}, {tab: newTab(t), name: "B"}}}
	for _, w := range v.windows {
		w.setViewport(1280, 720)
	}

	ports, err := freeport.Allocate(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)
	v.address = ports.Address(0)

	program, err := programtest.Build(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "posnet.yaml"), []byte(visitedManifest), 0o600); err != nil {
		t.Fatal(err)
	}
	v.posnet = programtest.Program{Path: program, Dir: dir, Env: programtest.Home(dir), Timeout: 2 * await.Timeout}
	v.posnet.DownAtCleanup(t)

	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the actions of seed %d:\n%s", seed, strings.Join(v.steps, "\n"))
		}
	})
	return v
}

func (v *visitor) play(seed uint64) {
	v.random = rand.New(rand.NewPCG(seed, 0))
	v.begin()

	var actions []visitorAction
	for range *visitorRounds {
		actions = append(actions, visitorActions...)
	}
	v.random.Shuffle(len(actions), func(i, j int) { actions[i], actions[j] = actions[j], actions[i] })

	for i, act := range actions {
		// With a generator for each step, an action that depends on the timing hardly changes the later ones.
		v.random = rand.New(rand.NewPCG(seed, uint64(i+1)))

		w := v.windows[v.random.IntN(len(v.windows))]
		v.open(w)
		act(v, w)
	}

	v.finish()
}

// begin funds and stakes the wallet, and fills three pages of each list.
func (v *visitor) begin() {
	v.up()

	w := v.windows[0]
	w.open("http://" + v.address + "/#/wallet")
	w.isOpen, w.place = true, spot{view: walletView}
	w.click("Create a key")
	v.account = strings.TrimPrefix(v.read(w, `document.querySelector(".heading a").hash`), "#/account/")
	v.readChain()

	v.getTokens(w)
	v.mineBlocks(1)
	v.delegate(w)
	v.receive(2 * pageSize)
	v.mineBlocks(2 * pageSize)
}

// finish requires that each payment gets an outcome.
func (v *visitor) finish() {
	for _, w := range v.windows {
		v.open(w)
		v.show(w, walletView)
	}
	v.sendLostAgain(v.windows[0])

	// A payment that a block cannot take is canceled in a later one.
	for attempt := 0; len(v.openPayments()) > 0; attempt++ {
		if attempt > len(v.payments) {
			v.t.Fatal("a payment gets no outcome")
		}
		v.mineBlocks(1)
	}

	v.t.Logf("%d steps, %d payments, %d blocks", len(v.steps), len(v.payments), len(v.chain.blocks))
}

func (v *visitor) up() {
	_, port, _ := net.SplitHostPort(v.address)
	v.posnet.MustRun(v.t, "up", "--detach", "--api-port="+port, "--p2p-port=0", "--console-port=0", "--metrics-port=0")
}

// note adds a line to the report of a failure.
func (v *visitor) note(format string, args ...any) {
	v.steps = append(v.steps, fmt.Sprintf(format, args...))
}

func (v *visitor) await(what string, condition func() error) {
	v.t.Helper()
	await.NoErrorWithin(v.t, *visitorWait, what, condition)
}

// read waits until an expression of JavaScript has a text, and returns it.
func (v *visitor) read(w *window, expression string) (text string) {
	v.t.Helper()

	v.await("tab "+w.name+" has "+expression, func() error {
		return w.run(`const value = `+expression+`; if (!value) throw new Error("not yet"); return String(value);`, &text)
	})
	return text
}

func (v *visitor) openWindows() []*window {
	return slices.DeleteFunc(slices.Clone(v.windows[:]), func(w *window) bool { return !w.isOpen })
}

// isOpen reports whether a payment can still reach a block.
func (v *visitor) isOpen(p *payment) bool {
	isNonceUsed := p.nonce != nil && *p.nonce < v.chain.balance.Nonce
	return !p.wasDropped && !isNonceUsed && !v.chain.has(p.id)
}

func (v *visitor) openPayments() []*payment {
	return slices.DeleteFunc(slices.Clone(v.payments), func(p *payment) bool { return !v.isOpen(p) })
}
