package screen

import (
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

// jailLines returns the remaining term of each jailed validator.
func (m Model) jailLines() []string {
	var terms []string
	for _, v := range m.snap.Status.ValidatorStatuses {
		if v.Staking.State == v1alpha1.ValidatorJailed {
			terms = append(terms, v.Name+" "+jailTerm(v.Staking, m.snap.Status.Height))
		}
	}

	return m.wrapMessage(warningStyle, strings.Join(terms, " "))
}

func jailTerm(s v1alpha1.ValidatorStaking, height int64) string {
	left := s.JailedUntil - 1 - height // the block JailedUntil can already include the return

	switch {
	case s.OwnStake == 0 && s.DelegatedStake == 0:
		return "is jailed forever, because all its stake was slashed."
	case left > 0:
		return "is jailed for " + printable.Count(left, "more block") + "."
	}
	return "has served its jail term, and returns once it runs and has caught up."
}
