// Package verify verifies whole chains on all cores, tests the fairness of their draws, and reports
// the result as text, JSON and SVG. It re-executes the blocks of a source with package replay.
package verify

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/chain/fairness"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/replay"
)

// TrustedBlock identifies a block that the user trusts.
type TrustedBlock struct {
	Height uint64
	Hash   types.Hash
}

// Progress is the progress of the verification of a source.
type Progress struct {
	Source  source.Source
	Head    validation.Head // newest verified block
	Records uint64          // in verified blocks
}

// Run verifies several sources of one network, starting with the longest chain. It also compares
// the chains with the longest one. If both are certified but differ, the later source has the fault.
// trusted, if not nil, is a block that each source must have if it has its height. onBlock, if not nil,
// is called after each block. Run returns an error if the verification could not complete, because a
// source failed or ctx ended.
func Run(ctx context.Context, g *genesis.Genesis, sources []source.Source, trusted *TrustedBlock, onBlock func(Progress)) (*Report, error) {
	if err := g.Check(); err != nil {
		return nil, err
	}

	sources = slices.Clone(sources)
	slices.SortStableFunc(sources, func(a, b source.Source) int {
		return cmp.Or(cmp.Compare(b.Head(), a.Head()), cmp.Compare(a.EarliestHeight(), b.EarliestHeight()))
	})
	longest := map[uint64]*replay.Receipt{} // of the blocks of the first source by height, if there are others
	r := &Report{Sound: true, Network: Network{Name: g.Name, ID: g.Network()}}
	for i, s := range sources {
		overlaps := i == 0
		v := &verification{genesis: g, source: s, trusted: trusted, originals: longest}
		v.onBlock = func(b *replay.Block, p Progress) error {
			if onBlock != nil {
				onBlock(p)
			}
			want, found := longest[p.Head.Height]
			switch {
			case i == 0 && len(sources) > 1:
				longest[p.Head.Height] = b.Receipt()
			case found && want.Block != p.Head.Hash:
				return &validation.ValidationError{
					Height: p.Head.Height, Field: "block", Reason: fmt.Sprintf("it differs from the block in %s, and both are certified: the chain has forked", sources[0].Label()),
					Expected: want.Block.String(), Found: p.Head.Hash.String(),
				}
			}
			overlaps = overlaps || found
			return nil
		}
		if err := v.run(ctx); err != nil {
			return nil, err
		}
		c := v.result
		if i == 0 {
			r.Fairness = fairness.ToMessage(v.audit.Report(), func(key types.PublicKey) string { return v.names[key] })
			r.Fairness.FromHeight = c.From + c.Backfilled
			r.distribution = v.audit.Distribution(curvePoints)
		}
		if !overlaps && c.Blocks > 0 {
			c.Unverified = append(c.Unverified, fmt.Sprintf("whether it is the same chain as that of %s: they have no valid block in common", sources[0].Label()))
		}

		// If a source has the whole chain, the first one has all blocks, too. So each block of the others is compared.
		hasWholeChain := s.Head() == sources[0].Head() && len(c.Unverified) == 0
		r.Complete = r.Complete || hasWholeChain
		r.Sound = r.Sound && c.Fault == nil
		r.Chains = append(r.Chains, c)
	}
	return r, nil
}
