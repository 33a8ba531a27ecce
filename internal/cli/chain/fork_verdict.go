package chain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// comparison is the result of comparing the head of each node with the block of that height in the longest chain.
type comparison struct {
	longest   string
	agreeing  []string
	differing []message.Status
	exited    []string // nodes whose last process has ended because their peers have another chain
}

// areComparable reports whether two nodes must have the same blocks. During a reset or a revert, one can still have the
// chain that the other has left.
func areComparable(a, b message.Status) bool {
	hasBlocks := a.Height > 0 && b.Height > 0

	return hasBlocks && a.NetworkID == b.NetworkID && a.Reverts == b.Reverts
}

// add takes a node, and the hash that the longest chain has at the height of its head.
func (c *comparison) add(node message.Status, expected types.Hash) {
	if node.HeadHash == expected {
		c.agreeing = append(c.agreeing, node.Name)
	} else {
		c.differing = append(c.differing, node)
	}
}

// forkError returns nil if no fork was found. command writes a command line for the network.
func (c *comparison) forkError(validators []message.Validator, command func(args ...string) string) error {
	var outsiders, heads, findings []string
	for _, node := range c.differing {
		outsiders = append(outsiders, node.Name)
		heads = append(heads, fmt.Sprintf("%s at height %d", node.Name, node.Height))
	}
	if len(heads) > 0 {
		findings = append(findings, fmt.Sprintf("%s has other blocks than %s", c.longest, strings.Join(heads, ", ")))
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
	if name, isAlone := c.loneNode(outsiders); isAlone && hasQuorumWithout(validators, name) {
		remedy = fmt.Sprintf("to give %s the chain of the others, run \"%s\"\n%s", name, command("fault", "wipe", name), remedy)
	}
	return fmt.Errorf("the chain has forked: %s\n%s", strings.Join(findings, "; "), remedy)
}

// loneNode returns the node that is alone on its side of a fork, if several are on the other.
func (c *comparison) loneNode(outsiders []string) (name string, isAlone bool) {
	switch {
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
