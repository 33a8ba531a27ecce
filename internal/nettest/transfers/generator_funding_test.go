package transfers

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

func TestMintsStayWithinTheLimitOfTheFaucet(t *testing.T) {
	receivers := map[types.Account]bool{}

	for faucetMax, want := range map[uint64]uint64{7: 7, 1 << 30: tokens} {
		c := newUnfundedChain(Options{Rate: 1, Nodes: 1, FaucetMax: faucetMax, Seed: types.Hash{byte(want)}})
		r, _ := c.await(t)

		for _, mint := range r.Records {
			receivers[mint.Receiver] = true
			if !mint.IsMint() || mint.Amount != want {
				t.Fatalf("got %+v, want a mint of %d", mint, want)
			}
		}
	}

	if len(receivers) != 2*accounts {
		t.Errorf("two seeds have %d different accounts, want %d", len(receivers), 2*accounts)
	}
}

func TestMintsAreRepeatedEachSecondAtAnotherNode(t *testing.T) {
	c := newUnfundedChain(Options{Rate: 1, Nodes: 3, FaucetMax: tokens})
	r, _ := c.await(t)
	if got := c.NextDue(c.now).Sub(c.now); got != time.Second {
		t.Errorf("the next mints are due in %v, want 1s", got)
	}

	for i, result := range []Result{Accepted, Overloaded, Unreachable} {
		c.respond(r, result)

		var waited time.Duration
		if r, waited = c.await(t); waited != time.Second || r.Node != (i+1)%3 || len(r.Records) != accounts {
			t.Errorf("repetition %d has %d mints for node %d after %v", i, len(r.Records), r.Node, waited)
		}
	}
}

func TestMintsWaitForTheResponse(t *testing.T) {
	c := newUnfundedChain(Options{Rate: 1, Nodes: 1, FaucetMax: tokens})
	c.await(t)

	if r := c.after(time.Minute); r != nil {
		t.Errorf("%d mints are sent before the response", len(r.Records))
	}
}

// The network limits the mints per second, so they can take several blocks.
func TestOnlyMissingMintsAreRepeatedAfterASecondWithoutProgress(t *testing.T) {
	c := newUnfundedChain(Options{Rate: 1, Nodes: 1, FaucetMax: tokens})
	first, _ := c.await(t)
	c.respond(first, Accepted)

	c.now = c.now.Add(5 * tick)
	c.OnBlock(1, first.Records[1:], c.now)
	c.now = c.now.Add(2 * tick)
	c.OnBlock(2, first.Records[1:2], c.now) // a second mint for an account is no progress

	r, waited := c.await(t)
	if waited != 8*tick || len(r.Records) != 1 || r.Records[0].Receiver != first.Records[0].Receiver {
		t.Errorf("got %d records after %v, want the missing mint after 800ms", len(r.Records), waited)
	}
}

func TestObserveReportsWhyTheLoadHasNotStarted(t *testing.T) {
	c := newUnfundedChain(Options{Rate: 1, Nodes: 1, FaucetMax: tokens})
	disabled := errors.New("the faucet is disabled")

	r, _ := c.await(t)
	c.Finish(r, Invalid, disabled, c.now)
	if _, err := c.Observe(false, c.now); !errors.Is(err, disabled) {
		t.Errorf("after a rejection, the error is %v", err)
	}

	r, _ = c.await(t)
	c.respond(r, Accepted)
	if _, err := c.Observe(false, c.now); err == nil || !strings.Contains(err.Error(), "are not committed") {
		t.Errorf("before the block, the error is %v", err)
	}

	c.OnBlock(1, r.Records, c.now)
	if s := c.observe(t, false).Totals; s.Due != 1 || s.Instance == "" {
		t.Errorf("after the block, the totals are %+v, want an instance with its first transfer due", s)
	}
}
