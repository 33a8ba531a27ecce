package screen

import (
	"fmt"
	"math"
	"regexp"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/watch"
)

const (
	quorumBarWidth = 30
	// A problem gets this part of the rows, so that its advice fits into 80 by 24 characters.
	problemRowsDivisor = 4
	minProblemRows     = 2
	// shareTolerance is the difference between two shares from which they look inconsistent.
	shareTolerance = 0.005
)

// stakesOfQuorum matches the stakes in the message of a condition. Its other numbers are heights or parts of names.
var stakesOfQuorum = regexp.MustCompile(`\d+ of a total stake of \d+`)

// quorum returns the online stake with a bar, which has a mark at the quorum.
func (m Model) quorum() string {
	s := m.snap.Status
	needed := quorum.Needed(s.TotalStake)
	text := fmt.Sprintf("%s of %s stake online, %s needed",
		formatStake(s.OnlineStake), formatStake(s.TotalStake), formatStake(needed))

	width := min(quorumBarWidth, m.width-len(text)-2*columnGap)
	if s.OnlineStake < needed {
		text = errorStyle.Render(text)
	}
	if width < minBarWidth {
		return text
	}

	share := bar{value: float64(s.OnlineStake), mark: float64(needed)}

	return text + spaces(columnGap) + renderBar(share, float64(s.TotalStake), width)
}

// problemLines returns the lines of the most severe problem, if there is one.
func (m Model) problemLines() []string {
	text, _ := worstCondition(m.snap)

	return m.wrapMessage(phaseStyle(m.snap.Status.Phase), stakesOfQuorum.ReplaceAllStringFunc(text, groupNumbers))
}

// newProblemLines is like problemLines, but does not repeat the summary. If that explains a halt, it says how to end the halt.
func (m Model) newProblemLines() []string {
	if !lacksStake(m.snap) {
		return m.problemLines()
	}

	advice := "The chain continues when enough validators are back."
	hasStoppedNode := slices.ContainsFunc(m.snap.Nodes, func(n watch.Node) bool { return n.Stopped })
	if hasStoppedNode && m.snap.Head.Faults == nil { // a fault starts its nodes when it ends
		advice = "To continue, select a stopped validator and press s."
	}
	return m.wrapMessage(warningStyle, advice)
}

// lacksStake reports whether the most severe problem is a halt that the online stake explains.
func lacksStake(s *watch.Snapshot) bool {
	problem, _ := worstCondition(s)
	isTooLittle := s.Status.OnlineStake < quorum.Needed(s.Status.TotalStake)

	return s.Status.Phase == v1alpha1.PhaseHalted && isTooLittle && stakesOfQuorum.MatchString(problem)
}

// isStall reports whether a node warns that it commits no blocks. Each node does so repeatedly during a halt.
func isStall(w logs.Warning) bool { return w.Record != nil && w.Record.Message == stallMessage }

// averageNote explains the column EXPECTED if it does not match the column STAKE.
func (m Model) averageNote() []string {
	if m.height < minSpacedHeight {
		return nil
	}

	var sum float64 // guests have the rest
	for _, share := range m.snap.Shares {
		sum += share.Expected
	}

	for _, v := range m.snap.Status.ValidatorStatuses {
		current := sum * float64(v.EffectiveStake) / float64(m.snap.Status.TotalStake)
		if !v.FullNode && math.Abs(m.snap.Shares[v.Name].Expected-current) > shareTolerance {
			const note = "   Stakes have changed: EXPECTED and DRAWN are averages over the whole chain."
			return []string{faintStyle.Render(note)}
		}
	}

	return nil
}
