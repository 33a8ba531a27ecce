package page_test

import (
	"testing"

	"github.com/posnet/posnet/posnettest"
)

func TestPageFollowsRegionsAndBandwidths(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	network, page := startRevertible(t, posnettest.Sample("single"), posnettest.Spec("validators: [{name: bob, stake: 1}]"))
	p.open(page)
	p.visit("validators")
	p.awaitText(`bob\s+● online`)
	p.assertNoText("Region")

	network.Set("validators: [{name: alice, region: japan}, {name: bob, region: europe}]")
	p.awaitText(`(?s)alice\s+● online\s+japan\s.*bob\s+● online\s+europe\s`)
	p.assertNoText("Bandwidth")

	network.Set("validators: [{name: alice, bandwidth: 1500Mbit}, {name: bob, bandwidth: 20Mbit}]")
	p.awaitText(`(?s)japan\s+1\.5.Gbit/s\s.*europe\s+20.Mbit/s\s`)
	p.keepPicture("bandwidths")

	network.Mine(1)
	p.visit("rounds")
	p.awaitText(`alice\s+japan.*bob\s+europe.*Table`)
	p.check("rounds-regions")
	p.click("Table")
	p.awaitText(`Table.*alice\s+japan\s.*bob\s+europe\s`)
}
