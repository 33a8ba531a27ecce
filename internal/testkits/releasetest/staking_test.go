package releasetest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
)

// TestStakingContinues commits blocks until everything that the release had begun is done.
func TestStakingContinues(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{stakingKind}, func(f *fixture) {
		before := f.reportedStaking()

		// Exits leave their pool at the end of the epoch, and vote for two more blocks.
		lastPayout := before.EpochEnd + 2 + f.status.Params.Staking.UnbondingBlocks
		f.replace("network.yaml", `when: "true"`, fmt.Sprintf(`when: "height <= %d || pool.size >= 1"`, lastPayout))
		f.replace("network.yaml", "minBlockInterval: 500ms", "minBlockInterval: 1ms")

		api, stop := f.up("-f", "network.yaml")
		c := f.dial(api.Address(0), lastPayout)

		f.checkSameNetwork(c)
		f.awaitPayouts(c)
		f.checkUnbondingIsPaid(c)
		f.checkDepositIsBonded(c)
		f.checkExitIsPaid(c)
		f.checkBanStays(c, f.validator(before, "dave"))
		f.checkFails("banned", "delegate", "--url", api.Address(0), "--from", "dev0", "--to", "dave", "1")
		f.awaitUnjail(c, f.validator(before, "carol"))
		stop()

		if records := f.verify().Chains[0].Records; records["evidence"] != 1 || records["unjail"] == 0 {
			f.Errorf("the chain has the records %v, want one of evidence, and an unjail", records)
		}
	})
}

// checkSameNetwork checks that the network of the fixture has kept its protocol version and its id.
func (f *fixture) checkSameNetwork(c *client.Client) {
	s, err := c.Status(f.Context())
	f.must(err)

	if s.ProtocolVersion != f.genesis.Version() || s.NetworkID != f.status.NetworkID {
		f.Errorf("the network has version %d and id %s, want %d and %s",
			s.ProtocolVersion, s.NetworkID, f.genesis.Version(), f.status.NetworkID)
	}
}

// awaitPayouts is for version 3, in which an epoch can end later than announced.
func (f *fixture) awaitPayouts(c *client.Client) {
	await.NoError(f, "all tokens are bonded or paid", func() error {
		s, err := c.Staking(f.Context())
		if err == nil && s.Totals.Pending+s.Totals.Unbonding > 0 {
			return fmt.Errorf("the totals are %+v", s.Totals)
		}
		return err
	})
}

// holding is the balance of an account, and its delegation to one validator.
type holding struct {
	message.Delegation
	balance uint64
}

// holdings returns what the release reported, and what a node reports now.
func (f *fixture) holdings(c *client.Client, account, validator string) (before, after holding) {
	var balance message.Balance
	var delegations message.Delegations
	f.decode("reported/node/balance-"+account+".json", &balance)
	f.decode("reported/node/delegations-"+account+".json", &delegations)
	before = holding{f.delegation(delegations, validator), balance.Balance}

	balance, err := c.Balance(f.Context(), balance.Account)
	f.must(err)
	delegations, err = c.Delegations(f.Context(), balance.Account)
	f.must(err)

	return before, holding{f.delegation(delegations, validator), balance.Balance}
}

func (f *fixture) delegation(all message.Delegations, validator string) message.Delegation {
	i := slices.IndexFunc(all.Delegations, func(d message.Delegation) bool { return d.Name == validator })
	if i < 0 {
		f.Fatalf("there is no delegation to %s: %+v", validator, all)
	}

	return all.Delegations[i]
}

func (f *fixture) validator(staking message.Staking, name string) message.StakingValidator {
	i := slices.IndexFunc(staking.Validators, func(v message.StakingValidator) bool { return v.Name == name })
	if i < 0 {
		f.Fatalf("there is no validator %s: %+v", name, staking)
	}

	return staking.Validators[i]
}

func (f *fixture) checkUnbondingIsPaid(c *client.Client) {
	before, after := f.holdings(c, "dev0", "alice")
	if before.Tokens == 0 || len(before.Unbonding) != 1 {
		f.Fatalf("the fixture lacks bonded or unbonding tokens: %+v", before)
	}

	if after.balance != before.balance+before.Unbonding[0].Amount || len(after.Unbonding) > 0 {
		f.Errorf("the unbonding tokens were not paid: %+v became %+v", before, after)
	}
	if after.Shares != before.Shares || after.Tokens <= before.Tokens {
		f.Errorf("the bonded tokens did not stay and earn: %+v became %+v", before, after)
	}
}

func (f *fixture) checkDepositIsBonded(c *client.Client) {
	before, after := f.holdings(c, "dev1", "bob")
	if before.Pending == 0 || before.Tokens > 0 {
		f.Fatalf("the fixture lacks pending tokens: %+v", before)
	}

	if after.Pending > 0 || after.Tokens < before.Pending || after.balance != before.balance {
		f.Errorf("the pending tokens were not bonded: %+v became %+v", before, after)
	}
}

// checkExitIsPaid uses the pool of the banned validator, whose shares keep their value.
func (f *fixture) checkExitIsPaid(c *client.Client) {
	before, after := f.holdings(c, "dev2", "dave")
	if before.Exiting == 0 {
		f.Fatalf("the fixture lacks exiting tokens: %+v", before)
	}

	if after.balance != before.balance+before.Exiting || after.Exiting > 0 || len(after.Unbonding) > 0 {
		f.Errorf("the exiting tokens were not paid: %+v became %+v", before, after)
	}
}

func (f *fixture) checkBanStays(c *client.Client, before message.StakingValidator) {
	if before.State != message.ValidatorBanned || before.Slashed == 0 {
		f.Fatalf("the fixture lacks a banned validator: %+v", before)
	}

	staking, err := c.Staking(f.Context())
	f.must(err)

	after := f.validator(staking, before.Name)
	isSameBan := after.State == before.State && after.BannedAt == before.BannedAt && after.Evidence == before.Evidence
	if !isSameBan || after.Slashed != before.Slashed || after.Rewards != before.Rewards || after.NextStake > 0 {
		f.Errorf("the ban changed: %+v became %+v", before, after)
	}
}

// awaitUnjail also accepts a later jail term, which a slow node can get after its return.
func (f *fixture) awaitUnjail(c *client.Client, before message.StakingValidator) {
	if before.State != message.ValidatorJailed || before.JailedUntil <= f.status.Height {
		f.Fatalf("the fixture lacks a jailed validator: %+v", before)
	}

	await.NoError(f, before.Name+" has returned from jail", func() error {
		staking, err := c.Staking(f.Context())
		if err != nil {
			return err
		}

		now := f.validator(staking, before.Name)
		if now.State != message.ValidatorActive && now.JailedUntil <= before.JailedUntil {
			return fmt.Errorf("it is %+v", now)
		}
		return nil
	})
}
