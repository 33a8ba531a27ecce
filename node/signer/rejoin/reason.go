package rejoin

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/internal/pacing"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

const (
	// suspensionLogDelay is how long a validator waits for peers before it logs why. The nodes of a
	// new network usually start within this time.
	suspensionLogDelay = 10 * time.Second
	// progressTimeout is how long a validator must get no first report of a peer before it logs why it waits. A hundred validators on one
	// host need more than suspensionLogDelay to connect. Usually all peers that run have reported after three seconds, and
	// then this timeout delays no warning.
	progressTimeout = suspensionLogDelay - 3*time.Second
	// maxNamedPeers limits the names in a warning, so that it fits a status line.
	maxNamedPeers = 3
)

// explanation is why a validator does not vote, or not in all rounds.
type explanation struct {
	text        string
	isSuspended bool // when it was made
}

// Reason returns why this validator did not vote at the last call of Explain, or "" if that no longer holds. Any
// goroutine may call it.
func (g *Guard) Reason() string {
	if reason := g.reason.Load(); reason != nil && reason.isSuspended == g.Suspended() {
		return reason.text
	}
	return ""
}

// Explain publishes why this validator does not vote. It logs each new reason, except while the awaited peers keep arriving.
func (g *Guard) Explain() {
	reason := g.suspensionReason()
	g.reason.Store(&explanation{text: reason, isSuspended: g.Suspended()})
	if !g.Suspended() {
		return
	}

	if reports := g.Peers.CountReported(); reports > g.reports {
		g.reports, g.lastReportAt = reports, g.Uptime()
	}

	if reason != "" && reason != g.loggedReason && g.isStuck() {
		g.loggedReason = reason
		g.Logger.Warn("voting is suspended", "reason", reason)
	}
}

// isStuck reports whether no further peer can be expected soon. A large network gets more time only while some dials
// have neither succeeded nor failed: they wait for an overloaded host.
func (g *Guard) isStuck() bool {
	mesh := g.Mesh()
	isPending := func(p p2p.PeerInfo) bool { return !p.Up && !p.Disconnected && p.LastError == "" }

	timeout := progressTimeout
	if slices.ContainsFunc(mesh, isPending) {
		timeout *= time.Duration(pacing.Factor(len(mesh)))
	}

	return g.Uptime() >= max(suspensionLogDelay, g.lastReportAt+timeout)
}

// suspensionReason returns why a validator does not vote, or not in all rounds. It is empty for other nodes, unless
// they may be validators in blocks that they have lost.
func (g *Guard) suspensionReason() string {
	validators := g.Chain.Next().Validators
	if _, isValidator := validators.Find(g.Self); !isValidator && !g.MayHaveLostChain() {
		return ""
	}
	if !g.Suspended() {
		return g.floorReason()
	}

	awaited := g.awaitedChains()
	if len(awaited) == 0 {
		awaited = g.observer.Awaited(g.Chain.Head().Height, validators)
	}

	switch {
	case len(awaited) == 0 && g.lacksFirstBlock():
		return "the chain has had blocks, but no peer has them: see the condition ChainLost of the PosNetwork"
	case len(awaited) == 0:
		return g.rejoinReason()
	case g.observer.FirstStart:
		return "this validator waits for " + g.listPeers(awaited) + " before its first vote"
	}
	return fmt.Sprintf("this validator has no double-sign state and waits for the chain of %s: "+
		"start or reconnect them; if it has never signed, list its key %s in %s",
		g.listPeers(awaited), g.Self, config.FirstStartFile)
}

// rejoinReason returns what a validator waits for that has enough witnesses.
func (g *Guard) rejoinReason() string {
	const reason = "this validator has no double-sign state: it votes after two more blocks, " +
		"or after ten propose timeouts without a block"

	unproven := g.floorRule.Unproven(g.nextHeight())
	if len(unproven) == 0 {
		return reason
	}

	return fmt.Sprintf("this validator has no double-sign state and waits for %s to report and vote: "+
		"start or reconnect them; if it has never signed, list its key %s in %s",
		g.listPeers(unproven), g.Self, config.FirstStartFile)
}

// floorReason returns which rounds a validator skips, or "".
func (g *Guard) floorReason() string {
	floor := g.Signer.Floor()
	if floor.Height == 0 {
		return ""
	}

	return fmt.Sprintf("this validator has lost its double-sign state: up to height %d, it votes only from round %d on",
		floor.Height, floor.Round)
}

// listPeers returns the names of the first peers, and the number of the others.
func (g *Guard) listPeers(keys []types.PublicKey) string {
	configured := map[types.PublicKey]string{}
	for _, p := range g.Mesh() {
		configured[p.Key] = p.Name
	}

	var names []string
	for _, key := range keys {
		names = append(names, cmp.Or(g.Chain.Name(key), configured[key], key.Short()))
	}

	return printable.List(names, ", ", maxNamedPeers)
}
