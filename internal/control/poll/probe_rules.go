package poll

import (
	"time"

	"github.com/posnet/posnet/node/types"
)

// probeRules run in this order, on an account with one token. Each text completes "dave must".
var probeRules = []struct {
	text string
	try  func(trial) error
}{
	{"accept a mint", func(t trial) error { return t.expectCommit(t.mint(1, 0), 1, 0) }},
	{"reject a mint above the limit of the faucet", func(t trial) error {
		return t.expectRejection(t.mint(t.network.Params.FaucetMax+1, 0))
	}},
	{"reject a mint with a time in the future", func(t trial) error {
		if t.network.ProtocolVersion == 0 { // it has no such rule
			return nil
		}
		return t.expectRejection(t.mint(1, 48*time.Hour)) // no step lasts that long
	}},
	{"reject a forged signature", func(t trial) error {
		return t.expectRejection(t.transfer(0, t.stranger()).Sign(t.network.NetworkID, t.stranger()))
	}},
	{"reject a signature for another network", func(t trial) error {
		return t.expectRejection(t.transfer(0, t.stranger()).Sign(types.Hash{}, t.key))
	}},
	{"reject data above the limit", func(t trial) error { return t.expectRejection(t.firstTransfer(1)) }},
	{"reject a change of stake that the authority has not signed", func(t trial) error {
		return t.expectRejection(t.sign(&types.Record{
			Type: types.StakeChange, Time: t.order.Time, Name: "probe", Stake: 1,
			Validator: t.key.Public(), VRFKey: t.stranger().Public(),
			Nonce: 5000, // a node that accepts it must not add the validator
		}))
	}},

	{"pass records on to its peers", func(t trial) error {
		return t.expectGossip(t.node, t.peer, t.sign(t.transfer(2, t.stranger())))
	}},
	{"take records from its peers", func(t trial) error {
		return t.expectGossip(t.peer, t.node, t.sign(t.transfer(1, t.key)))
	}},
	{"count records in the pending nonce when their gap closes", func(t trial) error {
		return t.expectPendingNonce(t.firstTransfer(0), 3)
	}},
	{"execute transfers that arrived out of order, also to their own sender", func(t trial) error {
		return t.expectCommit(t.firstTransfer(0), 0, 3)
	}},
	{"reject a nonce that was used", func(t trial) error { return t.expectRejection(t.sign(t.transfer(2, t.key))) }},
	{"drop an overdraft", func(t trial) error { return t.expectDrop(t.sign(t.transfer(3, t.stranger()))) }},

	{"propose a block in its turn", func(t trial) error { return t.expectBlock(0) }},
	{"put records into its blocks", func(t trial) error { return t.expectBlock(1) }},
}

func (p *probe) account() types.Account { return types.KeyedAccount(p.key.Public()) }

// stranger returns a second key.
func (p *probe) stranger() types.PrivateKey {
	public := p.key.Public()
	return types.NewPrivateKey(types.SumHash(public[:]))
}

func (p *probe) sign(r *types.Record) *types.Record { return r.Sign(p.network.NetworkID, p.key) }

// transfer returns one of a token, without a signature.
func (p *probe) transfer(nonce uint64, to types.PrivateKey) *types.Record {
	return &types.Record{
		Type: types.Transfer, Time: p.order.Time, Nonce: nonce,
		Sender: p.account(), Receiver: types.KeyedAccount(to.Public()), Amount: 1,
	}
}

// firstTransfer has as much data as the network allows, and some bytes more.
func (p *probe) firstTransfer(excess int) *types.Record {
	r := p.transfer(0, p.key)
	r.Data = make([]byte, int(min(p.network.Params.MaxDataBytes, types.MaxDataBytes))+excess)

	return p.sign(r)
}

func (p *probe) mint(amount uint64, ahead time.Duration) *types.Record {
	r := &types.Record{
		Type: types.Transfer, Time: p.order.Time.Add(ahead), Sender: types.Genesis, Receiver: p.account(), Amount: amount,
	}
	r.Finalize()

	return r
}
