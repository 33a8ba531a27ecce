package shrink

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// failure is equal for tests that fail in the same way: they violate the same check, with the same kind of evidence,
// in the same state of the network. It ignores the cause, which lists events that a smaller test need not have.
type failure struct {
	check, description string

	evidence   string
	zeroInputs string // of an expression; they tell a halt from a slow chain, and often which operand is false

	hasQuorum, isIdle bool
}

func failureOf(s *v1alpha1.PosTestStatus) failure {
	c := testreport.FirstViolation(s)
	if c == nil {
		return failure{}
	}

	return failure{
		check: c.Name, description: c.Description, zeroInputs: c.ZeroInputs,
		evidence: pattern(c.Evidence, s.Nodes), hasQuorum: hasQuorum(s), isIdle: isIdle(s),
	}
}

// hasQuorum reports whether a quorum was connected at the end.
func hasQuorum(s *v1alpha1.PosTestStatus) bool {
	if len(s.Timeline) == 0 {
		return true
	}

	last := s.Timeline[len(s.Timeline)-1]
	return quorum.IsReached(uint64(last.ConnectedStake), uint64(last.TotalStake))
}

// isIdle reports whether the test ended in the longest pause of its step, and no builder rule asked for a block.
func isIdle(s *v1alpha1.PosTestStatus) bool {
	if len(s.Steps) == 0 {
		return false
	}

	pause := s.Network.Time.Sub(s.Network.BlockTime.Time)
	isBusy := func(n v1alpha1.TestedNode) bool { return n.Responds && n.Stake > 0 && n.Step != "idle" }

	return pause >= max(s.Steps[len(s.Steps)-1].MaxBlockTime.Duration, time.Second) &&
		!slices.ContainsFunc(s.Nodes, isBusy)
}

// pattern returns the main clause of a text without what varies with the size of a test: numbers, plurals and the
// names of nodes. It knows no phrase, and its result is compared only with others of the same process.
func pattern(text string, nodes []v1alpha1.TestedNode) string {
	if end := strings.IndexAny(text, ";("); end >= 0 {
		text = text[:end]
	}

	var words []string
	for word := range strings.FieldsSeq(text) {
		word = strings.TrimFunc(word, unicode.IsPunct)
		isNode := slices.ContainsFunc(nodes, func(n v1alpha1.TestedNode) bool { return n.Name == word })
		if !isNode && !strings.ContainsFunc(word, unicode.IsDigit) {
			words = append(words, strings.TrimSuffix(word, "s"))
		}
	}
	return strings.Join(words, " ")
}
