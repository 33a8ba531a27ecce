package plan

import (
	"slices"

	"github.com/posnet/posnet/controllers/testrun"
)

// maxTransitions is the number of exits and starts that are kept of a node: far more than fit between two polls.
const maxTransitions = 32

// AddTransition returns a new list with the newest exits and starts of a node.
func AddTransition(list []testrun.Transition, t testrun.Transition) []testrun.Transition {
	return slices.Concat(list[max(0, len(list)+1-maxTransitions):], []testrun.Transition{t})
}
