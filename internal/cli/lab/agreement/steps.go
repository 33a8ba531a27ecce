package agreement

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// Each step begins and ends with settled servers. Only pools leaves its two records to blocks.

// spreadTime is how long the assignment allows for passing on a record.
const spreadTime = 2 * time.Second

func (s *session) playConnect(ctx context.Context) error {
	if s.options.Control != nil {
		return s.await(ctx, s.options.Timeout, func([]view) *mistake { return nil })
	}

	if err := s.awaitAll(ctx); err != nil {
		return err
	}
	s.skipPages(ctx)

	err := s.settle(ctx)
	if m, ok := errors.AsType[*mistake](err); ok && findUnreadable(s.views) == nil {
		return inconclusiveError{phrase.Of("the servers disagree before the check, so restart them without their data: %v", m.problem)}
	}
	return err
}

// skipPages lets the views begin at the end of a chain that comes in pages, as that of a posnet network does.
func (s *session) skipPages(ctx context.Context) {
	for deadline := time.Now().Add(s.options.Timeout); time.Now().Before(deadline); {
		page, err := readPage(ctx, s.clients[0], s.firstBlock)
		if err != nil || !page.IsPaged || len(page.Blocks) == 0 {
			return
		}
		s.firstBlock = page.Next
	}
}

func (s *session) playPools(ctx context.Context) error {
	records, err := s.deliverTwo(ctx)
	if err == nil {
		err = s.await(ctx, s.effectTimeout(), func(views []view) *mistake { return judgePools(views, records) })
	}

	if err == nil {
		s.waiting = records
	}
	return err
}

func (s *session) deliverTwo(ctx context.Context) ([]*record, error) {
	first, err := s.deliver(ctx, s.at(0), 1)
	if err != nil {
		return nil, err
	}

	second, err := s.deliver(ctx, s.at(2), 1)
	return append(first, second...), err
}

// playBlocks adds no mint before each server has its block. Otherwise, a right chain could split the three records.
func (s *session) playBlocks(ctx context.Context) (err error) {
	records := s.waiting
	s.waiting = nil
	if records == nil { // the pools do not show when the records have spread
		if records, err = s.deliverTwo(ctx); err != nil {
			return err
		}
		pause.For(ctx, spreadTime)
	}

	third, err := s.deliver(ctx, s.at(1), 1)
	if err != nil {
		return err
	}

	records = append(records, third...)
	if err := s.await(ctx, s.effectTimeout(), func(views []view) *mistake { return judgeBlock(views, records) }); err != nil {
		return err
	}
	return s.settle(ctx)
}

// playOnce first lets each server build its own block. Then each gets too few for that, so the records cross.
func (s *session) playOnce(ctx context.Context) error {
	for _, count := range []int{blockSize, blockSize - 1} {
		if err := s.race(ctx, s.mintsForAll(count)...); err != nil {
			return err
		}
		if err := s.settle(ctx); err != nil {
			return err
		}
	}

	return nil
}

func (s *session) mintsForAll(count int) (merges []*merge) {
	for role := range s.clients {
		merges = append(merges, s.mints(s.at(role), count))
	}

	return merges
}

// playSpend first lets two rival payments meet in one pool. Then two others get into rival blocks.
func (s *session) playSpend(ctx context.Context) error {
	funds, err := s.deliver(ctx, s.at(0), blockSize)
	if err == nil {
		err = s.settle(ctx)
	}

	for round, mints := range []int{0, blockSize - 1} {
		if err == nil {
			err = s.spendTwice(ctx, funds[round], s.mints(s.at(round), mints), s.mints(s.at(round+1), mints))
		}
	}
	return err
}

// spendTwice adds a payment of all that a mint has given to each of two requests.
func (s *session) spendTwice(ctx context.Context, fund *record, first, second *merge) error {
	a := s.add(first, fund.name+"a", fund.Receiver, fund.Amount)
	b := s.add(second, fund.name+"b", fund.Receiver, fund.Amount)
	a.rival = b
	b.rival = a
	s.tell(phrase.Of("%s and %s each pay all tokens that %s has minted", a.name, b.name, fund.name))

	if err := s.race(ctx, first, second); err != nil {
		return err
	}
	return s.settle(ctx)
}

// playReturn restarts each server, or the mark of a fixed leader would depend on its number.
func (s *session) playReturn(ctx context.Context) error {
	if err := s.buildBlock(ctx); err != nil {
		return err
	}

	chain := s.views[0].chain
	for role := range s.clients {
		server := s.at(role)
		s.tell(phrase.Of("restarted server %d without its data", server))
		s.options.Control.Stop(server)

		err := s.start(server)
		if err == nil {
			err = s.awaitListening(ctx, server)
		}
		if err == nil {
			err = s.await(ctx, s.effectTimeout(), func(views []view) *mistake { return s.judgeRestart(views, chain) })
		}
		if err != nil {
			return err
		}
	}

	s.options.Control.AwaitLinks(ctx)
	return s.buildBlock(ctx)
}

// buildBlock uses the server that has restarted first, because it must have reconnected to both others since.
func (s *session) buildBlock(ctx context.Context) error {
	if _, err := s.deliver(ctx, s.at(0), blockSize); err != nil {
		return err
	}
	return s.settle(ctx)
}

// playPartition cuts all links, so that it treats each leader alike. Each server gets a block of its own. Then one gets
// a longer chain, and another one a record that only its pool has.
func (s *session) playPartition(ctx context.Context) error {
	heal := s.options.Control.Cut()
	s.tell(phrase.Of("cut all links between the servers"))

	rivals := s.mintsForAll(blockSize)
	rivalsDone := s.postAll(ctx, rivals...)
	pause.For(ctx, spreadTime) // in which a record could cross in another way
	s.awaitOwnBlocks(ctx, rivals)
	s.observeApart(ctx)
	crossed, server, hasCrossed := findCrossing(s.views, s.records)

	later := []*merge{s.mints(s.at(1), blockSize), s.mints(s.at(2), 1)}
	laterDone := s.postAll(ctx, later...)
	awaitBriefly(laterDone)

	heal()
	<-rivalsDone
	<-laterDone
	if hasCrossed {
		return bypassError{phrase.Of("a record has got from server %d to server %d although all links were cut: "+
			"share no storage, and connect only to the addresses in --peers", crossed.server, server)}
	}

	all := slices.Concat(rivals, later)
	s.tellSent(all...)
	if err := judgeResponses(all...); err != nil {
		return err
	}

	s.tell(phrase.Of("restored the links"))
	s.options.Control.AwaitLinks(ctx)
	return s.settle(ctx)
}
