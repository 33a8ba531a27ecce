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

	return rounds, q.useListSlot(votes)
}
