package page_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/inprocess"
)

const sendAgain = "Send the same record again"

// walletTabs has two tabs with one wallet of 1,000 tokens. A block needs three records, so a payment stays in the pool.
type walletTabs struct {
	t               *testing.T
	sender, watcher *tab
	node            *inprocess.Node
	proxy           *proxy
	merges          atomic.Int32 // requests of both tabs, since the last restart
}

func openWalletTabs(t *testing.T) *walletTabs {
	t.Helper()

	w := &walletTabs{t: t, sender: newTab(t), watcher: newTab(t)}
	w.node, w.proxy = startClassroom(t)
	w.proxy.setFailures(func(request string) bool {
		if strings.HasPrefix(request, "merge ") {
			w.merges.Add(1)
		}
		return false
	})

	w.watcher.open(w.proxy.url + "#/wallet")
	w.watcher.awaitText("Create a key")

	w.sender.open(w.proxy.url + "#/wallet")
	w.sender.click("Get tokens")
	w.sender.awaitText("1 of 3 records")
	completeBlock(t, w.node)

	w.sender.awaitText(`\s1,000 tokens`)
	w.watcher.awaitText(`\s1,000 tokens.*From the faucet.*✓\s*Final`)
	return w
}

// pay sends tokens to a receiver, and waits until the record is in the pool.
func (p *tab) pay(receiver string, amount int) {
	p.t.Helper()

	p.fill("receiver", receiver)
	p.fill("amount", fmt.Sprint(amount))
	p.singleClick(p.locate("Send"))
	p.awaitText(fmt.Sprintf(`Your records\s+→ %s\s+%d\s+✓\s*In the pool`, receiver, amount))
}

// restart empties the pool, as posnet down and posnet up do.
func (w *walletTabs) restart() {
	w.node.Stop()
	w.merges.Store(0)
	w.node.Start()
	w.proxy.set(w.node.Addresses().API, nil)
}

// addBlock makes a block, whatever the pool has.
func (w *walletTabs) addBlock() {
	w.t.Helper()

	to := client.AccountOf("a")
	if err := w.node.Dial().Merge(w.t.Context(), client.Mint(to, 1), client.Mint(to, 2), client.Mint(to, 3)); err != nil {
		w.t.Fatal(err)
	}
}

func TestTabFollowsPaymentOfClosedTab(t *testing.T) {
	t.Parallel()

	w := openWalletTabs(t)
	w.sender.pay("dev1", 30)
	w.sender.open("about:blank")
	w.watcher.awaitText(`→ dev1\s+30\s+✓\s*In the pool`)

	w.addBlock()
	w.watcher.awaitText(`\s970 tokens.*→ dev1\s+30\s+✓\s*In the pool\s+✓\s*Final`)
}

// A page that Back takes from the browser's cache has missed the events of the storage.
func TestCachedTabLearnsOfPayments(t *testing.T) {
	t.Parallel()

	w := openWalletTabs(t)
	w.sender.open("about:blank")
	p := w.watcher

	// A tab gets no events for its own writes either.
	var payment [2]string
	p.must(`return Object.entries(localStorage).find(([name]) => name.startsWith("posnet/payment/"))`, &payment)
	p.must(fmt.Sprintf(`localStorage.removeItem(%q)`, payment[0]), nil)
	p.reload()
	p.awaitText(`\s1,000 tokens`)
	p.must(fmt.Sprintf(`localStorage.setItem(%q, %q)`, payment[0], payment[1]), nil)
	p.assertNoText("From the faucet")

	p.must(`dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true }))`, nil)
	p.awaitText("From the faucet")
}

// After a shutdown, its warning sends the user to the wallet. Whatever the user does there, the payment counts once.
func TestLostPaymentIsPaidOnce(t *testing.T) {
	t.Parallel()

	w := openWalletTabs(t)
	w.sender.pay("dev1", 30)
	w.sender.open("about:blank")
	w.restart()

	w.watcher.awaitText(sendAgain)
	w.watcher.open(w.proxy.url + "#/wallet")
	w.watcher.awaitText(sendAgain)
	w.watcher.assertNoText(textOf(t, "en", "unconfirmed"))
	w.watcher.assert("the form offers to send it again", `document.querySelector("form .unconfirmed button")`)
	if n := w.merges.Load(); n > 0 {
		t.Errorf("a tab has sent the payment of another tab %d times", n)
	}

	// The sender continues by itself.
	w.sender.open(w.proxy.url + "#/wallet")
	w.watcher.awaitText(`→ dev1\s+30\s+✓\s*In the pool`)
	w.sender.open("about:blank")
	w.restart()

	w.watcher.singleClick(w.watcher.locate(sendAgain))
	w.watcher.awaitText(`→ dev1\s+30\s+✓\s*In the pool`)
	w.sender.open(w.proxy.url + "#/wallet")
	w.addBlock()

	for _, p := range []*tab{w.sender, w.watcher} {
		p.awaitText(`\s970 tokens.*→ dev1\s+30\s+✓\s*In the pool\s+✓\s*Final\s+From the faucet`)
	}
}

// A user who reads "Dropped" in one tab pays again, so no other tab may sign that payment again.
func TestOvertakenPaymentIsDroppedInAllTabs(t *testing.T) {
	t.Parallel()

	w := openWalletTabs(t)
	w.sender.pay("dev1", 30)

	w.proxy.setFailures(func(request string) bool {
		return strings.HasPrefix(request, "merge ") && strings.Contains(request, `"amount":30,`)
	})
	w.restart()
	w.watcher.awaitText(sendAgain)
	w.watcher.pay("dev2", 5)
	w.addBlock()

	for _, p := range []*tab{w.watcher, w.sender} {
		p.awaitText(`\s995 tokens.*→ dev2\s+5\s+✓\s*In the pool\s+✓\s*Final\s+→ dev1\s+30\s+✕ Dropped`)
	}

	w.watcher.open(w.proxy.url + "?lang=zh#/wallet")
	w.watcher.checkChinese(textOf(t, "zh", "overtaken"))
}

func TestPaymentsSurviveAnotherNetwork(t *testing.T) {
	t.Parallel()

	w := openWalletTabs(t)
	w.watcher.open("about:blank")
	w.sender.pay("dev1", 30)

	other, _ := startClassroom(t)
	w.sender.open("about:blank")
	w.proxy.set(other.Addresses().API, nil)
	w.sender.open(w.proxy.url + "#/wallet")
	w.sender.awaitText(`\s0 tokens`)
	w.sender.assertNoText("Your records")

	w.sender.open("about:blank")
	w.proxy.set(w.node.Addresses().API, nil)
	w.sender.open(w.proxy.url + "#/wallet")
	w.sender.awaitText(`→ dev1\s+30\s+✓\s*In the pool.*From the faucet`)

	// Releases up to 0.8.0 stored one list.
	w.sender.must(`
		const names = Object.keys(localStorage).filter((name) => name.startsWith("posnet/payment/"));
		const list = names.map((name) => JSON.parse(localStorage[name])).sort((a, b) => b.time - a.time);
		localStorage["posnet/payments"] = JSON.stringify(list.map(({ pending }) => ({ pending, state: "pooled" })));
		names.forEach((name) => localStorage.removeItem(name));`, nil)
	w.sender.open(w.proxy.url + "#/wallet")
	w.sender.awaitText(`→ dev1\s+30\s+✓\s*In the pool.*From the faucet.*✓\s*Final`)
}

func TestSendShowsThatItWaits(t *testing.T) {
	t.Parallel()

	w := openWalletTabs(t)
	w.watcher.open("about:blank")
	p := w.sender

	w.proxy.setFailures(func(request string) bool { return strings.HasPrefix(request, "balance ") })
	p.fill("receiver", "dev1")
	p.fill("amount", "999")
	p.click("Send")
	p.awaitText("Sending …")

	w.proxy.setFailures(nil)
	p.awaitText(`→ dev1\s+999\s+✓\s*In the pool`)
	w.addBlock()
	p.awaitText(`\s1 token\s`)
}
