package replay_test

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// corruptedIndex is the index of the block that most tests corrupt: height 17, with records, a full
// certificate and round 0.
const corruptedIndex = 16

// corruption modifies a chain. The error must have this height and field.
type corruption struct {
	change func(blocks []testchain.Block) []testchain.Block
	height uint64
	field  string
}

// corruptHeader changes a header and certifies the changed block.
func corruptHeader(where string, change func(h *types.Header)) corruption {
	return corruption{func(blocks []testchain.Block) []testchain.Block {
		change(&blocks[corruptedIndex].Header)
		blocks[corruptedIndex].Recertify()
		return blocks
	}, corruptedIndex + 1, where}
}

// corruptRecords changes the records of a block and certifies the changed block.
func corruptRecords(where string, change func(records []*types.Record) []*types.Record) corruption {
	return corruption{func(blocks []testchain.Block) []testchain.Block {
		b := blocks[corruptedIndex]
		b.Records = change(b.Records)
		b.Recertify()
		return blocks
	}, corruptedIndex + 1, where}
}

// corruptCertificate changes only the certificate.
func corruptCertificate(where string, change func(c *types.Certificate)) corruption {
	return corruption{func(blocks []testchain.Block) []testchain.Block {
		change(blocks[corruptedIndex].Certificate)
		return blocks
	}, corruptedIndex + 1, where}
}

func flipBit(b []byte) { b[len(b)/2] ^= 4 }

func corruptions(made *testchain.Chain) map[string]corruption {
	alice, carol := testchain.Key("alice").Public(), testchain.Key("carol").Public()
	other := func(k types.PublicKey) types.PublicKey {
		if k == alice {
			return carol
		}
		return alice
	}
	return map[string]corruption{
		"another network": corruptHeader("header.network", func(h *types.Header) { flipBit(h.Network[:]) }),
		"another height":  corruptHeader("header.height", func(h *types.Header) { h.Height++ }),
		"another parent":  corruptHeader("header.prev", func(h *types.Header) { flipBit(h.Prev[:]) }),
		"a time before the parent's": corruptHeader("header.time", func(h *types.Header) {
			h.Time = made.Blocks[corruptedIndex-1].Header.Time - 1
		}),
		"another digest of the state": corruptHeader("header.state", func(h *types.Header) { flipBit(h.State[:]) }),
		"other validators":            corruptHeader("header.validators", func(h *types.Header) { flipBit(h.Validators[:]) }),
		"other next validators":       corruptHeader("header.nextValidators", func(h *types.Header) { flipBit(h.NextValidators[:]) }),
		"a winner who was not drawn":  corruptHeader("header.winner", func(h *types.Header) { h.Winner = other(h.Winner) }),
		"a winner and proposer who was not drawn": corruptHeader("header.winner", func(h *types.Header) {
			h.Winner = other(h.Winner)
			h.Proposer = h.Winner
		}),
		"a round that drew another":   corruptHeader("header.winner", func(h *types.Header) { h.Round = 1 }),
		"a proposer who did not win":  corruptHeader("header.proposer", func(h *types.Header) { h.Proposer = other(h.Proposer) }),
		"a proof of another height":   corruptHeader("header.proof", func(h *types.Header) { h.Proof = made.Blocks[corruptedIndex-1].Header.Proof }),
		"a proof of no point":         corruptHeader("header.proof", func(h *types.Header) { h.Proof = types.VRFProof{1: 0xff, 2: 3} }),
		"a proof with another scalar": corruptHeader("header.proof", func(h *types.Header) { h.Proof[70] ^= 1 }),

		"a time that is not certified": {func(blocks []testchain.Block) []testchain.Block {
			blocks[corruptedIndex].Header.Time++
			return blocks
		}, corruptedIndex + 1, "certificate.block"},

		"a missing record": {func(blocks []testchain.Block) []testchain.Block {
			blocks[corruptedIndex].Records = blocks[corruptedIndex].Records[1:]
			return blocks
		}, corruptedIndex + 1, "records"},
		"records in another order": {func(blocks []testchain.Block) []testchain.Block {
			slices.Reverse(blocks[corruptedIndex].Records)
			return blocks
		}, corruptedIndex + 1, "records"},
		"another record": {func(blocks []testchain.Block) []testchain.Block {
			blocks[corruptedIndex].Records[0] = blocks[corruptedIndex+1].Records[0]
			return blocks
		}, corruptedIndex + 1, "records"},
		"a record with another signature": corruptRecords("records[0]", func(list []*types.Record) []*types.Record {
			r := copyRecord(list[0])
			flipBit(r.Signature[:])
			list[0] = r.Finalize()
			return list
		}),
		"a record of a larger amount": corruptRecords("records[0]", func(list []*types.Record) []*types.Record {
			r := copyRecord(list[0])
			r.Amount++
			list[0] = r.Finalize()
			return list
		}),
		"a replayed record": corruptRecords("records[0]", func(list []*types.Record) []*types.Record {
			return []*types.Record{made.Blocks[corruptedIndex-1].Records[0]}
		}),
		"a skipped nonce": corruptRecords("records[0]", func(list []*types.Record) []*types.Record {
			return []*types.Record{made.Blocks[corruptedIndex+1].Records[0]}
		}),
		"a mint above the faucet's maximum": corruptRecords("records[1]", func(list []*types.Record) []*types.Record {
			r := copyRecord(list[1])
			r.Amount = made.Genesis.Params.FaucetMax + 1
			list[1] = r.Finalize()
			return list
		}),
		"a larger mint within the limit": {func(blocks []testchain.Block) []testchain.Block {
			r := copyRecord(blocks[corruptedIndex].Records[1])
			r.Amount++
			blocks[corruptedIndex].Records[1] = r.Finalize()
			blocks[corruptedIndex].Recertify() // a valid block, but not the parent of the next one
			return blocks
		}, corruptedIndex + 2, "header.prev"},
		"an overdraft": corruptRecords("records[0]", func(list []*types.Record) []*types.Record {
			r := copyRecord(list[0])
			r.Amount = 1 << 40
			list[0] = r.Sign(made.Genesis.Network(), testchain.Key("anna"))
			return list
		}),

		"a certificate of another height": corruptCertificate("certificate.height", func(c *types.Certificate) { c.Height++ }),
		"a certificate of another round":  corruptCertificate("certificate", func(c *types.Certificate) { c.Round++ }),
		"a certificate of another block":  corruptCertificate("certificate.block", func(c *types.Certificate) { flipBit(c.Block[:]) }),
		"a certificate with a wrong signature": corruptCertificate("certificate", func(c *types.Certificate) {
			flipBit(c.Signatures[1].Signature[:])
		}),
		"a certificate signed by an unknown key": corruptCertificate("certificate", func(c *types.Certificate) {
			c.Signatures[1].Validator = testchain.Key("anna").Public()
		}),
		"a certificate with a duplicate signer": corruptCertificate("certificate", func(c *types.Certificate) {
			c.Signatures[1] = c.Signatures[0]
		}),
		"a certificate of too little stake": corruptCertificate("certificate", func(c *types.Certificate) { c.Signatures = c.Signatures[:1] }),
		"a certificate without signatures":  corruptCertificate("certificate", func(c *types.Certificate) { c.Signatures = nil }),

		"a block missing": {func(blocks []testchain.Block) []testchain.Block {
			return slices.Delete(blocks, corruptedIndex, corruptedIndex+1)
		}, corruptedIndex + 1, "header.height"},
		"the first block missing": {func(blocks []testchain.Block) []testchain.Block { return blocks[1:] }, 1, "header.height"},
		"two blocks swapped": {func(blocks []testchain.Block) []testchain.Block {
			blocks[corruptedIndex], blocks[corruptedIndex+1] = blocks[corruptedIndex+1], blocks[corruptedIndex]
			return blocks
		}, corruptedIndex + 1, "header.height"},
		"a duplicate block": {func(blocks []testchain.Block) []testchain.Block {
			return slices.Insert(blocks, corruptedIndex, blocks[corruptedIndex])
		}, corruptedIndex + 2, "header.height"},
	}
}

func copyRecord(r *types.Record) *types.Record {
	out := *r
	return &out
}

// Each corruption is detected at its height, and the error names the field.
func TestCorruptions(t *testing.T) {
	made := testchain.FeatureChain()
	for name, c := range corruptions(made) {
		t.Run(name, func(t *testing.T) {
			blocks := make([]testchain.Block, len(made.Blocks))
			for i, b := range made.Blocks {
				blocks[i] = b.Clone()
			}
			valid, _, err := replayBlocks(t, made.Genesis, c.change(blocks))
			f := validationErrorOf(t, err)
			if f.Height != c.height || f.Field != c.field {
				t.Errorf("got %q, want height %d, %s", f, c.height, c.field)
			}
			if uint64(valid) != c.height-1 {
				t.Errorf("%d blocks were accepted, want all below height %d", valid, c.height)
			}
		})
	}
}

// Blocks are rejected with the genesis of another network, for each field that differs.
func TestOtherGenesis(t *testing.T) {
	made := testchain.FeatureChain()
	for name, change := range map[string]func(g *genesis.Genesis){
		"name":    func(g *genesis.Genesis) { g.Name += "x" },
		"time":    func(g *genesis.Genesis) { g.Time += types.Time(time.Second) },
		"nonce":   func(g *genesis.Genesis) { flipBit(g.Nonce[:]) },
		"reward":  func(g *genesis.Genesis) { g.Params.BlockReward++ },
		"stake":   func(g *genesis.Genesis) { g.Validators[0].Stake++ },
		"balance": func(g *genesis.Genesis) { g.Accounts[0].Balance++ },
	} {
		g := *made.Genesis
		g.Validators, g.Accounts = slices.Clone(g.Validators), slices.Clone(g.Accounts)
		change(&g)
		_, _, err := replayBlocks(t, &g, made.Blocks)
		if f := validationErrorOf(t, err); f.Height != 1 || f.Field != "header.network" {
			t.Errorf("another %s: got %q, want height 1, header.network", name, f)
		}
	}
}
