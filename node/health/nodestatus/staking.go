package nodestatus

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

// ExplainAwaited says why changes of stake wait for the validators with these names. It is empty without names.
func ExplainAwaited(names []string) string {
	if len(names) == 0 {
		return ""
	}

	return "changes of stake wait for " + strings.Join(names, ", ") +
		" to sign: the validators that sign would have no quorum under the new weights"
}

// FormatEpochEnd returns the block that ends the epoch, which is uncertain once it is late.
func FormatEpochEnd(height, delay uint64) string {
	if delay > 0 {
		return fmt.Sprintf("block %d at the earliest", height)
	}

	return fmt.Sprintf("block %d", height)
}

// HasActiveValidator reports whether a validator is neither jailed, banned nor removed. Without one, the last
// validator keeps its weight indefinitely.
func HasActiveValidator(s *message.Staking) bool {
	return slices.ContainsFunc(s.Validators, func(v message.StakingValidator) bool {
		return v.State == message.ValidatorActive
	})
}

// ExplainUnconfirmed says why committed edits, joins or removals do not count yet. It is empty if none waits for the
// signers of a block. s is nil on a network without staking.
func ExplainUnconfirmed(s *message.Staking) string {
	if s == nil {
		return ""
	}

	var names []string
	for _, v := range s.Validators {
		if v.Unconfirmed && (v.State == message.ValidatorActive || v.State == message.ValidatorRemoved) {
			names = append(names, v.Name)
		}
	}

	switch {
	case len(names) == 0 || !HasActiveValidator(s):
		return ""
	case len(s.Awaited) == 0:
		return "the new stake of " + strings.Join(names, ", ") + " waits for the signers of the next block"
	}

	return "the new stake of " + strings.Join(names, ", ") + " does not count yet; " + ExplainAwaited(s.Awaited)
}
