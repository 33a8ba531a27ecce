package page_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

func TestSearchFindsTheShortIDsThatItShowed(t *testing.T) {
	t.Parallel()

	p, c := newTab(t), newListedChain(t, 3)
	p.open(c.proxy.url + "#/block/1")
	p.awaitText("→")

	var links []struct{ Text, Hash string }
	p.await("the records are shown", `document.querySelector(".records a")`)
	p.must(`return [...document.querySelectorAll(".records a")].map((a) => ({ text: a.innerText, hash: a.hash }))`, &links)
	if len(links) != 6 {
		t.Fatalf("two transfers have the links %v", links)
	}

	p.visit("pool")
	p.reload()
	p.awaitText("Pool")
	for _, link := range links {
		id := link.Hash[len(link.Hash)-64:]

		for _, text := range []string{link.Text, id[:8] + "…"} {
			p.search(text)
			p.await("the search finds "+text, fmt.Sprintf("location.hash === %q", link.Hash))
		}
	}
}

func TestSearchSaysWhyItFindsNothing(t *testing.T) {
	t.Parallel()

	p, c := newTab(t), newListedChain(t, 3)
	p.open(c.proxy.url + "#/blocks")
	p.awaitText("Blocks")

	for text, key := range map[string]string{
		"5accea":   "searchTooShort",
		"512345…":  "searchTooShort",
		"12345678": "searchShortened",
		"1234567a": "searchShortened",

		client.AccountOf("new").String(): "searchNewAccount",
	} {
		p.search(text)
		p.awaitText(textOf(t, "en", key))
	}

	p.search("GENESIS")
	p.await("the search finds the faucet", fmt.Sprintf(`location.hash === "#/account/%s"`, types.Genesis))
}
