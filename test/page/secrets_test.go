package page_test

import (
	"strings"
	"testing"
)

// A projector shows texts, tooltips and addresses to the whole class.
func TestSecretsAppearOnlyOnRequest(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.open(d.url() + "#/join")
	p.click("Enter the draw")
	p.awaitText(ownGuest)
	p.click("Get tokens")
	p.awaitText(`\s1,000 tokens`)

	var own struct{ Secret, Token, Account, Session string }
	p.must(`
		const { secret, account } = (await import("./client.js")).keyOf(localStorage["posnet/key"]);
		return { secret, account, ...`+storedLease+` };`, &own)

	for _, view := range []loadedView{
		{"join", ownGuest},
		{"wallet", "From the faucet"},
		{"account/" + own.Account, "History.*Faucet"},
		{"guest/" + own.Session, "History"},
		{"", "Wins by balance"},
		{"api", "unsubscribe"},
	} {
		p.visit("%s", view.route)
		p.awaitText(view.shown)

		var page string
		p.must(findElement+`
			await Promise.all([...document.querySelectorAll(".operation")].map((e) => find(Object.assign(e, { open: true }), "form")));
			return location.href + document.documentElement.outerHTML;`, &page)
		for _, secret := range []string{own.Secret[:12], own.Secret[:6] + "…", own.Token[:12]} {
			if strings.Contains(page, secret) {
				t.Errorf("the view %q contains a secret", view.route)
			}
		}
	}

	p.visit("wallet")
	p.must(`navigator.clipboard.writeText = async (text) => { window.copied = text; };`, nil)
	p.click("Copy the secret key")
	p.await("the key is in the clipboard", `window.copied === "`+own.Secret+`"`)
}
