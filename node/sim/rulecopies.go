package sim

import (
	"fmt"
	"strings"
)

// ruleCopy names the place where the simulator has its own copy of a rule. A check that called the node's code would share
// its defects. So a user who changes a rule on purpose must change the copy too, and a failed check says where it is.
type ruleCopy string

// The copies that each simulation checks.
const (
	signingRule   ruleCopy = "checkSigned in node/sim/check.go"
	precommitRule ruleCopy = "checkBlockVote in node/sim/check.go"
	lockRule      ruleCopy = "checkLock in node/sim/check.go"
	clockRule     ruleCopy = "checkTime in node/sim/check.go"
	ledgerRule    ruleCopy = "apply in node/sim/reference.go"
	supplyRule    ruleCopy = "checkBalances in node/sim/reference.go"
	mintingRule   ruleCopy = "applyStaking in node/sim/staking.go"
	banRule       ruleCopy = "checkBan in node/sim/staking.go"
	oldDrawRule   ruleCopy = "checkOldDraw in node/sim/historycheck.go"
)

// The copies that only the tests of this package check.
const (
	evidenceRule   ruleCopy = "checkEvidence in node/sim/check.go"
	signStateLimit ruleCopy = "maxSignStateBytes in node/sim/check.go"
)

// failRule fails a run in which the nodes differ from the copy of a rule. The advice ends the first line of the message,
// because the states of the nodes can follow.
func (w *Simulation) failRule(rule ruleCopy, format string, args ...any) {
	message := fmt.Sprintf(format, args...)
	firstLine, _, _ := strings.Cut(message, "\n")

	w.fail("%s; if you changed this rule on purpose, also change %s%s", firstLine, rule, message[len(firstLine):])
}
