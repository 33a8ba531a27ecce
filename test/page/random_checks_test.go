package page_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// shownPayments is how many payments the wallet lists, apart from older ones without an outcome.
const shownPayments = 20

// chainState is what the commands print at one height.
type chainState struct {
	balance message.Balance
	stakes  struct {
		message.Delegations
		Earnings struct{ Earned, Lost uint64 }
	}
	history message.History
	blocks  []message.Block // from block 1
}

func (v *visitor) command(into any, args ...string) {
	v.t.Helper()

	if err := json.Unmarshal([]byte(v.posnet.MustRun(v.t, args...)), into); err != nil {
		v.t.Fatalf("posnet %s: %v", args, err)
	}
}

func (v *visitor) readChain() {
	v.await("the commands describe one height", func() error {
		c := chainState{blocks: v.chain.blocks}
		v.command(&c.balance, "balance", v.account, "-o=json")
		v.command(&c.stakes, "delegations", v.account, "-o=json")
		c.history = v.readHistory("")
		v.chain = c

		if head := c.balance.Head; c.stakes.Head != head || c.history.Index.Head != head {
			return fmt.Errorf("the heights are %d, %d and %d", head, c.stakes.Head, c.history.Index.Head)
		}
		return nil
	})

	for height := uint64(len(v.chain.blocks)) + 1; height <= v.chain.balance.Head; height++ {
		var b message.Block
		v.command(&b, "block", fmt.Sprint(height), "-o=json")
		v.chain.blocks = append(v.chain.blocks, b)
	}

	v.checkRecords()
}

// readHistory returns all records of the wallet from a cursor on.
func (v *visitor) readHistory(cursor string) (h message.History) {
	v.command(&h, "history", v.account, "--limit=1000", "--cursor="+cursor, "-o=json")
	if h.Next != "" {
		h.Records = append(h.Records, v.readHistory(h.Next).Records...)
	}
	return h
}

func (c *chainState) has(id string) bool {
	return slices.ContainsFunc(c.history.Records, func(r message.CommittedRecord) bool { return r.ID.String() == id })
}

// staked returns the tokens that can be undelegated.
func (c *chainState) staked() (tokens uint64) {
	for _, d := range c.stakes.Delegations.Delegations {
		tokens += d.Tokens - d.Exiting + d.Pending
	}
	return tokens
}

// checkRecords requires that the chain has each payment at most once, as it was meant, and no other.
func (v *visitor) checkRecords() {
	unpaid := map[string]*payment{}
	for _, p := range v.payments {
		unpaid[p.id] = p
	}

	for _, committed := range v.chain.history.Records {
		r := committed.Record.Record
		isReceived := r.IsMint() && r.Amount < faucetGift
		isCancellation := r.Type == types.Reading
		if isReceived || isCancellation {
			continue
		}

		p := unpaid[r.ID().String()]
		delete(unpaid, r.ID().String())

		switch {
		case p == nil:
			v.t.Fatalf("no gesture has asked for the %s of %d in block %d", r.Type, r.Amount, committed.Height)
		case r.Type != p.kind || r.Amount != p.amount || r.All != p.isAll:
			v.t.Fatalf("record %.8s is a %s of %d (all: %t), want %+v", p.id, r.Type, r.Amount, r.All, *p)
		case p.wasDropped || p.isLost:
			v.t.Fatalf("block %d has a payment that was dropped, or that no tab may send: %+v", committed.Height, *p)
		}
	}
}

// check waits until the pool and all open tabs agree with the chain and with the visitor's intentions.
func (v *visitor) check() {
	v.t.Helper()

	v.await(fmt.Sprint("the tabs agree with the commands at height ", v.chain.balance.Head), func() error {
		var pool struct{ Response struct{ Pool []message.Item } }
		if len(v.openPayments()) > 0 {
			v.command(&pool, "call", "--fail", "pool")
		}

		for _, w := range v.openWindows() {
			if err := v.checkWindow(w, pool.Response.Pool); err != nil {
				return fmt.Errorf("tab %s at %+v: %w", w.name, w.place, err)
			}
		}
		return v.checkPool(pool.Response.Pool)
	})
}

func isPooled(p *payment, pool []message.Item) bool {
	return slices.ContainsFunc(pool, func(r message.Item) bool { return r.ID().String() == p.id })
}

// checkPool requires that the senders of a payment keep it in the pool, unless another record has its nonce.
func (v *visitor) checkPool(pool []message.Item) error {
	for _, p := range v.openPayments() {
		isOvertaken := p.nonce != nil && slices.ContainsFunc(pool, func(r message.Item) bool { return !r.IsMint() && r.Nonce == *p.nonce })

		if p.isLost && isPooled(p, pool) {
			v.t.Fatalf("a tab has sent record %.8s of a closed tab by itself", p.id)
		}
		if len(p.senders) > 0 && !isPooled(p, pool) && !isOvertaken {
			return fmt.Errorf("the pool lacks record %.8s", p.id)
		}
	}
	return nil
}

// screenState is what a tab shows. Texts are reduced to their numbers, with a space between two.
type screenState struct {
	Notice string

	Figures  []string // the total, and the key figures
	Stakes   []string
	Payments []struct{ ID, Amount, State string }

	IsLoading          bool
	Rows               []string
	HidesEmpty         bool
	HasNewer, HasOlder bool
}

const readScreen = `
	const all = (selector, parent = document) => [...parent.querySelectorAll(selector)];
	const numbers = (e) => e.innerText.replaceAll(",", "").match(/\d+/g)?.join(" ") ?? "";
	const isEnabled = (text) => all(".pager button:enabled").some((e) => e.textContent.trim() === text);

	const stateOf = (row) => {
		if (row.querySelector(":scope > .bad")) return "dropped";
		if (row.querySelector(":scope > .buttons")) return "missing";
		return ["unknown", "pooled", "final"][all(".done", row).length];
	};
	const describe = ({ cells: [first, ...cells] }) => {
		const [, kind, id] = first.querySelector("a").hash.split("/");
		if (kind === "block") return [id, cells[0].innerText.slice(0, 6), numbers(cells[3])].join(" ");
		return [id.slice(0, 8), numbers(cells[1]) || 0, numbers(cells[2])].join(" ");
	};

	return {
		Notice: document.querySelector(".notice, .banner")?.innerText,
		Figures: all("h1, .key-figures dd").map(numbers),
		Stakes: all(".position dl > div").map(numbers),
		Payments: all(".sent").map((row) =>
			({ ID: row.querySelector("a").hash.slice(-64), Amount: numbers(row.querySelector("b")) || "0", State: stateOf(row) })),
		IsLoading: !document.querySelector(".pager[aria-busy=false]"),
		Rows: all(".card:has(.pager) tbody tr").map(describe),
		HidesEmpty: document.querySelector(".pager input")?.checked,
		HasNewer: isEnabled("Newer"),
		HasOlder: isEnabled("Older"),
	};`

func (v *visitor) checkWindow(w *window, pool []message.Item) error {
	var s screenState
	if err := w.run(readScreen, &s); err != nil {
		return err
	}

	for _, problem := range w.problems { // the others are lost connections
		if strings.Contains(problem, "exceptionDetails") {
			v.t.Fatalf("tab %s reports %.1000s", w.name, problem)
		}
	}
	if s.Notice != "" {
		return fmt.Errorf("it says %q", s.Notice)
	}

	if w.place.view != walletView {
		return v.chain.checkList(w.place, s)
	}
	if err := v.checkPayments(s, pool); err != nil {
		return err
	}
	return v.chain.checkFigures(s)
}

func (v *visitor) checkPayments(s screenState, pool []message.Item) error {
	var got, want []string

	for _, row := range s.Payments {
		i := slices.IndexFunc(v.payments, func(p *payment) bool { return p.id == row.ID })
		if i < 0 {
			v.t.Fatalf("no gesture has asked for the payment %+v", row)
		}

		p := v.payments[i]
		p.wasDropped = p.wasDropped || row.State == "dropped"
		if isOnChain := v.chain.has(p.id); isOnChain && p.wasDropped || !isOnChain && row.State == "final" {
			v.t.Fatalf("the wallet shows %+v; on the chain: %t", row, isOnChain)
		}

		// A payment that waits for the block of its rival has no certain state.
		state := row.State
		if !p.isLost && (state == "missing" || state == "unknown") {
			state = "overtaken"
		}
		got = append(got, fmt.Sprintf("%.8s %s %s", p.id, row.Amount, state))
	}

	for i, p := range slices.Backward(v.payments) {
		if isRecent := i >= len(v.payments)-shownPayments; isRecent || v.isOpen(p) {
			want = append(want, fmt.Sprintf("%.8s %d %s", p.id, p.amount, v.stateOf(p, pool)))
		}
	}
	return compareLists("payments", got, want)
}

func (v *visitor) stateOf(p *payment, pool []message.Item) string {
	switch {
	case v.chain.has(p.id):
		return "final"
	case !v.isOpen(p):
		return "dropped"
	case isPooled(p, pool):
		return "pooled"
	case p.isLost:
		return "missing"
	}
	return "overtaken"
}

func (c *chainState) checkFigures(s screenState) error {
	var atStake uint64
	var stakes []string

	addDue := func(amount, height uint64) {
		if amount > 0 {
			stakes = append(stakes, fmt.Sprint(height, height-min(height, c.balance.Head), amount))
		}
	}

	for _, d := range c.stakes.Delegations.Delegations {
		atStake += d.Tokens + d.Pending
		if d.Tokens > 0 {
			stakes = append(stakes, fmt.Sprint(d.Tokens))
		}
		addDue(d.Exiting, c.stakes.EpochEnd)
		addDue(d.Pending, c.stakes.EpochEnd)

		for _, u := range d.Unbonding {
			atStake += u.Amount
			addDue(u.Amount, u.Due)
		}
	}

	spendable, earnings := c.balance.Balance, c.stakes.Earnings
	figures := strings.Fields(fmt.Sprint(spendable+atStake, spendable, atStake, earnings.Earned, earnings.Lost))
	if err := compareLists("figures", s.Figures, figures); err != nil {
		return err
	}
	return compareLists("delegations", s.Stakes, stakes)
}

// listRow is a block or a record. Newer rows have higher numbers.
type listRow struct {
	number int
	text   string
}

type listPage struct {
	rows               []listRow
	hasNewer, hasOlder bool
}

// rowsOf returns a whole list, the newest row first.
func (c *chainState) rowsOf(s spot) (rows []listRow) {
	if s.view == historyView {
		for i, r := range c.history.Records {
			rows = append(rows, listRow{len(c.history.Records) - i, fmt.Sprintf("%.8s %d %d", r.ID.String(), r.Record.Amount, r.Height)})
		}
		return rows
	}

	for _, b := range slices.Backward(c.blocks) {
		records := len(slices.DeleteFunc(slices.Clone(b.Items), func(r message.Item) bool { return r.Type == types.Signers }))
		if records > 0 || !s.hidesEmpty {
			rows = append(rows, listRow{int(b.Index), fmt.Sprintf("%d %.6s %d", b.Index, b.Hash.String(), records)})
		}
	}
	return rows
}

func (c *chainState) pageAt(s spot) listPage {
	all := c.rowsOf(s)
	countAbove := func(number int) int {
		return len(slices.DeleteFunc(slices.Clone(all), func(r listRow) bool { return r.number <= number }))
	}

	start, end := 0, min(pageSize, len(all))
	if s.below > 0 {
		start = countAbove(s.below - 1)
		end = min(start+pageSize, len(all))
	} else if s.above > 0 {
		end = countAbove(s.above)
		start = max(end-pageSize, 0)
	}

	return listPage{rows: all[start:end], hasNewer: start > 0, hasOlder: end < len(all)}
}

func (c *chainState) checkList(at spot, s screenState) error {
	page := c.pageAt(at)

	var want []string
	for _, row := range page.rows {
		want = append(want, row.text)
	}
	if err := compareLists("rows", s.Rows, want); err != nil {
		return err
	}

	// In a history, Newer leads only to pages that the visitor came through.
	isNewerRight := s.HasNewer == page.hasNewer || at.view == historyView && !s.HasNewer && at.above > 0
	if s.IsLoading || !isNewerRight || s.HasOlder != page.hasOlder || s.HidesEmpty != at.hidesEmpty {
		return fmt.Errorf("the controls do not fit the rows: %+v", s)
	}
	return nil
}

func compareLists(what string, got, want []string) error {
	if !slices.Equal(got, want) {
		return fmt.Errorf("it shows the %s\n%q, want\n%q", what, got, want)
	}
	return nil
}
