package agreement

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// script has the steps of the assignment. It decides what to send and to disturb, and its session sends, waits and reports.
//
// Each step begins and ends with settled servers. Only pools leaves its two records to blocks.
type script struct{ *session }

const (
	// spreadTime is how long the assignment allows for passing on a record.
	spreadTime = 2 * time.Second
	// clockResolution separates equal payments, so that their t differs even if it counts whole seconds.
	clockResolution = time.Second
	// blindRounds blocks are built if the pools are wrong. A server that gets every second one right passes one of 64 checks.
	blindRounds = 6
)

func (s script) playConnect(ctx context.Context) error {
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
func (s script) skipPages(ctx context.Context) {
	for deadline := time.Now().Add(s.options.Timeout); time.Now().Before(deadline); {
		page, err := readPage(ctx, s.clients[0], s.firstBlock)
		if err != nil || !page.IsPaged || len(page.Blocks) == 0 {
			return
		}
		s.firstBlock = page.Next
	}
}

// playPools first lets two records cross. Then it sends two in turn, which wait for the third one of blocks.
//
// Records that have crossed are in another order in each pool. Their blocks would differ, and a mistake of once would fail blocks.
// So the servers restart in between.
func (s script) playPools(ctx context.Context) error {
	if s.options.Control != nil {
		crossing, err := s.deliverCrossing(ctx, s.at(0), s.at(1))
		if err != nil {
			return err
		}
		if err := s.awaitPools(ctx, crossing); err != nil {
			return err
		}

		if err := s.restartAll(ctx); err != nil {
			return err
		}
		s.story = nil
		s.amount = 0
	}

	var records []*record
	for _, server := range []int{s.at(0), s.at(2)} {
		next, err := s.deliver(ctx, server, 1)
		if err != nil {
			return err
		}

		records = append(records, next...)
		if err := s.awaitPools(ctx, records); err != nil {
			return err
		}
	}

	s.waiting = records
	return nil
}

func (s script) awaitPools(ctx context.Context, records []*record) error {
	return s.await(ctx, s.effectTimeout(), func(views []view) *mistake { return judgePools(views, records) })
}

// deliverCrossing sends a record to each of two servers, before either has the other's. Otherwise a race would decide that.
func (s script) deliverCrossing(ctx context.Context, a, b int) ([]*record, error) {
	defer s.holdAtMost(soloTime)()

	first, err := s.deliver(ctx, a, 1)
	if err != nil {
		return nil, err
	}

	second, err := s.deliver(ctx, b, 1)
	return append(first, second...), err
}

// playBlocks completes the records that wait in the pools.
//
// If the pools are wrong, the servers may only hide their records, and can earn the other points. Or they lose and repeat records by
// chance, and one lucky block must not decide the mark. Several blocks tell these apart.
func (s script) playBlocks(ctx context.Context) error {
	if records := s.waiting; records != nil {
		s.waiting = nil
		return s.completeBlock(ctx, records)
	}

	for range blindRounds {
		records, err := s.deliverCrossing(ctx, s.at(0), s.at(2))
		if err != nil {
			return err
		}

		pause.For(ctx, spreadTime) // the pools do not show when the records have spread
		if err := s.completeBlock(ctx, records); err != nil {
			return err
		}
	}

	return nil
}

// completeBlock adds no mint before each server has its block. Otherwise, a right chain could split the three records.
func (s script) completeBlock(ctx context.Context, records []*record) error {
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
func (s script) playOnce(ctx context.Context) error {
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

// payEqualAmounts sends one mint three times: the second time when the chain has it, and the third time while it waits in a pool.
func (s script) payEqualAmounts(ctx context.Context) error {
	original := s.mints(s.at(0), 1)
	original.explainLoss(phrase.Of("Equal payments with different t are different records. " +
		"Compare sender, receiver, amount and t, in the pool and in the chain."))

	if err := s.postOne(ctx, original); err != nil {
		return err
	}
	if err := s.settle(ctx); err != nil {
		return err
	}

	for range 2 {
		pause.For(ctx, clockResolution)
		if err := s.postOne(ctx, s.repeat(original, s.at(1))); err != nil {
			return err
		}
	}
	return s.settle(ctx)
}

func (s script) postOne(ctx context.Context, m *merge) error {
	s.post(ctx, m)
	s.tellSent(m)

	return judgeResponses(m)
}

func (s script) mintsForAll(count int) (merges []*merge) {
	for role := range s.clients {
		merges = append(merges, s.mints(s.at(role), count))
	}

	return merges
}

// playSpend first lets two rival payments meet in one pool. Then two others get into rival blocks.
func (s script) playSpend(ctx context.Context) error {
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
func (s script) spendTwice(ctx context.Context, fund *record, first, second *merge) error {
	a := s.add(first, fund.name+"a", fund.Receiver, fund.Amount)
	b := s.add(second, fund.name+"b", fund.Receiver, fund.Amount)
	a.rival = b
	b.rival = a

	a.lossHint = phrase.Of("One of the two payments must stay, also if its block is abandoned. " +
		"Compare records by sender, receiver, amount and t, not by the amount alone.")
	b.lossHint = a.lossHint
	s.tell(phrase.Of("%s and %s each pay all tokens that %s has minted", a.name, b.name, fund.name))

	if err := s.race(ctx, first, second); err != nil {
		return err
	}
	return s.settle(ctx)
}

// playPartition cuts all links, so that it treats each leader alike. Each server gets a block of its own. Then one gets
// a longer chain, and another one a record that only its pool has.
func (s script) playPartition(ctx context.Context) error {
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
