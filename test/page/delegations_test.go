package page_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/testchain"
)

// The epoch never ends here, so the delegated tokens stay pending.
func TestUndelegateTakesWhatWasChosen(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "staking", withRule("pool.size >= 1"), func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = s.Validators[:1]
		s.Staking.EpochBlocks = 100
	})
	p.click("Wallet")
	p.click("Get tokens")
	p.awaitText(`\s1,000 tokens.*alice`)
	p.countActions()

	p.fill("validator", n.Genesis.Validators[0].Key.String())
	p.fill("stake", "900")
	p.doubleClick("Delegate", `Spendable\s+100\s`)

	p.locate("Undelegate")
	p.assert("an empty field is no amount", `!document.querySelector("[name=exit]").form.checkValidity()`)
	p.fill("exit", "100")
	p.doubleClick("Undelegate", `Spendable\s+200\s+At stake\s+800\s`)

	// The page still shows the old limits when another tab has used the tokens.
	for field, button := range map[string]string{"stake": "Delegate", "exit": "Undelegate"} {
		p.fill("validator", n.Genesis.Validators[0].Key.String())
		p.fill(field, "5000")
		p.must(fmt.Sprintf(`document.querySelector("[name=%s]").form.noValidate = true`, field), nil)
		p.singleClick(p.locate(button))
		p.await("the error is under the form of "+button,
			fmt.Sprintf(`document.querySelector("form:has([name=%s]) + [role=alert]")?.innerText.includes("5000")`, field))
		p.assert("the error of the other form is gone", `document.querySelectorAll("[role=alert]").length === 1`)
	}
	p.must("location.reload()", nil)
	p.await("the errors are gone", `!window.actions && document.querySelector(".position") && !document.querySelector("[role=alert]")`)

	p.singleClick(p.locate("All"))
	p.singleClick(p.locate("Undelegate"))
	p.awaitText(`Spendable\s+1,000\s+At stake\s+0\s`)
}

func TestWalletAgreesWithTheDelegations(t *testing.T) {
	t.Parallel()

	g := testchain.StakingGenesis()
	g.Params.BlockReward = 0 // keeps the amounts round

	c := testchain.New(g)
	c.Add(c.Delegate("anna", "alice", 900))
	c.AddUntil(9)
	c.Add(c.Undelegate("anna", "alice", 200), c.Delegate("anna", "dave", 700))
	c.Add(c.DoubleSign("dave", 8))
	banned := serveChain(t, c, 1)
	c.AddUntil(15)
	refunded := serveChain(t, c, 1)

	p := newTab(t)
	openWallet := func(api string) {
		p.open("http://" + api + "/#/wallet")
		p.awaitText("Create a key")
		p.must(fmt.Sprintf(`localStorage["posnet/key"] = "%x"`, testchain.Key("anna").Seed()), nil)
		p.click("Create a key")
	}

	openWallet(banned)
	p.awaitText(`alice\s+Bonded\s+900\s+[^\n]+\s+200\s`)
	p.awaitText(`dave\s+banned\s+Refund[^\n]+\s+700\s`)
	p.check("wallet-delegations")
	p.visit("account/%s", testchain.Account("anna"))
	p.awaitText(`alice\s+(State\s+)?active\s+(Bonded\s+)?900\s`)

	openWallet(refunded)
	p.awaitText(`dave[^\n]+700[^\n]+refunded`)
}
