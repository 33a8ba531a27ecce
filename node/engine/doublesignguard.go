package engine

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	// suspensionLogDelay is how long a validator waits for peers before it logs why. The nodes of a
	// new network usually start within this time.
	suspensionLogDelay = 10 * time.Second
	// maxNamedPeers limits the names in a warning, so that it fits a status line.
	maxNamedPeers = 3
)

// SetFirstStart replaces Config.FirstStart. It has no effect on a validator that votes.
func (e *Engine) SetFirstStart(firstStart bool) {
	e.enqueueCall(func() { e.doubleSignGuard.FirstStart = firstStart })
}

// checkDoubleSignGuard lets this validator vote once that is safe.
func (e *Engine) checkDoubleSignGuard() {
	if !e.doubleSignGuard.Check(e.chain.Head().Height, e.chain.Next().Validators) {
		return
	}

	if e.doubleSignGuard.FirstStart {
		if err := confirmSignState(e.options.Data.SignState); err != nil {
			e.fail(fmt.Errorf("double-sign state: %w", err))
			return
		}
	}
	e.step(consensus.VotingAllowed{Allowed: true})
}

// requestVotes sends the round status to each peer, as for a new link. They respond with the missing votes.
func (e *Engine) requestVotes() {
	for _, p := range e.peers.Connected() {
		e.step(consensus.PeerConnectionChanged{Validator: p.Key, Connected: true})
	}
}

// confirmSignState marks the double-sign state as complete. Otherwise a restart between the end of the
// first start and the first vote would look like the loss of a disk.
func confirmSignState(state store.SignState) error {
	votes, err := state.Load(store.LastVotes)
	if err != nil {
		return err
	}
	return state.Save(store.LastVotes, votes)
}

// explainSuspension publishes why this validator does not vote, and logs each new reason.
func (e *Engine) explainSuspension() {
	reason := e.suspensionReason()
	e.suspension.Store(&reason)

	if reason != "" && reason != e.loggedSuspension && e.uptime() >= suspensionLogDelay {
		e.loggedSuspension = reason
		e.log.Warn("voting is suspended", "reason", reason)
	}
}

// suspensionReason returns what a validator that does not vote waits for. It is empty for other nodes.
func (e *Engine) suspensionReason() string {
	validators := e.chain.Next().Validators
	if _, isValidator := validators.Find(e.self); !isValidator || !e.doubleSignGuard.Suspended() {
		return ""
	}

	awaited := e.doubleSignGuard.Awaited(e.chain.Head().Height, validators)
	switch {
	case len(awaited) == 0 && e.staking != nil:
		return e.rejoinReason()
	case len(awaited) == 0:
		return "this validator has no double-sign state: once it has caught up, " +
			"it votes after two more blocks or ten propose timeouts"
	case e.doubleSignGuard.FirstStart:
		return "this validator waits for " + e.listPeers(awaited) + " before its first vote"
	}
	return fmt.Sprintf("this validator has no double-sign state and waits for the chain of %s: "+
		"start or reconnect them; if it has never signed, list its key %s in %s",
		e.listPeers(awaited), e.self, config.FirstStartFile)
}

// listPeers returns the names of the first peers, and the number of the others.
func (e *Engine) listPeers(keys []types.PublicKey) string {
	configured := map[types.PublicKey]string{}
	for _, p := range e.options.Links.Peers() {
		configured[p.Key] = p.Name
	}

	var names []string
	for _, key := range keys[:min(len(keys), maxNamedPeers)] {
		names = append(names, cmp.Or(e.chain.Name(key), configured[key], key.Short()))
	}

	list := strings.Join(names, ", ")
	if more := len(keys) - len(names); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}
