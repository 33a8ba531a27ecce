package testchain

import "github.com/posnet/posnet/node/types"

// EventChain continues StakingChainOf until it has events of all kinds, and all exits are paid. In block 28, anna
// makes a number of deposits.
func EventChain(version uint32, deposits int) *Chain {
	c := StakingChainOf(version)

	bob := KeysOf("bob")
	records := []*types.Record{
		c.sign("authority", &types.Record{
			Type: types.StakeChange, Validator: bob.Sign.Public(), VRFKey: bob.VRF.Public(), Name: "bob",
			Stake: 2500, CommissionPercent: 20, Maintenance: true,
		}),
		c.Delegate("ben", "carol", 5),
		c.Undelegate("ben", "carol", 5),
	}
	for range deposits {
		records = append(records, c.Delegate("anna", "alice", 1))
	}

	c.Add(records...)
	c.AddUntil(40)
	return c
}
