package nettest

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// minSilentBlocks is the number of blocks without its votes from which a validator counts as silent. A correct one can
// miss some, because the others decide without the slowest.
const minSilentBlocks = 10

// minVotingInterval is a time between blocks in which all validators can vote, even if no block waits for them.
const minVotingInterval = 20 * time.Millisecond

// voteWatch follows the votes that the peers of each validator have received. What it says itself is no evidence.
type voteWatch struct{ *view }

// observe adds the reports of this observation to the table.
func (w voteWatch) observe() {
	for i := range w.status.Nodes {
		n := &w.status.Nodes[i]
		n.VoteHeight = max(n.VoteHeight, toInt64(w.Ledger.Votes[n.Name]))
	}
}

// owesVotes reports whether a node has stake, and a peer that could report its votes.
func (w voteWatch) owesVotes(n *v1alpha1.TestedNode) bool {
	_, hasWitness := w.Ledger.Votes[n.Name]
	return hasWitness && n.Stake > 0 && n.Staking.State != v1alpha1.ValidatorBanned && !w.isOutrun()
}

// isOutrun reports whether one validator commits blocks alone, so fast that the others may only fetch them.
func (w voteWatch) isOutrun() bool {
	interval := w.Network.Spec.Consensus.MinBlockInterval
	isQuorum := func(n v1alpha1.TestedNode) bool { return n.Stake >= quorum.Needed(w.chain().totalWeight()) }

	return interval != nil && interval.Duration < minVotingInterval && slices.ContainsFunc(w.status.Nodes, isQuorum)
}

// lastOldHeight returns the height above which votes are new: that of the step's start, or of the command's exit.
func (w voteWatch) lastOldHeight() int64 {
	_, s := w.step()
	if exit := findCheck(w.status, func(c *v1alpha1.TestCheck) bool { return c.Name == checkSettlement }); exit != nil {
		return max(s.FromHeight, exit.Height)
	}
	return s.FromHeight
}

// findIssue describes a validator whose votes are missing in the current step; empty: they are not, or cannot come.
func (w voteWatch) findIssue(name string) string {
	n := w.row(name)
	current, _ := w.step()
	if !w.owesVotes(n) || n.VoteHeight > w.lastOldHeight() {
		return ""
	}

	for _, f := range current.faults {
		if f.Field != testfault.Wipe { // it may keep the votes away
			return ""
		}
	}

	// An idle chain needs no new votes. Then only earlier blocks can show that a validator is silent.
	hasNeverVoted := n.VoteHeight <= w.status.Steps[0].FromHeight && w.countUndisturbedBlocks() >= minSilentBlocks
	if forecastBlock(w.Network, w.test.load).isPrompt() || hasNeverVoted {
		return describeVotes(n)
	}
	return ""
}

// countUndisturbedBlocks returns the blocks of the steps before the first fault. It is 0 after an edit, which can
// add validators.
func (w voteWatch) countUndisturbedBlocks() (blocks int64) {
	isDisturbed := false
	for i, s := range w.status.Steps {
		if s.Generation > 0 {
			return 0
		}

		isDisturbed = isDisturbed || len(w.test.steps[i].faults) > 0
		if !isDisturbed {
			blocks += s.Height - s.FromHeight
		}
	}
	return blocks
}

// describeSilent describes a validator that runs and that no fault of the step names, but that has not voted for the
// newest blocks; empty: there is none.
func (w voteWatch) describeSilent() string {
	var newest int64
	for _, n := range w.status.Nodes {
		newest = max(newest, n.VoteHeight)
	}

	newest -= w.blocksInTransit()

	current, _ := w.step()
	for _, n := range w.status.Nodes {
		isSilent := n.VoteHeight == 0 && newest > 0 || n.VoteHeight+minSilentBlocks <= newest
		if isSilent && n.Responds && w.owesVotes(&n) && !current.hasFaultOf(n.Name) {
			return describeVotes(&n)
		}
	}
	return ""
}

// blocksInTransit returns how many blocks a near quorum can commit while the votes of a distant validator travel. These take two
// round trips if it must first fetch the block's records.
func (w voteWatch) blocksInTransit() int64 {
	spec := &w.Network.Spec
	interval := max(ptr.Deref(spec.Consensus.MinBlockInterval, metav1.Duration{}).Duration, time.Millisecond)

	return int64(2 * topology.Regions(spec).LongestRoundTrip() / interval)
}

func (s *step) hasFaultOf(node string) bool {
	for _, f := range s.faults {
		if f.Label(node) != "" {
			return true
		}
	}
	return false
}

func describeVotes(n *v1alpha1.TestedNode) string {
	text := fmt.Sprintf("no peer has received a prevote and a precommit of %s for a block", n.Name)
	if n.VoteHeight > 0 {
		text += fmt.Sprintf(" after height %d", n.VoteHeight)
	}
	return text
}

// summarize says whose votes were received in the current step.
func (w voteWatch) summarize() string {
	var unseen []string
	for _, n := range w.status.Nodes {
		if n.Stake > 0 && n.VoteHeight <= w.lastOldHeight() {
			unseen = append(unseen, n.Name)
		}
	}

	if len(unseen) == 0 {
		return "peers have received new votes of all validators"
	}
	return "no new votes could be required of " + testfault.ListNames(unseen)
}
