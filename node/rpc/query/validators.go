package query

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Genesis returns the genesis of the network.
func (r *Reader) Genesis(context.Context) (message.Genesis, error) {
	data, err := json.Marshal(r.config.Genesis)
	return message.Genesis{NetworkID: r.network, Genesis: data}, err
}

// ValidatorSet returns the validators of a height up to the next one.
func (r *Reader) ValidatorSet(_ context.Context, height uint64) (*types.ValidatorSet, error) {
	if next := r.head().Next; height == next.Height {
		return next.Validators, nil
	}
	header, err := r.config.Chain.BlockHeader(height)
	if err != nil {
		return nil, err
	}
	if first := r.config.FirstProvenHeight(); height < first {
		return nil, errdefs.PrunedBlock(height, first)
	}
	return r.config.Chain.ValidatorSet(header.Validators)
}

// ValidatorSetChanges returns the heights, starting at from, after which the validators changed: the
// oldest first, at most limit. They prove the validators of any height to light clients.
func (r *Reader) ValidatorSetChanges(_ context.Context, from uint64, limit int) ([]message.ValidatorSetChange, error) {
	head := r.Head()
	list, err := r.config.Chain.ValidatorSetChanges(from, limit)
	if err != nil {
		return nil, err
	}
	out := make([]message.ValidatorSetChange, 0, len(list))
	for _, c := range list {
		if c.Header.Height > head {
			break // its block is being written
		}
		out = append(out, message.ValidatorSetChange{Header: message.NewHeader(c.Header), Certificate: c.Certificate, Validators: c.Validators.List()})
	}
	return out, nil
}

// Validators returns the validators of a height with their current state. Height 0 stands for the next
// one, which also includes the validators that join after it.
func (r *Reader) Validators(ctx context.Context, height uint64) (message.Validators, error) {
	head := r.head() // once, or a block in between would hide a validator that joins
	if height == 0 {
		height = head.Next.Height
	}
	set, err := r.ValidatorSet(ctx, height)
	if err != nil {
		return message.Validators{}, err
	}
	newest, list := head.Next.NextValidators, set.List()
	if height == head.Next.Height {
		for _, v := range newest.List() {
			if _, ok := set.Find(v.Key); !ok {
				v.Stake = 0 // until the height after
				list = append(list, v)
			}
		}
	}
	slices.SortFunc(list, func(a, b types.Validator) int { return bytes.Compare(a.Key[:], b.Key[:]) })
	guests := map[types.PublicKey]int{}
	for _, p := range head.Next.Draw.Participants() {
		if p.Guest {
			guests[p.Host]++
		}
	}
	online, stats := r.onlineValidators(), r.config.Auditor.Counts()
	out := message.Validators{Height: height, Hash: set.Hash(), TotalStake: set.Total(), Validators: []message.Validator{}}
	for _, v := range list {
		s := stats[v.Key]
		row := message.Validator{
			Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, EffectiveStake: v.Stake, DrawFrom: v.EligibleFrom, Online: online[v.Key],
			Drawn: s.Observed, Won: s.Won, Missed: s.Missed, Guests: guests[v.Key], Height: head.Height,
		}
		if current, ok := newest.ByKey(v.Key); ok {
			row.Stake = current.Stake
		}
		if v.Key != r.config.Validator {
			row.Height = r.config.Tracker.Get(v.Key).Height
		}
		out.Validators = append(out.Validators, row)
	}
	return out, nil
}
