package staking

import (
	"math/big"
	"math/bits"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/types"
)

// CheckEvidence checks that the next block can punish a validator for signing twice at a height.
func (s *State) CheckEvidence(validator types.PublicKey, offense uint64) error {
	const field = "doubleSign"

	switch v, next := s.find(validator), s.height+1; {
	case v == nil:
		return reject(field, "is of %s, which is not a validator of this network", validator.Short())
	case v.BannedAt != 0:
		return reject(field, "is of %s, which was already banned at height %d", v.name, v.BannedAt)
	case offense > next:
		return reject(field, "is of height %d, which is after this block's height %d", offense, next)
	case next-offense > s.params.UnbondingBlocks:
		return reject(field, "is of height %d: evidence expires after %d blocks", offense, s.params.UnbondingBlocks)
	case v.VotesFrom == 0 || offense < v.VotesFrom || v.VotesUntil != 0 && offense >= v.VotesUntil:
		return reject(field, "is of height %d, at which %s was not in the validator set", offense, v.name)
	}

	return nil
}

// Ban slashes and bans a validator that signed twice at a height. The caller has verified the signatures
// in the record with the id evidence.
func (b *Block) Ban(validator types.PublicKey, offense uint64, evidence types.Hash) error {
	if err := b.CheckEvidence(validator, offense); err != nil {
		return err
	}

	v := b.find(validator)
	b.slash(v, offense, b.params.DoubleSign.SlashPercent, ReasonDoubleSign)

	b.keepIfLast(v)
	v.BannedAt = b.height + 1
	v.Evidence = evidence
	v.JailedUntil = 0

	b.emit(v, Event{Kind: EventBan, Reason: ReasonDoubleSign, Offense: offense})
	return nil
}

// keepIfLast keeps the set from becoming empty in version 2. In version 3, no signers confirm an empty set.
func (b *Block) keepIfLast(v *validator) { v.Kept = !b.Confirms() && b.isLast(v) }

// slash burns a percentage of the pool, and of the unbondings that still voted at the offense.
func (b *Block) slash(v *validator, offense, percent uint64, reason Reason) {
	if percent == 0 {
		return
	}

	rates := b.ratesAtRisk(v, offense)

	var burned uint64
	for i := range rates.exits {
		at := batchKey{v.key, rates.exits[i].epoch}
		sum := b.batches.get(at)
		sum.ExitRate = pool{Tokens: sum.unbonding(), Shares: sum.Exits}
		burned += sum.ExitRate.burn(percent)
		b.putBatch(at, sum)
		rates.exits[i].after = sum.ExitRate
	}
	v.Unbonding -= burned

	burned += v.Pool.burn(percent)
	rates.pool.after = v.Pool
	v.updateWeight()
	v.Slashed += burned
	b.burned += burned

	event := Event{Kind: EventSlash, Reason: reason, Amount: burned, Percent: percent, Slash: rates}
	if reason == ReasonDoubleSign {
		event.Offense = offense
	}
	b.emit(v, event)
}

// ratesAtRisk returns the rates before a slash: of the pool, and of the batches that share its loss.
func (s *State) ratesAtRisk(v *validator, offense uint64) *Slash {
	rates := &Slash{openEpoch: s.EpochEnd(), pool: rateChange{before: v.Pool}}

	for at, sum := range s.batches.from(batchKey{Validator: v.key}) {
		if at.Validator != v.key || !s.hasEnded(at.Epoch) {
			break
		}

		// The exits of an epoch vote for the last time one height after its end.
		if !sum.Exits.isZero() && offense < s.endHeight(at)+quorum.WeightDelay {
			rates.exits = append(rates.exits, rateChange{epoch: at.Epoch, before: sum.ExitRate})
		}
		if sum.Deposits > 0 && !sum.Refused {
			rates.deposits = append(rates.deposits, depositBatch{at.Epoch, sum.Deposits, sum.DepositRate})
		}
	}

	return rates
}

// window has the newest blocks that counted for the uptime of a validator. It counts blocks and not
// time, so a halt jails no validator.
type window struct {
	blocks uint64
	// absences is a big-endian integer with a 1 for each missed block, the newest in bit 0. It is empty for
	// a reliable validator, whose entry then does not change.
	absences string
}

func (w *window) add(signed bool, size uint64) {
	w.blocks = min(w.blocks+1, size)

	n := new(big.Int).SetBytes([]byte(w.absences))
	n.Lsh(n, 1)
	n.SetBit(n, int(size), 0)
	if !signed {
		n.SetBit(n, 0, 1)
	}

	w.absences = string(n.Bytes())
}

func (w *window) signed() uint64 {
	signed := w.blocks
	for _, b := range []byte(w.absences) {
		signed -= uint64(bits.OnesCount8(b))
	}

	return signed
}

// CountBlock adds the block to the windows, and jails. present has the validators of the parent: true for those
// that signed it or are excused.
func (b *Block) CountBlock(proposer types.PublicKey, present map[types.PublicKey]bool) {
	if b.Confirms() {
		b.noteAbsences(proposer, present)
	}

	for i := range b.validators {
		v := &b.validators[i]
		if signed, isMember := present[v.key]; isMember && v.isCounted() {
			b.countSignature(v, signed)
		}
	}
}

func (v *validator) isCounted() bool { return v.status() == Active && !v.Maintenance }

// countSignature jails a validator that has signed too little of a full window.
func (b *Block) countSignature(v *validator, signed bool) {
	rule := b.params.Downtime
	v.window.add(signed, rule.WindowBlocks)
	if v.window.blocks < rule.WindowBlocks || 100*v.window.signed() >= rule.MinSignedPercent*rule.WindowBlocks {
		return
	}
	if b.Confirms() && !b.isAccused(v) {
		return
	}

	b.slash(v, b.height, rule.SlashPercent, ReasonDowntime)
	b.keepIfLast(v)
	v.JailedUntil = b.height + 1 + rule.JailBlocks
	b.emit(v, Event{Kind: EventJail, Reason: ReasonDowntime, Due: v.JailedUntil})
}

// CheckUnjail checks that the next block can unjail a validator.
func (s *State) CheckUnjail(validator types.PublicKey) error {
	switch v := s.find(validator); {
	case v == nil:
		return unknownValidator(validator)
	case v.status() != Jailed:
		return reject("validator", "is %s, which is %s: only a jailed validator can unjail", v.name, v.status())
	case v.Pool.isWiped():
		return reject("validator", "is %s, whose pool was slashed to zero: replace it with a new validator", v.name)
	case s.height+1 < v.JailedUntil:
		return reject("validator", "is %s, which is jailed until height %d: try again then", v.name, v.JailedUntil)
	}

	return nil
}

// Unjail returns a validator to the set, with an empty window.
func (b *Block) Unjail(validator types.PublicKey) error {
	if err := b.CheckUnjail(validator); err != nil {
		return err
	}

	v := b.find(validator)
	v.activate()
	b.emit(v, Event{Kind: EventReturn, Reason: ReasonUnjail})
	return nil
}

func (v *validator) activate() {
	v.JailedUntil = 0
	v.ReturnAt = 0
	v.Kept = false
	v.window = window{}
	v.AbsentSince = 0
	v.updateWeight()
}
