package voting

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

const (
	// suspensionLogDelay is how long a validator waits for peers before it logs why. The nodes of a
	// new network usually start within this time.
	suspensionLogDelay = 10 * time.Second
	// maxNamedPeers limits the names in a warning, so that it fits a status line.
	maxNamedPeers = 3
)

// Reason returns why this validator did not vote at the last call of Explain, or "". Any goroutine may call it.
func (g *Guard) Reason() string {
	if reason := g.reason.Load(); reason != nil {
		return *reason
	}
	return ""
}

// Explain publishes why this validator does not vote, and logs each new reason.
func (g *Guard) Explain() {
	reason := g.suspensionReason()
	g.reason.Store(&reason)

	if reason != "" && reason != g.loggedReason && g.Uptime() >= suspensionLogDelay {
		g.loggedReason = reason
		g.Logger.Warn("voting is suspended", "reason", reason)
	}
}

// suspensionReason returns what a validator that does not vote waits for. It is empty for other nodes.
func (g *Guard) suspensionReason() string {
	validators := g.Chain.Next().Validators
	if _, isValidator := validators.Find(g.Self); !isValidator || !g.Suspended() {
		return ""
	}

	awaited := g.guard.Awaited(g.Chain.Head().Height, validators)
	switch {
	case len(awaited) == 0 && g.Rejoin:
		return g.rejoinReason()
	case len(awaited) == 0:
		return "this validator has no double-sign state: once it has caught up, " +
			"it votes after two more blocks or ten propose timeouts"
	case g.guard.FirstStart:
		return "this validator waits for " + g.listPeers(awaited) + " before its first vote"
	}
	return fmt.Sprintf("this validator has no double-sign state and waits for the chain of %s: "+
		"start or reconnect them; if it has never signed, list its key %s in %s",
		g.listPeers(awaited), g.Self, config.FirstStartFile)
}

// rejoinReason returns what a validator waits for that has enough witnesses.
func (g *Guard) rejoinReason() string {
	const state = "this validator has no double-sign state, and a conflicting vote would be slashed: "

	h := g.rejoinHeight()
	missing := g.rejoin.Missing(h)
	if len(missing) == 0 {
		return state + "it votes after two more blocks, or in later rounds if the chain needs it"
	}

	awaited := g.listPeers(missing)
	if g.rejoin.NeedsBlocks(h.Number) {
		awaited = "two more blocks or for " + awaited
	}

	return fmt.Sprintf(state+"it waits for %s: start or reconnect them; if it has never signed, list its key %s in %s",
		awaited, g.Self, config.FirstStartFile)
}

// listPeers returns the names of the first peers, and the number of the others.
func (g *Guard) listPeers(keys []types.PublicKey) string {
	configured := map[types.PublicKey]string{}
	for _, p := range g.Mesh() {
		configured[p.Key] = p.Name
	}

	var names []string
	for _, key := range keys[:min(len(keys), maxNamedPeers)] {
		names = append(names, cmp.Or(g.Chain.Name(key), configured[key], key.Short()))
	}

	list := strings.Join(names, ", ")
	if more := len(keys) - len(names); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}
