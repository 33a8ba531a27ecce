package misbehavior

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// Forgery turns a valid block into one that breaks a single rule.
type Forgery struct {
	Block      types.Block // with its header
	ParentTime types.Time
	Params     genesis.Params
	VRFKey     types.PrivateKey // of the proposer
}

// flaws are applied in turn. Each text completes "a block with". A wrong height, winner or validator set is not
// among them, because the consensus core would not sign such a proposal.
//
// The step "dave rejects invalid blocks" of the conformance test must last for all of them.
var flaws = []struct {
	text  string
	apply func(*Forgery)
}{
	{"a wrong parent", func(f *Forgery) { f.Block.Header.Prev = noBlock }},
	{"a time before that of its parent", func(f *Forgery) { f.Block.Header.Time = f.ParentTime - 1 }},
	{"a time that is an hour ahead", func(f *Forgery) { f.Block.Header.Time = f.Block.Header.Time.Add(time.Hour) }},
	{"a wrong state digest", func(f *Forgery) { f.Block.Header.State = noBlock }},
	{"a wrong hash of the next validators", func(f *Forgery) { f.Block.Header.NextValidators = noBlock }},
	{"the id of another network", func(f *Forgery) { f.Block.Header.Network = noBlock }},
	{"a VRF proof for another seed", func(f *Forgery) {
		f.Block.Header.Proof = lottery.Prove(f.VRFKey, lottery.Seed(noBlock), f.Block.Header.Height)
	}},

	{"a forged signature", func(f *Forgery) {
		f.add(f.mint(1), f.transfer(1, 0).Sign(f.Block.Header.Network, types.NewPrivateKey(noBlock)))
	}},
	{"an overdraft", func(f *Forgery) { f.add(f.mint(1), f.sign(f.transfer(2, 0))) }},
	{"a gap in the nonces", func(f *Forgery) { f.add(f.mint(1), f.sign(f.transfer(1, 1))) }},
	{"a nonce that is used twice", func(f *Forgery) { f.add(f.mint(3), f.sign(f.transfer(1, 0)), f.sign(f.transfer(2, 0))) }},
	{"the same mint twice", func(f *Forgery) { f.add(f.mint(1), f.mint(1)) }},
	{"a mint above the limit of the faucet", func(f *Forgery) { f.add(f.mint(f.Params.FaucetMax + 1)) }},
	{"data above the limit", func(f *Forgery) {
		r := f.transfer(1, 0)
		r.Data = make([]byte, f.Params.MaxDataBytes+1)
		f.add(f.mint(1), f.sign(r))
	}},
	{"a change of stake that the authority has not signed", func(f *Forgery) {
		f.add(f.sign(&types.Record{
			Type: types.StakeChange, Time: f.Block.Header.Time, Name: "forged", Stake: 1,
			Validator: f.key().Public(), VRFKey: types.NewPrivateKey(noBlock).Public(),
		}))
	}},
}

// Apply makes the block invalid, and returns its flaw. number counts the blocks that were forged before.
func (f *Forgery) Apply(number uint64) string {
	flaw := flaws[number%uint64(len(flaws))]
	flaw.apply(f)

	f.Block.Header.RecordsRoot = types.MerkleRoot(f.Block.IDs())
	f.Block.Header.Records = uint32(len(f.Block.Records))

	return flaw.text
}

func (f *Forgery) add(records ...*types.Record) {
	f.Block.Records = slices.Concat(f.Block.Records, records)
}

// key returns that of an account which no earlier block has used.
func (f *Forgery) key() types.PrivateKey { return types.NewPrivateKey(f.Block.Header.Prev) }

func (f *Forgery) sign(r *types.Record) *types.Record { return r.Sign(f.Block.Header.Network, f.key()) }

func (f *Forgery) mint(amount uint64) *types.Record {
	r := &types.Record{
		Type: types.Transfer, Time: f.Block.Header.Time,
		Sender: types.Genesis, Receiver: types.KeyedAccount(f.key().Public()), Amount: amount,
	}

	return r.Finalize()
}

// transfer returns an unsigned transfer from the account of key.
func (f *Forgery) transfer(amount, nonce uint64) *types.Record {
	return &types.Record{
		Type: types.Transfer, Time: f.Block.Header.Time, Nonce: nonce, Amount: amount,
		Sender: types.KeyedAccount(f.key().Public()), Receiver: types.KeyedAccount(f.Block.Header.Proposer),
	}
}
