package conditions

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/types"
)

// A status is derived in two stages. The facts follow from the observation and the previous status. The conclusions follow
// from the facts: each is computed by a method of facts, so that it cannot read another conclusion, and their order is irrelevant.

// evaluation is the common input of all checks: the facts, and the conclusions from them.
type evaluation struct {
	*facts

	startingNodes    []string // that a change has started, and that are not up yet
	progress         string   // Observation.Progress, completed by what staking, starting nodes and links wait for
	staysHalted      bool     // the quorum was lost, and the nodes that respond may know only earlier stakes
	stallMessage     string   // why no block is committed; empty: blocks are
	forkMessage      string   // which validators have different blocks, and what to do; empty: none
	acknowledgedFork string   // the same up to the acknowledged height
}

func evaluate(o Observation, previous v1alpha1.PosNetworkStatus) *evaluation {
	f := gatherFacts(o, previous)
	starting := f.findStartingNodes(previous.ValidatorStatuses)
	acknowledgedFork, fork := findForks(o)

	// The control loop has the most specific message.
	progress := cmp.Or(f.progressWithStaking(), describeStarts(starting), f.describeLinkChange())

	return &evaluation{
		facts:            f,
		startingNodes:    starting,
		progress:         progress,
		staysHalted:      f.hadLostQuorum && !f.replacesHead(previous.Height),
		stallMessage:     cmp.Or(f.findHalt(), f.findIsolation(), f.findStall()),
		forkMessage:      fork,
		acknowledgedFork: acknowledgedFork,
	}
}

// findStall returns why the chain does not progress although a quorum is online: nodes with more
// than a third of the stake have worked on the same block for too long.
func (f *facts) findStall() string {
	if f.StallTimeout == 0 || f.head == nil || !f.isQuorum(f.onlineStake) {
		return ""
	}
	var stake uint64
	for i := range f.Nodes {
		n := &f.Nodes[i]
		if n.Status == nil {
			continue
		}
		if !n.WorkingSince.IsZero() && f.Time.Sub(n.WorkingSince) > f.StallTimeout {
			stake += f.stakes.stakeOf(n)
		}
	}
	if !quorum.ExceedsThird(stake, f.stakes.total) {
		return ""
	}
	return fmt.Sprintf("no block was committed for more than %s; height %d is in round %d",
		f.StallTimeout, f.head.Status.Height+1, f.head.Status.Round)
}

// findForks compares the block hashes of all nodes. It returns a fork up to the acknowledged
// height, and one above it.
func findForks(o Observation) (known, fork string) {
	type block struct {
		hash types.Hash
		node string
	}
	blocks := map[uint64]block{}
	for _, n := range o.Nodes {
		hashes := n.BlockHashes()
		for _, height := range slices.Backward(slices.Sorted(maps.Keys(hashes))) {
			other, isKnown := blocks[height]
			switch {
			case !isKnown:
				blocks[height] = block{hashes[height], n.Name}
			case other.hash == hashes[height]:
			case height <= o.AcknowledgedHeight:
				known = fmt.Sprintf("%s and %s have different blocks at height %d", other.node, n.Name, height)
			case fork == "":
				fork = fmt.Sprintf("%s and %s have different blocks at height %d%s", other.node, n.Name, height, forkRemedy(o, height))
			}
		}
	}
	return known, fork
}

// forkRemedy returns the end of the message about a fork. Only a cluster has annotations, and a command of its own.
func forkRemedy(o Observation, height uint64) string {
	if isInCluster := o.Command != ""; !isInCluster {
		return ""
	}

	return fmt.Sprintf(": replace the validator that differs from the others, or acknowledge it with the annotation %s=%d",
		v1alpha1.AnnotationAcknowledgedDivergence, height)
}

// BlockHashes returns the hashes that the node reported, by height.
func (n *Node) BlockHashes() map[uint64]types.Hash {
	out := maps.Clone(n.Blocks)
	if out == nil {
		out = map[uint64]types.Hash{}
	}
	for _, w := range n.Winners {
		out[w.Height] = w.Hash
	}
	if n.Status != nil {
		out[n.Status.Height] = n.Status.HeadHash
	}
	return out
}

// isServing reports whether the chain makes progress whenever there is something to commit.
func (e *evaluation) isServing() bool {
	return !e.Hibernated && e.forkMessage == "" && e.stallMessage == "" && e.isQuorum(e.caughtUpStake)
}
