package staking

import "github.com/posnet/posnet/node/types"

// Encoded sizes in bytes. They limit what a decoder allocates by the size of its input.
const (
	rateBytes         = 8 + len(Shares{})
	rateChangeBytes   = 8 + 2*rateBytes
	depositBatchBytes = 8 + 8 + rateBytes
	weightChangeBytes = len(types.PublicKey{}) + 4 + 8 + 8 // without the name
	maxWordBytes      = 32                                 // of a kind or a reason
	maxSlashedBatches = 1 << 30                            // a validator has up to one batch for each unbonding block
)

// Encode appends the form in which nodes store the event.
func (e *Event) Encode(to *types.Encoder) {
	to.Bytes([]byte(e.Kind))
	to.Bytes([]byte(e.Reason))
	to.Fixed(e.Validator[:])
	to.Bytes([]byte(e.Name))
	for _, n := range [...]uint64{e.Amount, e.Percent, e.Due, e.Offense} {
		to.Uint64(n)
	}

	to.Fixed(e.Account[:])
	e.Before.encode(to)

	switch e.Kind {
	case EventSlash:
		e.Slash.encode(to)
	case EventWeights:
		encodeList(to, e.Weights, (*WeightChange).encode)
	}
}

// Decode reads the output of Encode. The decoder has the error.
func (e *Event) Decode(from *types.Decoder) {
	e.Kind = EventKind(from.Bytes(maxWordBytes))
	e.Reason = Reason(from.Bytes(maxWordBytes))
	from.Fixed(e.Validator[:])
	e.Name = string(from.Bytes(types.MaxNameBytes))
	for _, n := range [...]*uint64{&e.Amount, &e.Percent, &e.Due, &e.Offense} {
		*n = from.Uint64()
	}

	from.Fixed(e.Account[:])
	e.Before.decode(from)

	switch e.Kind {
	case EventSlash:
		e.Slash = new(Slash)
		e.Slash.decode(from)
	case EventWeights:
		e.Weights = decodeList(from, weightChangeBytes, 2*types.MaxValidators, (*WeightChange).decode)
	}
}

func encodeList[T any](to *types.Encoder, list []T, encode func(*T, *types.Encoder)) {
	to.Uint32(uint32(len(list)))
	for i := range list {
		encode(&list[i], to)
	}
}

func decodeList[T any](from *types.Decoder, itemBytes, limit int, decode func(*T, *types.Decoder)) (list []T) {
	for i := range from.Count(itemBytes, limit) {
		list = append(list, *new(T))
		decode(&list[i], from)
	}

	return list
}

func (p *Position) encode(to *types.Encoder) {
	to.Fixed(p.shares[:])
	to.Uint64(p.deposit)
	to.Uint64(p.depositEpoch)
	encodeList(to, p.exits, func(e *exit, to *types.Encoder) {
		to.Uint64(e.Epoch)
		to.Fixed(e.Shares[:])
	})
}

func (p *Position) decode(from *types.Decoder) {
	from.Fixed(p.shares[:])
	p.deposit = from.Uint64()
	p.depositEpoch = from.Uint64()
	p.exits = decodeList(from, 8+len(Shares{}), maxExits, func(e *exit, from *types.Decoder) {
		e.Epoch = from.Uint64()
		from.Fixed(e.Shares[:])
	})
}

func (s *Slash) encode(to *types.Encoder) {
	to.Uint64(s.openEpoch)
	s.pool.encode(to)
	encodeList(to, s.exits, (*rateChange).encode)
	encodeList(to, s.deposits, func(d *depositBatch, to *types.Encoder) {
		to.Uint64(d.epoch)
		to.Uint64(d.tokens)
		d.rate.encode(to)
	})
}

func (s *Slash) decode(from *types.Decoder) {
	s.openEpoch = from.Uint64()
	s.pool.decode(from)
	s.exits = decodeList(from, rateChangeBytes, maxSlashedBatches, (*rateChange).decode)
	s.deposits = decodeList(from, depositBatchBytes, maxSlashedBatches, func(d *depositBatch, from *types.Decoder) {
		d.epoch = from.Uint64()
		d.tokens = from.Uint64()
		d.rate.decode(from)
	})
}

func (c *rateChange) encode(to *types.Encoder) {
	to.Uint64(c.epoch)
	c.before.encode(to)
	c.after.encode(to)
}

func (c *rateChange) decode(from *types.Decoder) {
	c.epoch = from.Uint64()
	c.before.decode(from)
	c.after.decode(from)
}

func (p *pool) encode(to *types.Encoder) {
	to.Uint64(p.Tokens)
	to.Fixed(p.Shares[:])
}

func (p *pool) decode(from *types.Decoder) {
	p.Tokens = from.Uint64()
	from.Fixed(p.Shares[:])
}

func (w *WeightChange) encode(to *types.Encoder) {
	to.Fixed(w.Validator[:])
	to.Bytes([]byte(w.Name))
	to.Uint64(w.Previous)
	to.Uint64(w.Weight)
}

func (w *WeightChange) decode(from *types.Decoder) {
	from.Fixed(w.Validator[:])
	w.Name = string(from.Bytes(types.MaxNameBytes))
	w.Previous = from.Uint64()
	w.Weight = from.Uint64()
}
