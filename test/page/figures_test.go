package page_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
)

// cellsOf returns the row of a validator in the view Validators, by the headings and without separators in numbers.
func (p *tab) cellsOf(name string) (cells map[string]string) {
	p.t.Helper()
	p.must(fmt.Sprintf(`
		const row = [...document.querySelectorAll(".stacked tbody tr")].find((r) => r.cells[0].textContent.trim() === %q);
		return Object.fromEntries([...row.cells].map((c) => [c.dataset.head, c.textContent.replaceAll(",", "")]));`, name), &cells)

	return cells
}

// The commands print the responses of staking and events. bob is slashed twice for absence, and dave for both offenses.
func TestPenaltiesAgreeWithTheCommands(t *testing.T) {
	t.Parallel()

	c := testchain.New(testchain.StakingGenesis())
	jail := func(name string) {
		for range 4 {
			c.Add(c.Signers(name))
		}
	}
	c.Add()
	for _, name := range []string{"bob", "dave"} {
		jail(name)
		c.AddUntil(uint64(len(c.Blocks) + 3))
		c.Add(c.Unjail(name))
		c.AddUntil(uint64(len(c.Blocks) + 6))
	}
	jail("bob")
	c.Add(c.DoubleSign("dave", uint64(len(c.Blocks))))
	c.AddUntil(uint64(len(c.Blocks) + 3))

	address := serveChain(t, c, 1)
	api, err := client.Dial(t.Context(), address, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()

	var staking message.Staking
	var slashes struct{ Events []message.ChainEvent }
	if err := api.Do(t.Context(), message.OpStaking, nil, &staking); err != nil {
		t.Fatal(err)
	}
	await.NoError(t, "the node has indexed the four slashes", func() error {
		err := api.Do(t.Context(), message.OpEvents, map[string]any{"kinds": []string{"slash"}}, &slashes)
		if err == nil && len(slashes.Events) != 4 {
			return fmt.Errorf("it has %+v", slashes.Events)
		}
		return err
	})

	p := newTab(t)
	p.resize(screens[0])
	p.open("http://" + address + "/#/validators")
	p.awaitText("Uptime")

	for _, v := range staking.Validators {
		cells := p.cellsOf(v.Name)
		for head, want := range map[string]any{
			"Own": v.OwnStake, "Delegated": v.DelegatedStake, "Commission": fmt.Sprint(v.CommissionPercent, "%"),
			"Uptime": strings.ReplaceAll(output.Percent(v.Uptime.Signed, v.Uptime.Blocks), "-", "–"),
		} {
			if cells[head] != fmt.Sprint(want) {
				t.Errorf("%s of %s is %q, want %v", head, v.Name, cells[head], want)
			}
		}
	}

	for _, slash := range slashes.Events[2:] { // the newest of each
		p.visit("slash/%s", slash.Name)
		shown := p.awaitText(`Penalty\s+(\d+)%\s+Tokens burned\s+([\d,]+)`)
		if integerOf(t, shown[1]) != int(*slash.Percent) || integerOf(t, shown[2]) != int(slash.Amount) {
			t.Errorf("%s: the page shows %q, and the event has %d%% and %d tokens", slash.Name, shown[0], *slash.Percent, slash.Amount)
		}
		p.check("slashed-" + slash.Name)
	}

	// A teacher must see whether a jailed validator still needs a start.
	x := newProxy(t, address)
	for isOnline, word := range map[bool]string{true: "online", false: "offline"} {
		peers := fmt.Sprintf(`"peers":[{"name":"bob","key":"%s","online":%t}]`, testchain.Account("bob"), isOnline)
		x.set(address, replacing(regexp.QuoteMeta(`"peers":[]`), peers))

		for _, route := range []string{"validators", "validator/bob"} {
			p.open(x.url + "#/" + route)
			p.awaitText(`bob\s+‖ jailed\s+. ` + word)
		}
	}
}
