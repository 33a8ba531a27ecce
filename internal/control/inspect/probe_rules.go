package inspect

import (
	"time"

	"github.com/posnet/posnet/node/types"
)

// finalNonce is that of a probe's account after its transfers.
const finalNonce = 3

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
	{"report the waiting records as its peer does", func(t trial) error {
		return t.compare(func() ([]request, error) {
			return poolRequests(t.sign(t.transfer(2, t.stranger())), t.withUsedNonce()), nil
		})
	}},
	{"reject all records of a list with an invalid one", func(t trial) error {
		return t.expectAllOrNone(t.sign(t.transfer(finalNonce+2, t.key)), t.transfer(0, t.stranger()).Sign(types.Hash{}, t.key))
	}},
	{"reject all records of a list with a nonce that is taken", func(t trial) error {
		return t.expectAllOrNone(t.sign(t.transfer(finalNonce+2, t.key)), t.withUsedNonce())
	}},
	{"count records in the pending nonce when their gap closes", func(t trial) error {
		return t.expectPendingNonce(t.firstTransfer(0), finalNonce)
	}},
	{"execute transfers that arrived out of order, also to their own sender", func(t trial) error {
		return t.expectCommit(t.firstTransfer(0), 0, finalNonce)
	}},
	{"reject a nonce that was used", func(t trial) error { return t.expectRejection(t.withUsedNonce()) }},
	{"drop an overdraft", func(t trial) error { return t.expectDrop(t.sign(t.transfer(finalNonce, t.stranger()))) }},
	{"respond as its peer does", func(t trial) error { return t.compare(t.listRequests) }},

	{"propose a block in its turn", func(t trial) error { return t.expectBlock(0) }},
	{"put records into its blocks", func(t trial) error { return t.expectBlock(1) }},
	{"remember the results of its first probe", trial.expectMemory},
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

// withUsedNonce returns a transfer with the nonce of another one.
func (p *probe) withUsedNonce() *types.Record { return p.sign(p.transfer(2, p.key)) }

// oddRecords have no effect on the account of a complete probe, and are at or beyond the limits of the pool.
func (p *probe) oddRecords() []*types.Record {
	change := func(edit func(*types.Record)) *types.Record {
		r := p.transfer(finalNonce+1, p.stranger())
		edit(r)
		return p.sign(r)
	}

	largest := p.mint(p.network.Params.FaucetMax, 0)
	largest.Receiver = types.KeyedAccount(p.stranger().Public())

	return []*types.Record{
		largest.Finalize(),
		p.mint(1, 0), // it is committed
		p.mint(0, 0),
		p.mint(1, -48*time.Hour),
		change(func(r *types.Record) { r.Amount = 0 }),
		change(func(r *types.Record) { r.Nonce = 1 << 40 }),
		change(func(r *types.Record) { r.Receiver = types.Genesis; r.Nonce = 0 }),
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
