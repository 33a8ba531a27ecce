package rpc

import "github.com/posnet/posnet/node/rpc/message"

// roundsBackend is an optional extension of Backend.
type roundsBackend interface {
	// Rounds returns what the node saw of a height from 1 to Head+1; 0 means Head+1.
	Rounds(height uint64) message.Rounds
}

func runRounds(q *query) (any, error) {
	height := q.lotteryHeight()
	if q.err != nil {
		return nil, q.err
	}

	backend, ok := q.server.backend.(roundsBackend)
	if !ok {
		return nil, message.Errorf(message.StatusForbidden, "This node does not record rounds")
	}

	rounds := backend.Rounds(height)
	votes := 0
	for _, r := range rounds.Rounds {
		votes += len(r.Prevotes.Votes) + len(r.Precommits.Votes)
	}

	return rounds, q.useListSlot(votes)
}
