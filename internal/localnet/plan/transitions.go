package plan

import (
	"slices"

	"github.com/posnet/posnet/internal/nettest"
)

// maxTransitions is the number of exits and starts that are kept of a node: far more than fit between two polls.
const maxTransitions = 32

// AddTransition returns a new list with the newest exits and starts of a node.
func AddTransition(list []nettest.Transition, t nettest.Transition) []nettest.Transition {
	return slices.Concat(list[max(0, len(list)+1-maxTransitions):], []nettest.Transition{t})
}
