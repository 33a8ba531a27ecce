package rejoin

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

const observerTimeout = time.Second

func key(i int) types.PublicKey { return types.PublicKey{byte(i + 1)} }

// fixture is an observer of validator 0.
type fixture struct {
	*observer
	t          *testing.T
	head       uint64
	validators *types.ValidatorSet
	rechecks   int
	roundTrip  time.Duration
}

func newFixture(t *testing.T, stakes ...uint64) *fixture {
	t.Helper()
	f := &fixture{t: t}
	var list []types.Validator
	var configured []types.PublicKey
	for i, stake := range stakes {
		list = append(list, types.Validator{Name: string(rune('a' + i)), Key: key(i), VRFKey: key(100 + i), Stake: stake})
		if i > 0 {
			configured = append(configured, key(i))
		}
	}
	var err error
	if f.validators, err = types.NewValidatorSet(list); err != nil {
		t.Fatal(err)
	}
	f.observer = newObserver(observerConfig{
		Self: key(0), Configured: configured, ProposeTimeout: observerTimeout, Peers: peers.NewTracker(clock.System{}), Clock: clock.System{},
		Logger: slog.New(slog.DiscardHandler), Recheck: func() { f.rechecks++ }, RoundTrip: func() time.Duration { return f.roundTrip },
	}, true)
	return f
}

// report lets a peer report its height.
func (f *fixture) report(peer int, height uint64) {
	f.Peers.Connect(key(peer))
	f.Peers.Report(key(peer), &peers.Status{Height: height})
	f.Check(f.head, f.validators)
}

// expect checks whether voting is suspended.
func (f *fixture) expect(suspended bool, when string) {
	f.t.Helper()
	if ended := f.Check(f.head, f.validators); f.Suspended() != suspended || ended && suspended {
		f.t.Errorf("%s: suspended is %v, want %v", when, !suspended, suspended)
	}
}

func run(t *testing.T, test func(t *testing.T)) { synctest.Test(t, test) }

func TestIntactState(t *testing.T) {
	g := newObserver(observerConfig{}, false)
	if g.Suspended() || g.Check(0, nil) {
		t.Error("a validator with its double-sign state is suspended")
	}
}

func TestSoleValidator(t *testing.T) {
	run(t, func(t *testing.T) { newFixture(t, 5).expect(false, "alone") })
}

func TestNewNetwork(t *testing.T) {
	run(t, func(t *testing.T) {
		f := newFixture(t, 25, 25, 25, 25)
		f.report(1, 0)
		time.Sleep(time.Hour)
		f.expect(true, "without a quorum")
		f.report(2, 0)
		f.expect(true, "before peers had time to send own votes")
		time.Sleep(voteEchoTimeout)
		synctest.Wait()
		if f.rechecks != 1 {
			t.Errorf("%d rechecks", f.rechecks)
		}
		f.expect(false, "after a quorum reported no block")
	})
}

func TestOwnVoteSeen(t *testing.T) {
	run(t, func(t *testing.T) {
		f := newFixture(t, 25, 25, 25, 25)
		f.report(1, 0)
		f.report(2, 0)
		f.ObserveOwnVote(1)
		time.Sleep(voteEchoTimeout)
		f.expect(true, "at the height of the vote")
		f.head = 1
		f.expect(false, "above the height of the vote")
	})
}

// Both waits for own votes, after the reports and after the blocks, last a round trip longer.
func TestDistantPeersHaveTimeToReturnOwnVotes(t *testing.T) {
	for _, head := range []uint64{0, 5} {
		run(t, func(t *testing.T) {
			f := newFixture(t, 25, 25, 25, 25)
			f.roundTrip = 322 * time.Millisecond
			f.FirstStart = head > 0
			f.RequestVotes = func() {}
			f.report(1, head)
			f.report(2, head)

			if head > 0 {
				time.Sleep(time.Minute)
				f.head = head
				f.expect(true, "right after the blocks")
			}

			synctest.Wait()
			before := f.rechecks
			time.Sleep(voteEchoTimeout + f.roundTrip - 1)
			f.expect(true, "while a response can be on its way")

			synctest.Wait()
			early := f.rechecks - before
			time.Sleep(time.Nanosecond)
			synctest.Wait()
			if early != 0 || f.rechecks != before+1 {
				t.Errorf("at height %d: %d rechecks, %d of them too early", head, f.rechecks-before, early)
			}
			f.expect(false, "after the round trip")
		})
	}
}

func TestExistingChain(t *testing.T) {
	run(t, func(t *testing.T) {
		f := newFixture(t, 25, 25, 25, 25)
		f.report(1, 5)
		f.report(2, 4)
		time.Sleep(voteEchoTimeout)
		f.expect(true, "without blocks")
		f.report(3, 9) // the chain has grown
		for f.head = 5; f.head < 5+heightMargin; f.head++ {
			f.expect(true, "at a height where it may have voted")
		}
		f.expect(false, "above the heights where it may have voted")
	})
}

// A chain that waits for this validator continues after a while.
func TestObservationTimesOut(t *testing.T) {
	run(t, func(t *testing.T) {
		f := newFixture(t, 25, 25, 25, 25)
		f.report(1, 5)
		f.report(2, 5)
		time.Sleep(time.Hour)
		f.head = 4
		f.expect(true, "before it has caught up")
		f.head = 5
		f.expect(true, "right after a long sync")
		time.Sleep(maxObservationRounds*observerTimeout - 1)
		f.expect(true, "before the timeout")
		time.Sleep(time.Nanosecond)
		f.expect(false, "after the timeout")
	})
}

// A peer that announces blocks that it does not have cannot suspend voting forever.
func TestFaultyPeer(t *testing.T) {
	run(t, func(t *testing.T) {
		f := newFixture(t, 25, 25, 25, 25)
		f.report(1, 0)
		f.report(2, types.MaxHeight)
		f.report(3, 0)
		time.Sleep(maxObservationRounds * observerTimeout)
		f.expect(true, "while the announcement may be true")
		f.Peers.BlocksFailed(key(2))
		f.expect(true, "at the start of the observation")
		time.Sleep(maxObservationRounds * observerTimeout)
		f.expect(false, "after the peer failed to deliver")
	})
}

// A validator that is a quorum by itself does not start a second chain before its peers report.
func TestQuorumByItself(t *testing.T) {
	run(t, func(t *testing.T) {
		f := newFixture(t, 70, 10, 10, 10)
		f.expect(true, "without reports")
		time.Sleep(time.Hour)
		f.report(1, 8)
		f.expect(true, "with the report of one peer")
		f.report(2, 8)
		f.head = 8
		time.Sleep(time.Hour)
		f.expect(true, "while the last peer may have more blocks")
		f.report(3, 8)
		time.Sleep(voteEchoTimeout)
		f.expect(true, "at a height where it may have voted")
		f.head = 8 + heightMargin
		f.expect(false, "above the heights where it may have voted")
	})
}

// No delay replaces a peer that may have blocks which this validator has signed.
func TestMissingWitness(t *testing.T) {
	for name, absent := range map[string]func(f *fixture){
		"silent":                   func(*fixture) {},
		"reports and disconnects":  func(f *fixture) { f.report(2, 9); f.Peers.Disconnect(key(2)) },
		"does not deliver in time": func(f *fixture) { f.report(2, 9); f.Peers.BlocksFailed(key(2)) },
	} {
		run(t, func(t *testing.T) {
			f := newFixture(t, 40, 30, 30) // a quorum with each of the others
			f.report(1, 0)
			absent(f)
			time.Sleep(time.Hour)

			f.expect(true, name)
			if awaited := f.Awaited(f.head, f.validators); len(awaited) != 1 || awaited[0] != key(2) {
				t.Errorf("%s: it waits for %v", name, awaited)
			}
		})
	}
}

func TestFirstStart(t *testing.T) {
	run(t, func(t *testing.T) {
		first := func(stakes ...uint64) *fixture {
			f := newFixture(t, stakes...)
			f.FirstStart = true
			return f
		}

		f := first(25, 25, 25, 25)
		f.report(1, 0)
		f.report(2, 0)
		f.expect(false, "as soon as a quorum has reported")

		f = first(70, 30)
		f.expect(true, "before the peer had time to connect")
		time.Sleep(firstStartDelay)
		f.expect(false, "without the peer")

		f = first(70, 30)
		f.report(1, 5)
		time.Sleep(time.Hour)
		f.expect(true, "without the blocks of the peer")
		f.head = 5
		f.expect(true, "before the peer had time to send own votes")
		time.Sleep(voteEchoTimeout)
		f.expect(false, "with the blocks of the peer")

		f = first(50, 50)
		f.head = 5
		f.report(1, 5)
		f.ObserveOwnVote(6)
		time.Sleep(firstStartDelay)
		f.expect(true, "after a peer returned an own vote")
	})
}

func TestPermit(t *testing.T) {
	run(t, func(t *testing.T) {
		var requests int
		var isPermitted bool

		f := newFixture(t, 25, 25, 25, 25)
		f.RequestVotes = func() { requests++ }
		f.Permit = func() bool { return isPermitted }
		f.Recheck = func() {}
		f.head = 5
		f.report(1, 5)
		f.report(2, 5)

		time.Sleep(time.Hour)
		f.expect(true, "without the permit")
		isPermitted = true
		f.expect(false, "with the permit")

		if requests != 1 {
			t.Errorf("it has requested its votes %d times", requests)
		}
	})
}
