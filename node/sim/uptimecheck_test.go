package sim

import (
	"slices"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// uptimeChecker checks that outsiders cannot get a member of the core jailed or slashed. Only the faults before the
// recovery of the core can: then its own proposers have found the member absent.
type uptimeChecker struct {
	w *Simulation

	hasOutsiderCounted bool // a block of an outsider has counted since the recovery

	// By node:
	status []staking.Status
	// untilClean is the number of counted blocks after which its window has no absence that the core has listed.
	untilClean []uint64
}

func newUptimeChecker(w *Simulation) uptimeChecker {
	return uptimeChecker{
		w:          w,
		status:     make([]staking.Status, len(w.nodes)),
		untilClean: make([]uint64, len(w.nodes)),
	}
}

// checkBlock checks the newest block of the reference.
func (c *uptimeChecker) checkBlock(block *types.Block, firstDrawn types.PublicKey, hasRecovered bool) {
	w := c.w
	if w.pools() == nil {
		return
	}

	signers := block.Records[0]
	switch {
	case block.Header.Winner != firstDrawn:
	case signers.Certificate != nil:
		c.count(signers, firstDrawn, hasRecovered)
	case c.hasOutsiderCounted && w.isCoreKey(firstDrawn):
		w.failRule(uptimeRule, "the blocks of outsiders count for the uptime, but block %d of the core does not", block.Header.Height)
	}

	for _, n := range w.nodes {
		v, _ := w.pools().Validator(n.key)
		isNew := v.Status != c.status[n.index]
		c.status[n.index] = v.Status

		if isNew && v.Status == staking.Jailed && !n.outside && c.untilClean[n.index] == 0 {
			w.failRule(uptimeRule, "outsiders have jailed %s, a member of the core, at height %d%s",
				n.name, block.Header.Height, w.nodeStates())
		}
	}
}

// count applies a signers record that counts for the uptime.
func (c *uptimeChecker) count(signers *types.Record, proposer types.PublicKey, hasRecovered bool) {
	w := c.w
	if hasRecovered && !w.isCoreKey(proposer) {
		c.hasOutsiderCounted = true
	}

	for _, n := range w.nodes {
		v, _ := w.pools().Validator(n.key)
		if _, votes := w.validatorSet(signers.Height).Find(n.key); !votes || v.Maintenance {
			continue
		}

		c.untilClean[n.index] -= min(1, c.untilClean[n.index])
		if n.outside || !w.isCoreKey(proposer) || isListed(signers, n.key) {
			continue
		}

		c.untilClean[n.index] = w.Engines.staking.Downtime.WindowBlocks
		if hasRecovered {
			w.failRule(uptimeRule, "the core lists its member %s as absent at height %d%s", n.name, signers.Height, w.nodeStates())
		}
	}
}

func isListed(signers *types.Record, key types.PublicKey) bool {
	signed := func(s types.CertificateSignature) bool { return s.Validator == key }
	return slices.ContainsFunc(signers.Certificate.Signatures, signed) || slices.Contains(signers.Excused, key)
}
