package page_test

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// A visitorAction begins and ends with tabs that agree with the chain.
type visitorAction func(*visitor, *window)

// visitorActions is one round. An action that is listed twice happens twice.
var visitorActions = []visitorAction{
	(*visitor).getTokens, (*visitor).getTokens,
	(*visitor).send, (*visitor).send,
	(*visitor).delegate, (*visitor).undelegate, (*visitor).undelegateAll,
	(*visitor).browseBlocks, (*visitor).browseBlocks, (*visitor).browseHistory, (*visitor).browseHistory,
	(*visitor).reload, (*visitor).reload, (*visitor).goBack, (*visitor).goBack, (*visitor).close,
	(*visitor).restart, (*visitor).losePayment, (*visitor).sendLostAgain,
	(*visitor).mine, (*visitor).mine, (*visitor).mine, (*visitor).mine, (*visitor).grow,
}

const (
	faucetGift = 1000 // tokens for a click on Get tokens
	maxPayment = 99
	maxBack    = 20 // a browser forgets old entries of its history
)

// aim takes an expression for a control, and returns its center. If the control moves away before the click, that click
// has no effect. Later ones are not affected.
const aim = `
	const control = %s;
	if (!control || control.disabled) throw new Error("the control is missing or disabled");

	window.aiming?.abort();
	window.aiming = new AbortController();
	window.hasHit = false;
	addEventListener("click", (event) => {
		window.hasHit = control.contains(event.target);
		if (hasHit) return;
		event.preventDefault();
		event.stopImmediatePropagation();
	}, { capture: true, once: true, signal: aiming.signal });

	control.scrollIntoView({ block: "nearest" });
	const box = control.getBoundingClientRect();
	return { X: box.x + box.width / 2, Y: box.y + box.height / 2 };`

// named returns an expression for the control with a text.
func named(text string) string {
	return fmt.Sprintf(`[...document.querySelectorAll("button, a, label")].find((e) => e.textContent.trim() === %q)`, text)
}

// gesture clicks or double-clicks a control, and waits for the effect. A second click comes before or after the effect.
func (v *visitor) gesture(w *window, name, control string, awaitEffect func()) {
	style := []string{"click", "quick double click", "slow double click", "slow double click"}[v.random.IntN(4)]
	if slices.Contains([]string{"Newest", "Newer", "Older"}, name) { // paging counts each click
		style = "click"
	}
	v.note("%s: %s on %s", w.name, style, name)

	var at point
	v.await("tab "+w.name+" clicks on "+name, func() error {
		if err := w.run(fmt.Sprintf(aim, control), &at); err != nil {
			return err
		}
		w.singleClick(at)
		return w.run(`if (!hasHit) throw new Error("the control has moved")`, nil)
	})

	if style == "quick double click" {
		w.secondClick(at)
	}
	awaitEffect()
	if style == "slow double click" {
		w.secondClick(at)
	}
}

// The wallet

// pay clicks a button that makes a payment, and learns its id from the new row of the wallet.
func (v *visitor) pay(w *window, button string, p payment) {
	known := []string{}
	for _, earlier := range v.payments {
		known = append(known, earlier.id)
	}
	list, _ := json.Marshal(known) // strings cannot fail
	newRow := fmt.Sprintf(`[...document.querySelectorAll(".sent a")].map((a) => a.hash.slice(-64)).find((id) => !%s.includes(id))`, list)

	v.gesture(w, button, named(button), func() { p.id = v.read(w, newRow) })
	v.note("   is record %.8s", p.id)

	w.must(fmt.Sprintf(`
		const { signer, record } = JSON.parse(localStorage["posnet/payment/%s"]).pending;
		return signer ? record.nonce ?? 0 : null;`, p.id), &p.nonce)
	p.senders = []*window{w}
	v.payments = append(v.payments, &p)

	v.check()
}

func (v *visitor) getTokens(w *window) {
	if w.place.view != walletView {
		w.moveTo(spot{view: walletView})
	}
	v.pay(w, "Get tokens", payment{kind: types.Transfer, amount: faucetGift})
}

// enterAmount fills a field of the wallet with an amount that the wallet can afford.
func (v *visitor) enterAmount(w *window, field string) uint64 {
	v.show(w, walletView)

	for v.chain.balance.Balance < maxPayment*uint64(1+len(v.openPayments())) {
		v.getTokens(w)
		v.mineBlocks(1)
	}

	amount := 1 + v.random.Uint64N(maxPayment)
	v.note("%s: enter %d", w.name, amount)
	w.fill(field, fmt.Sprint(amount))

	return amount
}

func (v *visitor) send(w *window) {
	amount := v.enterAmount(w, "amount")
	w.fill("receiver", "dev1")
	v.pay(w, "Send", payment{kind: types.Transfer, amount: amount})
}

func (v *visitor) delegate(w *window) {
	amount := v.enterAmount(w, "stake")
	w.fill("validator", v.read(w, `document.querySelector("[name=validator]").options[1].value`))
	v.pay(w, "Delegate", payment{kind: types.Delegate, amount: amount})
}

// ensureStake returns the tokens that the wallet offers to undelegate. Records in the pool may ask for them, too.
func (v *visitor) ensureStake(w *window) uint64 {
	v.show(w, walletView)

	for v.chain.staked() == 0 {
		v.delegate(w)
		v.mineBlocks(1)
	}
	return v.chain.staked()
}

func (v *visitor) undelegate(w *window) {
	amount := 1 + v.random.Uint64N(v.ensureStake(w))
	v.note("%s: enter %d", w.name, amount)
	w.fill("exit", fmt.Sprint(amount))
	v.pay(w, "Undelegate", payment{kind: types.Undelegate, amount: amount})
}

func (v *visitor) undelegateAll(w *window) {
	v.ensureStake(w)
	v.gesture(w, "All", named("All"), func() { v.read(w, `document.querySelector("[name=exit]").disabled`) })
	v.pay(w, "Undelegate", payment{kind: types.Undelegate, isAll: true})
}

// sendLostAgain follows the wallet's advice for each payment that no tab sends.
func (v *visitor) sendLostAgain(w *window) {
	v.show(w, walletView)

	for _, p := range v.payments {
		if !p.isLost || !v.isOpen(p) {
			continue
		}

		button := fmt.Sprintf(`document.querySelector(".sent:has([href$='%s']) > .buttons button")`, p.id)
		v.gesture(w, fmt.Sprintf("%s, of %.8s", sendAgain, p.id), button, func() { v.read(w, "!"+button) })
		p.isLost, p.senders = false, []*window{w}
		v.check()
	}
}

// losePayment leaves a payment that neither the node nor an open tab has.
func (v *visitor) losePayment(w *window) {
	v.send(w)
	v.close(w)
	v.restart(w)

	v.open(w)
	if v.random.IntN(2) == 0 {
		v.sendLostAgain(w)
	}
}

// The lists

// moveTo records a new entry in the history of the tab.
func (w *window) moveTo(next spot) {
	w.back = append(w.back, w.place)
	w.back = w.back[max(0, len(w.back)-maxBack):]
	w.place = next
}

// follow clicks a control that changes the address.
func (v *visitor) follow(w *window, control string, next spot) {
	w.must(`
		window.hasMoved = false;
		addEventListener("hashchange", () => setTimeout(() => (window.hasMoved = true)), { once: true });`, nil)

	w.moveTo(next)
	v.gesture(w, control, named(control), func() {
		v.read(w, "hasMoved")
		v.check()
	})
	v.check()
}

func (v *visitor) show(w *window, view string) {
	if w.place.view == view {
		return
	}
	if view == historyView {
		v.show(w, walletView)
	}

	link := map[string]string{walletView: "Wallet", blocksView: "Blocks", historyView: "Your account"}[view]
	v.follow(w, link, spot{view: view})
}

func (v *visitor) browseBlocks(w *window)  { v.browse(w, blocksView) }
func (v *visitor) browseHistory(w *window) { v.browse(w, historyView) }

// browse turns some pages of a list, which can grow meanwhile.
func (v *visitor) browse(w *window, view string) {
	v.show(w, view)

	// Chance alone would seldom lead far enough for Newer.
	const anyControl = ""
	for _, control := range []string{"Older", "Older", "Newer", anyControl, anyControl} {
		var controls []string
		w.must(`return [...document.querySelectorAll(".pager :is(button:enabled, label)")].map((e) => e.textContent.trim())`, &controls)
		if !slices.Contains(controls, control) {
			control = controls[v.random.IntN(len(controls))]
		}
		v.follow(w, control, v.spotAfter(w.place, control))

		if v.random.IntN(5) == 0 {
			v.grow(w)
		}
	}
}

// spotAfter returns where a control of a list must lead: to the rows next to those that the visitor sees.
func (v *visitor) spotAfter(s spot, control string) spot {
	rows := v.chain.pageAt(s).rows
	next := spot{view: s.view, hidesEmpty: s.hidesEmpty}

	switch control {
	case "Older":
		next.below = rows[len(rows)-1].number
	case "Newer":
		next.above = rows[0].number
	case "Hide empty blocks":
		next.hidesEmpty, next.below = !s.hidesEmpty, s.below
		if s.above > 0 {
			next.below = rows[0].number + 1
		}
	}
	return next
}

// The browser

func (v *visitor) reload(w *window) {
	v.note("%s: reload", w.name)
	w.reload()
	v.check()
}

func (v *visitor) goBack(w *window) {
	for range min(len(w.back), 1+v.random.IntN(3)) {
		v.note("%s: Back", w.name)
		w.navigate("history.back()")

		last := len(w.back) - 1
		w.place, w.back = w.back[last], w.back[:last]
		v.check()
	}
}

// open makes a new tab of a closed one, in the same window.
func (v *visitor) open(w *window) {
	if w.isOpen {
		return
	}
	v.note("%s: open", w.name)

	w.open("http://" + v.address + "/icon.svg")
	v.read(w, `location.pathname === "/icon.svg"`)
	w.must("sessionStorage.clear()", nil)

	w.open("http://" + v.address + "/#/wallet")
	w.isOpen, w.place, w.back = true, spot{view: walletView}, nil
	v.check()
}

func (v *visitor) close(w *window) {
	v.note("%s: close", w.name)
	w.open("about:blank")
	w.isOpen = false

	for _, p := range v.payments {
		p.senders = slices.DeleteFunc(p.senders, func(sender *window) bool { return sender == w })
	}
	v.check()
}

// The network

// restart empties the pool, by a shutdown or a crash.
func (v *visitor) restart(*window) {
	stop, start := []string{"down"}, v.up
	if v.random.IntN(2) == 0 {
		stop, start = []string{"stop", "alice"}, func() { v.posnet.MustRun(v.t, "start", "alice") }
	}

	v.note("posnet %s, and start again", stop[0])
	v.posnet.MustRun(v.t, stop...)
	for _, w := range v.openWindows() {
		v.read(w, `document.querySelector(".stale")`)
	}
	for _, p := range v.openPayments() {
		p.isLost = len(p.senders) == 0
	}

	start()
	v.check()
}

func (v *visitor) mine(*window) { v.mineBlocks(1 + v.random.IntN(4)) }

// grow adds up to a page to both lists.
func (v *visitor) grow(*window) {
	v.receive(1 + v.random.IntN(pageSize))
	v.mineBlocks(1 + v.random.IntN(pageSize))
}

func (v *visitor) mineBlocks(count int) {
	v.note("posnet mine %d", count)
	v.posnet.MustRun(v.t, "mine", fmt.Sprint(count))
	v.readChain()
	v.check()
}

// receive puts payments to the wallet into the pool. Each is smaller than faucetGift.
func (v *visitor) receive(count int) {
	v.note("receive %d payments", count)

	api, err := client.Dial(v.t.Context(), "ws://"+v.address+"/ws", client.Options{})
	if err != nil {
		v.t.Fatal(err)
	}
	defer api.Close()

	var gifts []*types.Record
	for i := range uint64(count) {
		gifts = append(gifts, client.Mint(v.chain.balance.Account, i+1))
	}
	if err := api.Merge(v.t.Context(), gifts...); err != nil {
		v.t.Fatal(err)
	}
}
