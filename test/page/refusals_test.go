package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/testchain"
)

// submit fills the form that has the first field, sends it, and waits until its button is free again.
func (p *tab) submit(fieldsAndValues ...string) {
	p.t.Helper()

	form := fmt.Sprintf(`document.querySelector("[name=%s]")?.form`, fieldsAndValues[0])
	p.await("the form is ready", form+`?.querySelector("button:not([disabled], [aria-disabled=true])")`)
	for i := 0; i < len(fieldsAndValues); i += 2 {
		p.fill(fieldsAndValues[i], fieldsAndValues[i+1])
	}
	p.must(form+".requestSubmit()", nil)
}

// The chain halts without bob, so earlier payments wait. The wallet must sign none of the refused ones.
func TestWalletRefusesBeforeItSigns(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "staking", withRule("pool.size >= 1"), func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = []v1alpha1.Validator{{Name: "alice", Stake: 500}, {Name: "bob", Stake: 700}}
		s.Ledger.BlockReward = new(int64(0))
		s.Staking.EpochBlocks = 100
		s.Staking.MaxDelegationPercent = new(int32(100))
	})
	alice := n.Design.Keys["alice"].Sign.Public().String()

	p.click("Wallet")
	p.click("Get tokens")
	p.awaitText(`\s1,000 tokens`)
	p.submit("stake", "100", "validator", alice)
	p.awaitText(`Spendable\s+900\s.*Final.*Final`)

	n.Nodes[1].Stop()
	p.open("http://" + n.Nodes[0].Addresses().API + "/?lang=zh#/wallet")
	records := 2
	wantSent := func(fields ...string) {
		p.submit(fields...)
		records++
		p.await(fmt.Sprint(fields, " is in the pool"), fmt.Sprintf(
			`document.querySelectorAll(".sent").length === %d && document.querySelector(".sent").querySelector(".done")`, records))
	}
	wantRefused := func(key, value string, fields ...string) {
		p.submit(fields...)
		p.checkChinese(textOf(t, "zh", key))
		p.await("the refusal names "+value, fmt.Sprintf(`document.querySelector("[role=alert]").innerText.includes(%q)`, value))
		p.assert(fmt.Sprint(fields, " is not signed"), fmt.Sprint(`document.querySelectorAll(".sent").length === `, records))
	}

	wantRefused("mistypedAccount", "", "receiver", strings.Repeat("f", 64), "amount", "1")
	wantRefused("noAccount", "", "receiver", "123e4567-e89b-12d3-a456-426614174000", "amount", "1")
	wantRefused("tooFewTokens", "900", "receiver", "dev1", "amount", "901")
	wantRefused("validatorFull", "400", "stake", "401", "validator", alice)

	wantSent("stake", "250", "validator", alice)
	wantRefused("validatorFull", "150", "stake", "151", "validator", alice)
	wantRefused("tooFewTokens", "650", "receiver", "dev1", "amount", "651")

	wantSent("exit", "60")
	wantRefused("tooFewDelegated", "40", "exit", "41")
}

func TestWalletRefusesAnEighthUnbonding(t *testing.T) {
	t.Parallel()

	g := testchain.StakingGenesis()
	g.Params.Staking.UnbondingBlocks = 1000
	epoch := g.Params.Staking.EpochBlocks

	c := testchain.New(g)
	c.Add(c.Delegate("anna", "alice", 900))
	for i := range uint64(7) {
		c.AddUntil((i+1)*epoch + 2)
		c.Add(c.Undelegate("anna", "alice", 10))
	}
	c.AddUntil(8*epoch + 2)

	p := newTab(t)
	p.open("http://" + serveChain(t, c, 1) + "/#/wallet")
	p.awaitText("Create a key")
	p.must(fmt.Sprintf(`localStorage["posnet/key"] = "%x"`, testchain.Key("anna").Seed()), nil)
	p.click("Create a key")

	p.submit("exit", "5")
	p.awaitText(textOf(t, "en", "tooManyUnbondings"))
}
