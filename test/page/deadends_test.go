package page_test

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
)

// leadsOn is true if Newer works, or if a text names the button that does.
const leadsOn = `(() => {
	const [newest, newer] = document.querySelectorAll(".pager button");
	const advice = document.querySelector(".card:has(.pager) > [role=status]")?.innerText ?? "";
	return !newer.disabled || (!newest.disabled && advice.includes(newest.innerText));
})()`

func TestListsLeadToNewerRows(t *testing.T) {
	t.Parallel()

	for name, route := range map[string]string{"blocks": "blocks", "history": "account/" + testchain.Account("ann").String()} {
		t.Run(name, func(t *testing.T) {
			p, c := newTab(t), newListedChain(t, 90)
			rows, _, records := c.links()
			if route != "blocks" {
				rows = records
			}

			p.resize(phoneScreen)
			p.open(c.proxy.url + "#/" + route)
			p.awaitRows(rows[:25])
			p.turnPages("Older", rows[25:50])
			p.turnPages("Newer", rows[:25])
			p.assert("nothing is newer", "!"+leadsOn)

			p.changeChain(c, 93, 1)
			p.await("the list leads to the rows that have arrived", leadsOn)
			p.keepPicture("newer-" + name)

			p.click("Older")
			p.awaitRows(rows[25:50])
			p.openAsLink(rows[25:50])
			p.await("a link leads on", leadsOn)

			p.changeChain(c, 94, 80)
			p.awaitText("pruned")
			p.await("a pruned place leads on", leadsOn)
			p.assertNoText("cursor")
		})
	}
}
