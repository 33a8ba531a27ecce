package testchain

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// WithForgedValidators returns the chain with a forged newest block. The state before it has a
// single validator, the forger, who won and certified the block. Apart from that, block and state
// are consistent.
func (c *Chain) WithForgedValidators(forger string) *Chain {
	n := len(c.Blocks)
	keys := KeysOf(forger)
	set, err := types.NewValidatorSet([]types.Validator{{Name: forger, Key: keys.Sign.Public(), VRFKey: keys.VRF.Public(), Stake: 1}})
	must(err)
	previous := c.Blocks[n-2]
	previous.Changes = append(slices.Clone(previous.Changes),
		ledger.Change{Key: []byte{'v', 1}, Value: set.Encode()}, ledger.Change{Key: []byte{'v', 2}, Value: set.Encode()})
	out := &Chain{
		Genesis: c.Genesis, Blocks: append(slices.Clone(c.Blocks[:n-2]), previous),
		network: c.network, names: maps.Clone(c.names), nonces: maps.Clone(c.nonces),
	}
	out.names[keys.Sign.Public()] = forger
	out.State = out.replayState(out.Blocks)
	out.Next, err = validation.NewHeightContext(out.State, validation.NewHead(&previous.Header))
	must(err)
	out.Add()
	return out
}

// replayState returns the state that results from the changes of blocks.
func (c *Chain) replayState(blocks []Block) *ledger.State {
	first, err := ledger.New(c.Genesis)
	must(err)
	changes := first.Entries()
	for _, b := range blocks {
		changes = append(changes, b.Changes...)
	}
	entries := map[string][]byte{}
	for _, change := range changes {
		entries[string(change.Key)] = change.Value
	}
	maps.DeleteFunc(entries, func(_ string, value []byte) bool { return value == nil })
	state, err := ledger.Load(c.Genesis, func(yield func(key, value []byte) error) error {
		for key, value := range entries {
			if err := yield([]byte(key), value); err != nil {
				return err
			}
		}
		return nil
	})
	must(err)
	return state
}
