package sim

import (
	"reflect"
	"slices"
	"time"

	"github.com/posnet/posnet/node/types"
)

// fieldForger falsifies one field of each of its proposals. Half of the time it first sends the block for
// its next turn, with the false claim that a quorum has prevoted it.
type fieldForger struct {
	honest
	field string // one of proposalFields; empty: a random one each time
}

// proposalField is a field of a proposal or of its header.
type proposalField struct {
	name  string
	index []int // for reflect.Value.FieldByIndex
}

// proposalFields are found by reflection, so that the forger also falsifies fields that are added later.
var proposalFields = leafFields(reflect.TypeFor[types.Proposal](), "", nil)

func leafFields(t reflect.Type, prefix string, parent []int) (fields []proposalField) {
	for _, f := range reflect.VisibleFields(t) {
		index := slices.Concat(parent, f.Index)
		switch {
		case !f.IsExported():
		case f.Type.Kind() == reflect.Struct:
			fields = append(fields, leafFields(f.Type, prefix+f.Name+".", index)...)
		default:
			fields = append(fields, proposalField{prefix + f.Name, index})
		}
	}
	return fields
}

func (f fieldForger) handleSend(n *node, to int, message any) bool {
	p := n.ownProposal(to, message)
	if p == nil {
		return false
	}

	i := slices.IndexFunc(proposalFields, func(field proposalField) bool { return field.name == f.field })
	if i < 0 {
		i = n.w.rng.IntN(len(proposalFields))
	}
	forged := n.forge(p, proposalFields[i])

	if set := n.w.validatorSet(p.Height); set != nil && n.w.rng.IntN(2) == 0 {
		decoy := *forged
		decoy.Round = p.Round + uint32(set.Len())
		decoy.ValidRound = int64(p.Round)
		n.transmit(everyone, newRawMessage(n.sign(&decoy)))
	}
	n.transmit(everyone, newRawMessage(forged))
	return true
}

// forge returns a copy of a proposal with one false field. The signature is valid, unless that field is
// the signer or the signature.
func (n *node) forge(p *types.Proposal, field proposalField) *types.Proposal {
	forged := &types.Proposal{
		Height: p.Height, Round: p.Round, ValidRound: p.ValidRound, Header: p.Header,
		RecordIDs: slices.Clone(p.RecordIDs), Validator: p.Validator, Signature: p.Signature,
	}
	n.w.falsify(reflect.ValueOf(forged).Elem().FieldByIndex(field.index))

	if forged.Validator == p.Validator && forged.Signature == p.Signature {
		n.sign(forged)
	}
	return forged
}

// falsify changes a value.
func (w *Simulation) falsify(v reflect.Value) {
	const century = 100 * 365 * 24 * time.Hour

	switch value := v.Addr().Interface().(type) {
	case *types.Time:
		shifts := []time.Duration{-time.Minute, maxEngineDrift / 2, 2 * maxEngineDrift, century}
		*value = value.Add(shifts[w.rng.IntN(len(shifts))])
	case *types.PublicKey:
		other := w.Keys[w.rng.IntN(len(w.Keys))]
		if other == *value {
			other = types.PublicKey(w.unknownHash())
		}
		*value = other
	case *[]types.Hash:
		*value = append(*value, w.unknownHash())
	case *int64:
		*value++
	case *uint32, *uint64:
		v.SetUint(v.Uint() + 1 + w.rng.Uint64N(maxNodes))
	default: // an array of bytes
		v.Bytes()[w.rng.IntN(v.Len())] ^= 1
	}
}
