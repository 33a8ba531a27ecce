package equivocation

import "github.com/posnet/posnet/node/types"

// A validator that equivocates at every height must neither fill the disk nor displace the evidence against
// others. The limits apply to votes and to proposals separately.
const (
	// MaxPerValidator is the number of stored pieces of evidence against one validator.
	MaxPerValidator = 10
	// MaxStored is the number of stored pieces in all.
	MaxStored = MaxPerValidator * types.MaxValidators
)

// Slot identifies an equivocation.
type Slot struct {
	Validator types.PublicKey
	Height    uint64
	Round     uint32
	Kind      types.VoteKind // 0 for proposals
}

// Admit reports whether to store a new piece of evidence, and the index of the piece that it replaces, or -1.
//
// At a limit, evidence of a greater height replaces the validator's oldest. So the store shows whether a
// validator still equivocates, and the validator causes at most one write per height.
func Admit[E any](stored []E, evidence *E, slotOf func(*E) Slot) (replaces int, ok bool) {
	slot := slotOf(evidence)
	count := 0
	oldest := -1
	isNewest := true

	for i := range stored {
		other := slotOf(&stored[i])
		if other == slot {
			return -1, false
		}
		if other.Validator != slot.Validator {
			continue
		}

		count++
		isNewest = isNewest && slot.Height > other.Height
		if oldest < 0 || other.Height < slotOf(&stored[oldest]).Height {
			oldest = i
		}
	}

	if count < MaxPerValidator && len(stored) < MaxStored {
		return -1, true
	}
	return oldest, oldest >= 0 && isNewest
}
