package agreement

import (
	"context"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// This file has the steps of the requirement return. Only they restart single servers, fail handshakes or use the longest delay, so
// that a mistake in reconnecting always costs the same. Each server restarts in turn, or the mark of a fixed leader would depend on
// its number.

// maxDelay stays clear of the five seconds that a message may take. Otherwise a race would mark a server whose timeout is five seconds.
const maxDelay = 4500 * time.Millisecond

// restartAtRest sends nothing, because a new block would bring the chain to a server that does not fetch it.
func (s script) restartAtRest(ctx context.Context) error {
	if err := s.buildBlock(ctx); err != nil {
		return err
	}

	chain := s.views[0].chain
	for role := range s.clients {
		server := s.at(role)
		s.options.Control.Stop(server)
		if err := s.startAgain(ctx, server); err != nil {
			return err
		}

		if err := s.await(ctx, s.effectTimeout(), func(views []view) *mistake { return s.judgeRestart(views, chain) }); err != nil {
			return err
		}
	}

	return nil
}

func (s script) startAgain(ctx context.Context, server int) error {
	s.tell(phrase.Of("restarted server %d without its data", server))
	if err := s.start(server); err != nil {
		return err
	}

	return s.awaitListening(ctx, server)
}

func (s script) buildBlock(ctx context.Context) error {
	if _, err := s.deliver(ctx, s.at(0), blockSize); err != nil {
		return err
	}
	return s.settle(ctx)
}

func (s script) failHandshakes(ctx context.Context) error {
	defer s.options.Control.BreakHandshakes()()
	s.tell(phrase.Of("closed all connections between the servers, and let the next handshake of each fail"))

	s.options.Control.AwaitLinks(ctx)
	return s.buildBlock(ctx)
}

// restartInUse leaves a record waiting in all pools, and sends a block's worth to the restarted server before it can know the chain.
func (s script) restartInUse(ctx context.Context) error {
	for role := range s.clients {
		waiting, err := s.deliver(ctx, s.at(role+1), 1)
		if err != nil {
			return err
		}
		if err := s.await(ctx, s.effectTimeout(), func(views []view) *mistake { return judgeSpread(views, waiting[0]) }); err != nil {
			return err
		}

		waiting[0].lossHint = phrase.Of("A restarted server has an empty pool. Do not replace the pools of its peers with that: " +
			"fetch their pools with the chain, or keep the records that it lacks.")
		if err := s.restartAndSend(ctx, s.at(role)); err != nil {
			return err
		}
		if err := s.settle(ctx); err != nil {
			return err
		}
	}

	return nil
}

func (s script) restartAndSend(ctx context.Context, server int) error {
	s.options.Control.Stop(server)

	// A server may fetch the chain before it listens, so the delay must end by itself.
	release := s.holdAtMost(maxDelay)
	defer release()

	if err := s.startAgain(ctx, server); err != nil {
		return err
	}

	early := s.mints(server, blockSize)
	early.explainLoss(phrase.Of("Until a restarted server has fetched the chain, refuse a merge with 503, or let it wait. " +
		"If the server builds blocks before that, return their records to the pool."))
	s.postApart(ctx, release, early)

	return judgeResponses(early)
}

// delayMessages sends too few records for a block to each server, so that all must cross. Each server may refuse its record.
func (s script) delayMessages(ctx context.Context) error {
	merges := s.mintsForAll(1)
	for _, m := range merges {
		m.explainLoss(phrase.Of("A message can take five seconds. If you stop waiting for a peer, keep the record, and send it again."))
	}

	release := s.options.Control.Hold()
	done := s.postAll(ctx, merges...)
	pause.For(ctx, maxDelay)
	release()
	<-done

	s.tell(phrase.Of("while the messages between the servers took almost five seconds:"))
	s.tellSent(merges...)
	if err := judgeResponses(merges...); err != nil {
		return err
	}
	return s.settle(ctx)
}
