package releasetest

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// Without peers, bob can have the backfilled blocks only from his disk.
func TestBackfilledBlocksAreServed(t *testing.T) {
	forEachFixture(t, []string{backfillKind}, func(f *fixture) {
		stored := f.reportedChainOfBob()
		missing, fetched := f.reportedPayments()

		bob := f.awaitBackfill(f.startNode("bob", func(c *config.Config) { c.Peers = nil }), stored.From)
		f.checkPayments(bob, fetched)

		_, err := bob.Block(f.Context(), int64(missing.Height), client.BlockArgs{})
		f.checkPruned("the missing block", err)
		f.checkBackfilledDraw(bob, fetched.Height)
	})
}

// checkBackfilledDraw compares the draw of bob with that of alice, who has executed the block.
func (f *fixture) checkBackfilledDraw(bob *client.Client, height uint64) {
	got, err := bob.Draw(f.Context(), height, 1)
	if f.release == V060 { // it has fetched no seeds
		f.checkPruned("the draw of a backfilled block", err)
		return
	}

	var want message.Draw
	f.decode("reported/draw.json", &want)
	if err != nil || !reflect.DeepEqual(got, want) {
		f.Errorf("the draw of a backfilled block is %+v, and the release reported %+v: %v", got, want, err)
	}
}

func TestBackfillFinishes(t *testing.T) {
	suitetest.Long(t)

	forEachFixture(t, []string{backfillKind}, func(f *fixture) {
		missing, fetched := f.reportedPayments()
		floor := f.status.Height + 1 - f.status.KeepBlocks

		start := f.connect("alice", "bob")
		start("alice")
		address := start("bob")
		f.checkPayments(f.awaitBackfill(address, floor), fetched, missing)

		// One chain now has the blocks that the release has fetched, and those that this tree has.
		bob, err := source.OpenNode(f.Context(), address)
		f.must(err)
		defer bob.Close()

		report, err := verify.Run(f.Context(), f.genesis, []source.Source{bob}, nil, nil)
		f.must(err)
		if got := report.Chains[0]; !report.Sound || got.HeadHash != f.status.HeadHash || got.From >= f.reportedChainOfBob().From {
			f.Errorf("the chain of bob is %+v", got)
		}
	})
}

func (f *fixture) reportedChainOfBob() verify.Chain {
	var reported verify.Report
	f.decode("reported/verify-bob.json", &reported)

	return reported.Chains[0]
}

// reportedExecutedFrom returns the height of the oldest block that bob has not backfilled.
func (f *fixture) reportedExecutedFrom() uint64 {
	if f.release == V060 { // exactly its backfilled blocks lack their seeds, and verify has counted those
		stored := f.reportedChainOfBob()
		return stored.From + stored.Backfilled
	}

	var reported message.Backfill
	f.decode("reported/backfill-bob.json", &reported)

	return reported.ExecutedFrom
}

// reportedPayments returns the payment that bob lacks, and the later one that he has backfilled.
func (f *fixture) reportedPayments() (missing, fetched message.CommittedRecord) {
	var history message.History
	f.decode("reported/history.json", &history)

	return history.Records[1], history.Records[0]
}

// awaitBackfill connects to bob once his blocks and his index begin at a height. He must still know which blocks he has executed.
func (f *fixture) awaitBackfill(address string, oldest uint64) *client.Client {
	c, err := client.Dial(f.Context(), address, client.Options{})
	f.must(err)
	f.Cleanup(c.Close)

	var s message.Status
	await.NoError(f, fmt.Sprint("backfill rests at block ", oldest), func() (err error) {
		if s, err = c.Status(f.Context()); err != nil {
			return err
		}

		isIndexed := s.Index != nil && s.Index.From == oldest && s.Index.Head == s.Height
		if s.EarliestHeight != oldest || s.Backfill.IsActive() || !isIndexed {
			return fmt.Errorf("the oldest block is %d, backfill is %+v, and the index %+v", s.EarliestHeight, s.Backfill, s.Index)
		}
		return nil
	})

	head, executedFrom := f.reportedChainOfBob().HeadHash, f.reportedExecutedFrom()
	if s.HeadHash != head || s.Backfill.ExecutedFrom != executedFrom {
		f.Errorf("bob is at block %s with %+v, want block %s, executed from %d", s.HeadHash, s.Backfill, head, executedFrom)
	}

	return c
}

// checkPayments compares the history of the sender, the newest first. Each payment must have a proof.
func (f *fixture) checkPayments(c *client.Client, want ...message.CommittedRecord) {
	var reported message.History
	f.decode("reported/history.json", &reported)

	history, err := c.History(f.Context(), reported.Account, client.HistoryArgs{})
	if err != nil || len(history.Records) != len(want) {
		f.Fatalf("the history is %+v, want %+v: %v", history, want, err)
	}

	for i, payment := range want {
		if got := history.Records[i]; got.ID != payment.ID || got.Height != payment.Height {
			f.Errorf("the history has %+v, want %+v", got, payment)
		}
		if _, err := c.Proof(f.Context(), payment.ID); err != nil {
			f.Errorf("the payment in block %d has no proof: %v", payment.Height, err)
		}
	}
}

func (f *fixture) checkPruned(what string, err error) {
	f.Helper()

	if rejection, ok := errors.AsType[*client.Error](err); !ok || rejection.Reason != message.ReasonPruned {
		f.Errorf("%s: got %v, want the reason %s", what, err, message.ReasonPruned)
	}
}
