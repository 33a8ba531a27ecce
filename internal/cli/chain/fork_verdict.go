package chain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// comparison is the result of comparing the head of each node with the block of that height in a longer chain.
type comparison struct {
	longest    string
	agreeing   []string // with the longest chain
	differing  []difference
	exited     []string // nodes whose last process has ended because their peers have another chain
	uncompared []string // online nodes, for lack of a response

	unaware map[string]*message.Status // nodes whose programs do not know regions or bandwidths

	validators []message.Validator // of the longest chain, if there is a fork
}

// difference is a node whose head is not in the chain of another.
type difference struct {
	node   string
	height uint64
	other  string
}

// areComparable reports whether a longer chain must have the head of a node. During a reset or a revert, one can still have
// the chain that the other has left.
func areComparable(node, longer message.Status) bool {
	hasHeight := node.Height > 0 && node.Height >= min(longer.EarliestHeight, longer.Height)

	return hasHeight && node.NetworkID == longer.NetworkID && node.Reverts == longer.Reverts
}

// add takes a node, and the hash that another one has at the height of its head.
func (c *comparison) add(node message.Status, other string, expected types.Hash) {
	switch {
	case node.HeadHash != expected:
		c.differing = append(c.differing, difference{node: node.Name, height: node.Height, other: other})
	case other == c.longest || slices.Contains(c.agreeing, other):
		c.agreeing = append(c.agreeing, node.Name)
	}
}

// unknownError returns nil if all online nodes were compared.
func (c *comparison) unknownError() error {
	if len(c.uncompared) == 0 {
		return nil
	}
	return usage.Unknown(fmt.Errorf("cannot compare the chain of %s with the others, because a node does not respond: try again",
		strings.Join(c.uncompared, ", ")))
}

// forkError returns nil if no fork was found. command writes a command line for the network.
func (c *comparison) forkError(command func(args ...string) string) error {
	var outsiders, findings []string
	for _, d := range c.differing {
		outsiders = append(outsiders, d.node)
		findings = append(findings, fmt.Sprintf("%s has other blocks than %s at height %d", d.other, d.node, d.height))
	}

	for _, name := range c.exited {
		hasRecovered := name == c.longest || slices.Contains(c.agreeing, name)
		if hasRecovered {
			continue
		}

		findings = append(findings, name+" keeps exiting, because its peers have another chain")
		if !slices.Contains(outsiders, name) {
			outsiders = append(outsiders, name)
		}
	}

	if len(findings) == 0 {
		return nil
	}

	remedy := fmt.Sprintf(`to start a new chain, run "%s"`, command("reset"))
	if name, isAlone := c.loneNode(outsiders); isAlone && hasQuorumWithout(c.validators, name) {
		wipe := command("fault", "wipe", name, "--yes")
		remedy = fmt.Sprintf("to replace the blocks of %s with those of the others, run \"%s\"\n%s", name, wipe, remedy)
	}
	return fmt.Errorf("the chain has forked: %s\n%s", strings.Join(findings, "; "), remedy)
}

// loneNode returns the node that is alone on its side of a fork, if several are on the other.
func (c *comparison) loneNode(outsiders []string) (name string, isAlone bool) {
	isIndirect := func(d difference) bool { return d.other != c.longest }

	switch {
	case slices.ContainsFunc(c.differing, isIndirect): // the longest chain could be on either side
		return "", false
	case len(outsiders) == 1 && len(c.agreeing) > 0:
		return outsiders[0], true
	case len(outsiders) > 1 && len(c.agreeing) == 0 && len(c.exited) == 0:
		return c.longest, true
	}
	return "", false
}

// hasQuorumWithout reports whether the other validators can restore a node after a wipe.
func hasQuorumWithout(validators []message.Validator, name string) bool {
	var others, total uint64
	for _, v := range validators {
		total += v.EffectiveStake
		if v.Name != name {
			others += v.EffectiveStake
		}
	}
	return quorum.IsReached(others, total)
}
