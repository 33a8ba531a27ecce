package rpc

func runRounds(q *query) (any, error) {
	height := q.lotteryHeight()
	if q.err != nil {
		return nil, q.err
	}

	rounds := q.server.backend.Rounds(height)
	votes := 0
	for _, r := range rounds.Rounds {
		votes += len(r.Prevotes.Votes) + len(r.Precommits.Votes)
	}

	if !q.needsListSlot(votes) {
		return rounds, nil
	}

	// The request must not hold the report while it waits.
	if err := q.useListSlot(votes); err != nil {
		return nil, err
	}
	return q.server.backend.Rounds(height), nil
}
