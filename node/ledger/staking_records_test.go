package ledger_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// nextExecution starts the next block of a chain, with alice as its winner.
func nextExecution(c *testchain.Chain) *ledger.BlockExecution {
	alice := testchain.Key("alice").Public()
	return c.State.NewExecution(c.State.Height()+1, c.State.NextTime(0), alice, alice)
}

func TestDelegationCanTakeTheWholeBalance(t *testing.T) {
	c := stakingChain(0)
	c.Add(c.Transfer("anna", "erin", 100), c.Delegate("erin", "dave", 100))

	if got := c.State.Account(testchain.Account("erin")); got != (ledger.AccountState{Nonce: 1}) {
		t.Errorf("erin has %+v, want no tokens and nonce 1", got)
	}
	if err := c.State.CheckSupply(); err != nil {
		t.Error(err)
	}
}

func TestNewValidatorWithAPoolIsDrawnAfter16Heights(t *testing.T) {
	c := stakingChain(1)
	c.Add(c.Stake("erin", 1500))
	c.AddUntil(6)

	if erin, _ := c.Next.Validators.ByKey(testchain.Key("erin").Public()); erin.EligibleFrom != 2+16 {
		t.Errorf("erin joined in block 2, and is %+v", erin)
	}
}

// The node that checks the record may be a block behind the validator.
func TestPoolAcceptsUnjailBeforeTheTermEnds(t *testing.T) {
	c := stakingChain(1)
	for validator(c, "dave").Status != staking.Jailed && c.State.Height() < 10 {
		c.Add(c.Signers("dave"))
	}

	unjail := c.Unjail("dave")
	if err := c.State.CheckRecord(unjail, testchain.GenesisTime); err != nil {
		t.Errorf("the pool rejects the record: %v", err)
	}
	if err := nextExecution(c).Apply(types.AssumeRecordVerified(unjail)); err == nil || !strings.Contains(err.Error(), "jailed until") {
		t.Errorf("in a block, the error is %v", err)
	}
}

func TestOnlyTheSignaturesOfAVerifiedCertificateAreSkipped(t *testing.T) {
	c := stakingChain(1)
	withInvalidSignature := func() *types.Record {
		r := c.Signers()
		r.Certificate.Signatures[2].Signature[0]++
		return r.Finalize()
	}

	for name, test := range map[string]struct {
		change    func(verified *types.Certificate)
		isSkipped bool
	}{
		"the same certificate": {func(*types.Certificate) {}, true},
		"only that signature":  {func(v *types.Certificate) { v.Signatures = v.Signatures[2:3] }, true},
		"another signature":    {func(v *types.Certificate) { v.Signatures[2].Signature[0]-- }, false},
		"another height":       {func(v *types.Certificate) { v.Height++ }, false},
		"another round":        {func(v *types.Certificate) { v.Round++ }, false},
		"another block":        {func(v *types.Certificate) { v.Block[0]++ }, false},
	} {
		verified := withInvalidSignature().Certificate
		test.change(verified)

		e := nextExecution(c)
		e.AssumeVerified(verified)
		err := e.Apply(types.AssumeRecordVerified(withInvalidSignature()))
		if (err == nil) != test.isSkipped || err != nil && !strings.Contains(err.Error(), "invalid signature") {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}

func TestNetworkWithoutStakingHasNoPools(t *testing.T) {
	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 10}, "anna"))
	c.Add(c.Stake("bob", 5))
	nextExecution(c).AssumeVerified(c.Blocks[0].Certificate) // has no effect

	if s := c.State; s.Staking() != nil || s.NeedsBlocks() || s.CheckSupply() != nil || ownedTokens(s) != s.Minted() {
		t.Errorf("it needs blocks: %v; the accounts own %d of %d tokens: %v", s.NeedsBlocks(), ownedTokens(s), s.Minted(), s.CheckSupply())
	}
}
