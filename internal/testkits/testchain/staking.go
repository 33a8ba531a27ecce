package testchain

import (
	"slices"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// StakingGenesis returns a genesis with data, staking, short periods, the validators alice, bob, carol and
// dave, and the accounts anna and ben.
func StakingGenesis() *genesis.Genesis {
	g := Genesis(map[string]uint64{"alice": 3000, "bob": 2700, "carol": 2300, "dave": 2000}, "anna", "ben")
	g.Validators[3].CommissionPercent = 10

	g.Params.Guests = false
	g.Params.BlockReward = 10
	g.Params.MaxDataBytes = 64
	g.Params.Staking = genesis.DefaultStaking()
	g.Params.Staking.EpochBlocks = 4
	g.Params.Staking.UnbondingBlocks = 8
	g.Params.Staking.Downtime = genesis.Downtime{WindowBlocks: 4, MinSignedPercent: 50, SlashPercent: 1, JailBlocks: 3}

	g.ProtocolVersion = g.Params.LowestVersion()
	return g
}

// StakingGenesisOf returns StakingGenesis with a protocol version, which is 2 or 3.
func StakingGenesisOf(version uint32) *genesis.Genesis {
	g := StakingGenesis()
	g.ProtocolVersion = version
	return g
}

// Excusing is like Signers, but excuses the validators without a signature. It needs protocol version 3.
func (c *Chain) Excusing(late ...string) *types.Record {
	r := c.Signers(late...)
	for _, v := range c.State.Validators(r.Height).List() {
		if slices.Contains(late, v.Name) {
			r.Excused = append(r.Excused, v.Key)
		}
	}

	return r.Finalize()
}

// Signers returns the first record of the next block, without the signatures of absent validators.
func (c *Chain) Signers(absent ...string) *types.Record {
	r := &types.Record{Type: types.Signers, Height: c.State.Height()}
	if len(c.Blocks) > 0 {
		r.Certificate = c.Blocks[len(c.Blocks)-1].Clone().Certificate
		r.Certificate.Signatures = slices.DeleteFunc(r.Certificate.Signatures, func(s types.CertificateSignature) bool {
			return slices.Contains(absent, c.names[s.Validator])
		})
	}

	return r.Finalize()
}

// Delegate returns a signed delegation.
func (c *Chain) Delegate(from, validator string, amount uint64) *types.Record {
	return c.sign(from, &types.Record{
		Type: types.Delegate, Sender: Account(from), Validator: Key(validator).Public(), Amount: amount,
	})
}

// Undelegate returns a signed undelegation. The amount 0 stands for all.
func (c *Chain) Undelegate(from, validator string, amount uint64) *types.Record {
	return c.sign(from, &types.Record{
		Type: types.Undelegate, Sender: Account(from), Validator: Key(validator).Public(), Amount: amount, All: amount == 0,
	})
}

// Unjail returns the record with which a validator leaves the jail.
func (c *Chain) Unjail(validator string) *types.Record {
	return c.sign(validator, &types.Record{Type: types.Unjail, Validator: Key(validator).Public()})
}

// DoubleSign returns evidence that a validator has signed two prevotes at a height.
func (c *Chain) DoubleSign(validator string, height uint64) *types.Record {
	vote := func(block types.Hash) types.Vote {
		v := types.Vote{Kind: types.Prevote, Height: height, Block: block, Validator: Key(validator).Public()}
		v.Signature = Key(validator).Sign(v.SignBytes(c.network))
		return v
	}

	evidence := types.Evidence{First: vote(types.Hash{1}), Second: vote(types.Hash{2})}
	return (&types.Record{Type: types.Equivocation, DoubleSign: evidence.DoubleSign()}).Finalize()
}

// AddUntil appends empty blocks up to a height.
func (c *Chain) AddUntil(height uint64) {
	for c.State.Height() < height {
		c.Add()
	}
}

// StakingChain returns a chain in which carol is jailed and returns, erin joins, and dave is banned and removed.
// It ends with bonded, pending, exiting and unbonding tokens.
func StakingChain() *Chain { return StakingChainOf(2) }

// StakingChainOf returns a chain with the records of StakingChain in a protocol version, which is 2 or 3.
func StakingChainOf(version uint32) *Chain {
	c := New(StakingGenesisOf(version))
	c.Add(c.Delegate("anna", "dave", 1000), c.Delegate("ben", "alice", 900))
	for range 4 {
		c.Add(c.Signers("carol"))
	}

	c.AddUntil(8)
	c.Add(c.Unjail("carol"), c.Undelegate("anna", "dave", 400), c.Stake("erin", 1500))

	c.AddUntil(13)
	c.AddWithOptions(BlockOptions{Round: 1}, c.DoubleSign("dave", 13))

	c.AddUntil(22)
	c.Add(c.Stake("dave", 0), c.Stake("bob", 2500), c.Undelegate("ben", "alice", 100))

	c.AddUntil(25)
	c.Add(c.Delegate("anna", "bob", 77), c.Undelegate("ben", "alice", 50))
	c.Add(c.Transfer("anna", "ben", 1))
	return c
}
