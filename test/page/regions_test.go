package page_test

import (
	"testing"

	"github.com/posnet/posnet/posnettest"
)

func TestPageFollowsRegions(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	network, page := startRevertible(t, posnettest.Sample("single"), posnettest.Spec("validators: [{name: bob, stake: 1}]"))
	p.open(page)
	p.visit("validators")
	p.awaitText(`bob\s+● online`)
	p.assertNoText("Region")

	network.Set("validators: [{name: alice, region: japan}, {name: bob, region: europe}]")
	p.awaitText(`(?s)alice\s+● online\s+japan\s.*bob\s+● online\s+europe\s`)
}
