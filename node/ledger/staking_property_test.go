package ledger_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

var (
	anyValidator = rapid.SampledFrom([]string{"dave", "carol", "erin", "bob"})
	anyDelegator = rapid.SampledFrom([]string{"anna", "ben", "dave"})
	anyAmount    = rapid.SampledFrom([]uint64{333, 0, 1, 2000, 1 << 30, types.MaxAmount})
)

// drawStakingRecord returns a record for the next block. Many are invalid.
func drawStakingRecord(t *rapid.T, c *testchain.Chain) *types.Record {
	validator := anyValidator.Draw(t, "validator")
	owner := anyDelegator.Draw(t, "owner")
	amount := anyAmount.Draw(t, "amount")

	switch rapid.IntRange(0, 9).Draw(t, "type") {
	case 0, 1, 2:
		return c.Delegate(owner, validator, amount)
	case 3, 4, 5:
		return c.Undelegate(owner, validator, amount)
	case 6:
		return c.Transfer(owner, validator, amount)
	case 7:
		return c.Unjail(validator)
	case 8:
		r := c.Stake(validator, amount)
		r.CommissionPercent = rapid.SampledFrom([]uint64{0, 15, 100}).Draw(t, "commission")
		r.Maintenance = rapid.Bool().Draw(t, "maintenance")
		return r
	}

	return c.DoubleSign(validator, c.State.Height())
}

// drawStakingBlock selects records as a proposer does: it tries each one, and leaves out the invalid ones.
func drawStakingBlock(t *rapid.T, c *testchain.Chain, e *ledger.BlockExecution) (records []*types.Record) {
	try := func(r *types.Record) {
		if signer, signed := r.Signer(c.Genesis.Authority); signed {
			r.Nonce = e.Account(types.KeyedAccount(signer)).Nonce
		}
		if r.ValidateBasic() == nil && e.Apply(types.AssumeRecordVerified(r.Finalize())) == nil {
			records = append(records, r)
		}
	}

	late := anyValidator.Draw(t, "late")
	switch rapid.IntRange(0, 5).Draw(t, "signers") {
	case 0:
		try(c.Excusing(late)) // invalid in version 2
	case 1:
		try(&types.Record{Type: types.Signers, Height: c.State.Height()})
	}
	try(c.Signers(late))
	try(c.Signers()) // if the others are no quorum
	for range rapid.IntRange(0, 3).Draw(t, "records") {
		try(drawStakingRecord(t, c))
	}

	return records
}

// The proposer restarts before each block and rejects records. It must get the state of a node that does neither,
// and only rewards, stake records and slashes may change the tokens that have an owner. Its events must
// explain each change of the state.
func TestStakingConservesTokens(t *testing.T) {
	suitetest.Long(t)

	rapid.Check(t, func(t *rapid.T) {
		g := testchain.StakingGenesisOf(rapid.Uint32Range(2, 3).Draw(t, "version"))
		g.Params.Staking.EpochBlocks = rapid.Uint64Range(1, 3).Draw(t, "epoch")
		g.Params.Staking.UnbondingBlocks = 3
		g.Params.Staking.DoubleSign.SlashPercent = rapid.SampledFrom([]uint64{5, 100}).Draw(t, "slash")

		c := testchain.New(g)
		stored := disk{}.apply(c.State.Entries())
		model := newEventModel(g)

		for range 16 {
			proposer, err := ledger.Load(g, stored.iterate)
			if err != nil {
				t.Fatal(err)
			}

			winner, _ := c.Next.ProposerAt(0)
			e := proposer.NewExecution(c.Next.Height, c.Next.Head.Time.Add(time.Second), winner, winner)
			before := ownedTokens(c.State)
			block := c.Add(drawStakingBlock(t, c, e)...)

			output, _ := lottery.ProofToOutput(block.Header.Proof)
			delta, err := e.Finalize(output)
			if err != nil {
				t.Fatal(err)
			}
			stored.apply(proposer.Commit(delta))

			if err := c.State.CheckSupply(); err != nil || proposer.Digest() != c.State.Digest() {
				t.Fatalf("the states after block %d are %s and %s: %v",
					c.State.Height(), proposer.Digest(), c.State.Digest(), err)
			}

			least, most := expectedTokens(before, block.Records, delta.Events())
			if owned := ownedTokens(c.State); owned < least || owned > most {
				t.Fatalf("accounts own %d tokens after block %d, want %d to %d", owned, c.State.Height(), least, most)
			}

			model.addBlock(block.Records, delta.Events())
			if err := model.compare(c.State); err != nil {
				t.Fatalf("after block %d: %v", c.State.Height(), err)
			}
		}
	})
}

func ownedTokens(s *ledger.State) (sum uint64) {
	for _, a := range s.AccountsWithStake() {
		sum += a.Balance
	}

	return sum
}

// expectedTokens returns the range of tokens after a block. A stake record mints at most its stake.
func expectedTokens(before uint64, records []*types.Record, events []staking.Event) (least, most uint64) {
	var mintable, rewards, burned uint64
	for _, r := range records {
		mintable += r.Stake
	}

	for _, event := range events {
		switch event.Kind {
		case staking.EventReward:
			rewards += event.Amount
		case staking.EventSlash:
			burned += event.Amount
		}
	}

	total := before + rewards
	return total - min(total, burned), total + mintable - burned
}
