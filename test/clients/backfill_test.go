package clients_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// backfill is a network whose first node is fetching the blocks 1 and 2. The second one has all blocks.
type backfill struct {
	*fixture
	resume  func()
	payment result // in block 1, with its pending record if the client need not wait
}

// holdBackfill replaces the network. A third validator has pruned block 1 for good.
func holdBackfill(f *fixture, validators int, firstPayment request) backfill {
	d := newDesign(f.T, validators)
	d.Spec.Validators[0].Stake *= 1000 // a quorum, whatever happens to the others
	f.network = inprocess.Start(f.T, d, 0)

	f.open(f.address())
	b := backfill{fixture: f, payment: f.call(firstPayment)[0]}
	f.expectIncome(1)
	for range 2 {
		f.expect(committed, f.transfer(1))
	}
	f.expectIncome(3)

	if validators > 2 {
		f.network.Nodes[2].Stop()
		check(f.T, f.network.Nodes[2].PruneFirstBlock())
	}
	b.resume = f.network.Nodes[0].HoldBackfill(3)
	return b
}

// resumeAfterRetries lets backfill continue once the node has rejected more requests than a single attempt makes.
func (b backfill) resumeAfterRetries() {
	const rejections = 5

	log := b.network.Nodes[0].Log
	enough := len(log.Find("request rejected")) + rejections
	ctx := b.Context()

	go func() {
		defer b.resume()
		for ctx.Err() == nil && len(log.Find("request rejected")) < enough {
			<-time.After(20 * time.Millisecond)
		}
	}()
}

func (b backfill) awaitEnd() {
	await.NoError(b, "backfill has ended", func() error {
		s, err := b.network.Nodes[0].Backend().Status(b.Context())
		if err == nil && s.EarliestHeight > 1 {
			return fmt.Errorf("the oldest block is %d", s.EarliestHeight)
		}
		return err
	})
}

func (b backfill) expectFirstBlock(r request) result {
	b.Helper()

	got := b.expect(committed, r)[0]
	if got.Height != 1 {
		b.Errorf("%s has the height %d, want 1", r.Op, got.Height)
	}
	return got
}

var firstRecord = request{Op: "first", Topic: "records"}

func readDuringBackfill(f *fixture) {
	b := holdBackfill(f, 2, f.transfer(1))

	b.resumeAfterRetries()
	got := b.expectFirstBlock(request{Op: "block"})
	if strings.Count(got.Text, "waiting:") > 1 {
		f.Errorf("the note repeats: %s", got.Text)
	}
}

func timeoutDuringBackfill(f *fixture) {
	holdBackfill(f, 2, f.transfer(1))

	f.withShortTimeout(func(timeout time.Duration) bool {
		if f.call(opening(timeout, f.address()))[0].State != opened {
			return false
		}
		return strings.Contains(f.expect(failed, request{Op: "block"})[0].Text, "still fetching")
	})
}

func followDuringBackfill(f *fixture) {
	b := holdBackfill(f, 2, f.transfer(1))

	f.open(f.network.Nodes[1].Addresses().API)
	resumed := firstRecord
	resumed.Bookmark = b.expectFirstBlock(firstRecord).Bookmark

	f.open(f.address())
	b.resumeAfterRetries()
	if got := f.expect(committed, resumed)[0]; got.Height != 2 {
		f.Errorf("the loop resumes in block %d, want 2", got.Height)
	}
}

func otherNodeDuringBackfill(f *fixture) {
	b := holdBackfill(f, 2, f.transfer(1))

	for _, r := range []request{{Op: "block"}, firstRecord} {
		f.open(f.address(), f.network.Nodes[1].Addresses().API)
		b.expectFirstBlock(r)
	}
}

// A node that will never have the block must not end the wait for another one.
func prunedNodeDuringBackfill(f *fixture) {
	b := holdBackfill(f, 3, f.transfer(1))

	pruned := f.network.Nodes[2]
	c := pruned.Dial()
	await.NoError(f, "the third node has given up block 1", func() error {
		_, err := c.Block(f.Context(), 1, client.BlockArgs{})
		if rejection, ok := errors.AsType[*client.Error](err); !ok || rejection.Reason != message.ReasonPruned {
			return errors.Join(errors.New("it does not report the block as pruned"), err)
		}
		return nil
	})

	f.open(f.address(), pruned.Addresses().API)
	b.resumeAfterRetries()
	b.expectFirstBlock(firstRecord)
}

func historyDuringBackfill(f *fixture) {
	b := holdBackfill(f, 2, f.transfer(1))
	oldest := request{Op: "history", Receiver: f.shop.String()}

	f.open(f.address(), f.network.Nodes[1].Addresses().API)
	b.expectFirstBlock(oldest)

	f.open(f.address())
	b.resume()
	b.expectFirstBlock(oldest)
}

// A node cannot know whether a block that it lacks has an id. The client must report it neither as unknown nor as pruned.
func recordDuringBackfill(f *fixture) {
	b := holdBackfill(f, 2, f.transfer(1))
	paid := request{Op: "record", ID: b.payment.ID}
	neverSent := request{Op: "record", ID: strings.Repeat("01", 32)}

	f.expectFailure("NotYetError Backfilling", neverSent)
	f.expectFailure("NotYetError Backfilling", paid)

	// Backfill ends between the node's 404 and the next request of the client.
	f.open(relaytest.Start(f.T, f.address(), relaytest.Observe(func(response []byte) {
		if bytes.HasPrefix(response, []byte(`{"status":404,`)) {
			b.resume()
			b.awaitEnd()
		}
	})))

	b.expectFirstBlock(paid)
	f.expectFailure("NotFoundError", neverSent)
}

func paymentDuringBackfill(f *fixture) {
	holdBackfill(f, 2, f.transfer(1))

	f.expect(committed, f.transfer(1))
	f.expect(committed, f.mint(1))
	f.expectIncome(5)
}

func resolveDuringBackfill(f *fixture) {
	b := holdBackfill(f, 2, f.transfer(1).withoutWaiting())

	b.resumeAfterRetries()
	b.expectFirstBlock(f.resolve(b.payment))
	f.expectIncome(3)
}
