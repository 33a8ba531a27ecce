// Package testchain creates chains for tests. They are valid, with real keys, proofs and
// certificates, but a test can then modify them. They are the same in each run, because all keys
// are derived from names.
package testchain

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

const GenesisTime types.Time = 1_700_000_000_000_000_000

// keyCache contains the keys by name, because creating a key takes longer than signing.
var keyCache sync.Map

// Key returns the private key of a name.
func Key(name string) types.PrivateKey {
	if key, ok := keyCache.Load(name); ok {
		return key.(types.PrivateKey)
	}
	key := types.NewPrivateKey([32]byte(types.SumHash([]byte("forge"), []byte(name))))
	keyCache.Store(name, key)
	return key
}

// KeysOf returns the keys of a validator.
func KeysOf(name string) config.Keys { return config.Keys{Sign: Key(name), VRF: Key(name + "'s VRF")} }

// Block is a block with its certificate.
type Block struct {
	*types.Block
	Certificate  *types.Certificate
	Set          *types.ValidatorSet   // of this height
	NextSet      *types.ValidatorSet   // of the next height
	Seed         lottery.Seed          // of this height
	Participants []lottery.Participant // in the draw of this height
	Changes      []ledger.Change       // changed state entries
}

// Clone returns a copy that a test can modify. The records are shared: replace them instead of
// changing them.
func (b Block) Clone() Block {
	block, cert := *b.Block, *b.Certificate
	block.Records, cert.Signatures = slices.Clone(block.Records), slices.Clone(cert.Signatures)
	b.Block, b.Certificate = &block, &cert
	return b
}

// Recertify updates the header and the certificate after a change of the block. All validators of
// the height sign, so this simulates a malicious quorum.
func (b Block) Recertify() {
	h := &b.Header
	h.Records, h.RecordsRoot = uint32(len(b.Records)), types.MerkleRoot(b.IDs())
	*b.Certificate = *certify(h.Network, h.Height, h.Hash(), b.Set, BlockOptions{Round: b.Certificate.Round})
}

// Chain is a valid chain.
type Chain struct {
	Genesis *genesis.Genesis
	Blocks  []Block
	State   *ledger.State
	Next    *validation.HeightContext

	network types.Hash
	names   map[types.PublicKey]string
	nonces  map[types.PublicKey]uint64
}

// Genesis returns a genesis with these validators, open accounts, a faucet, guests, and accounts
// with large balances for people.
func Genesis(stakes map[string]uint64, people ...string) *genesis.Genesis {
	g := &genesis.Genesis{
		Name: "forged", Time: GenesisTime, Nonce: types.SumHash([]byte("nonce")), Authority: Key("authority").Public(),
		Params: genesis.Params{
			OpenAccounts: true, BlockReward: 1, Faucet: true, FaucetMax: 1_000_000, MaxUnsignedPerSecond: 100,
			Guests: true, MaxGuests: 10, MaxGuestBalance: 1000,
		},
	}
	for _, name := range sortedKeys(stakes) {
		keys := KeysOf(name)
		g.Validators = append(g.Validators, genesis.Validator{
			Name: name, Key: keys.Sign.Public(), VRFKey: keys.VRF.Public(), Stake: stakes[name],
		})
	}
	for _, name := range people {
		g.Accounts = append(g.Accounts, genesis.Account{Account: Account(name), Balance: 1 << 30})
	}
	return g
}

// New returns a chain without blocks. The validators of the genesis must have the keys of KeysOf.
func New(g *genesis.Genesis) *Chain {
	state, err := ledger.New(g)
	must(err)
	next, err := validation.NewHeightContext(state, validation.GenesisHead(g))
	must(err)
	c := &Chain{Genesis: g, network: state.Network(), State: state, Next: next, names: map[types.PublicKey]string{}, nonces: map[types.PublicKey]uint64{}}
	for _, v := range g.Validators {
		c.names[v.Key] = v.Name
	}
	return c
}

// BlockOptions configures a block. The zero value creates a block in round 0.
type BlockOptions struct {
	Round            uint32        // of the block
	Interval         time.Duration // since the previous block; 0 means one second
	CertificateRound uint32        // of the certificate, if later than Round
}

// Add appends a block.
func (c *Chain) Add(records ...*types.Record) Block {
	return c.AddWithOptions(BlockOptions{}, records...)
}

// AddWithOptions appends a block with options. With staking, it adds the signers unless
// the records start with them.
func (c *Chain) AddWithOptions(o BlockOptions, records ...*types.Record) Block {
	if o.Interval == 0 {
		o.Interval = time.Second
	}
	if c.State.Staking() != nil && (len(records) == 0 || records[0].Type != types.Signers) {
		records = append([]*types.Record{c.Signers()}, records...)
	}

	b := &types.Block{Header: c.Next.Header(o.Round), Records: records}
	b.Header.Time = c.Next.Head.Time.Add(o.Interval)
	b.Header.Records, b.Header.RecordsRoot = uint32(len(records)), types.MerkleRoot(b.IDs())
	proof, output := c.proveVRF(b.Header.Proposer)
	b.Header.Proof = proof
	verified := make([]types.VerifiedRecord, len(records))
	for i, r := range records {
		verified[i] = types.AssumeRecordVerified(r)
	}
	executed, err := c.Next.Apply(b.Header, verified, output)
	must(err)
	out := Block{
		Block: b, Set: c.Next.Validators, NextSet: c.Next.NextValidators, Seed: c.Next.Seed, Participants: c.Next.Draw.Participants(), Certificate: certify(c.network, b.Header.Height, b.Header.Hash(), c.Next.Validators, o),
		Changes: c.State.Commit(executed.Delta),
	}
	c.Next, err = validation.NewHeightContext(c.State, validation.NewHead(&b.Header))
	must(err)
	c.Blocks = append(c.Blocks, out)
	return out
}

// proveVRF returns the VRF proof of a proposer for the next height.
func (c *Chain) proveVRF(proposer types.PublicKey) (types.VRFProof, lottery.Output) {
	proof := lottery.Prove(KeysOf(c.names[proposer]).VRF, c.Next.Seed, c.Next.Height)
	output, err := lottery.ProofToOutput(proof)
	must(err)
	return proof, output
}

// certify returns a certificate with the signatures of all validators.
func certify(network types.Hash, height uint64, block types.Hash, set *types.ValidatorSet, o BlockOptions) *types.Certificate {
	cert := &types.Certificate{Height: height, Round: max(o.Round, o.CertificateRound), Block: block}
	message := types.VoteSignBytes(network, types.Precommit, cert.Height, cert.Round, block)
	for i := range set.Len() {
		v := set.At(i)
		cert.Signatures = append(cert.Signatures, types.CertificateSignature{Validator: v.Key, Signature: Key(v.Name).Sign(message)})
	}
	return cert
}

func must(err error) {
	if err != nil {
		panic(fmt.Sprintf("testchain: %v", err)) // the test tried to create an invalid block
	}
}
