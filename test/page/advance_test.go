package page_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/posnettest"
)

func TestPageFollowsAdvance(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	network, page := startRevertible(t, posnettest.Spec("builder: {when: manual}"))
	network.Mine(2)

	p.open(page)
	p.awaitText(`Height\s+2\s`)
	network.Advance(14*24*time.Hour + time.Hour)
	p.awaitText(`Height\s+3\s`)
	p.keepPicture("advanced")

	p.visit("blocks")
	p.awaitText(`\b337\s*h`)
	p.keepPicture("advanced-blocks")

	p.click("Get tokens")
	p.awaitText(`From the faucet.*✓\s*In the pool`)
}
