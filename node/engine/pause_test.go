package engine

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

const (
	minPause = 10 * time.Millisecond
	maxPause = 500 * time.Millisecond
	// maxExtraWait is how much longer than a pause a record may wait, including a block interval of up to 100 ms.
	maxExtraWait = 150 * time.Millisecond
)

// Any validator pauses at any point, while clients send records to all nodes without waiting for earlier ones. A record
// waits from the call of its client until the node that received it has committed it.
//
// A seed determines everything but the order of goroutines within one instant.
func TestPauseDoesNotStallTheChain(t *testing.T) {
	suitetest.Long(t)

	runPauseSeeds(t, suitetest.Seeds(t, 12, 24), 0)
}

// With a block per second, a record waits up to that second even without a pause.
func TestPauseDoesNotStallASlowChain(t *testing.T) {
	runPauseSeeds(t, suitetest.Seeds(t, 2, 8), time.Second)
}

// runPauseSeeds runs a trial for each seed. Unless longInterval is 0, it is the block interval, and adds to the limit.
func runPauseSeeds(t *testing.T, seeds []uint64, longInterval time.Duration) {
	pauses := suitetest.ByTier(t, 2, len(pausePoints))
	for _, seed := range seeds {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) { newPauseTrial(t, seed, longInterval).check(pauses, longInterval+maxExtraWait) })
		})
	}
}

// pauseTrial is a network under load.
type pauseTrial struct {
	*testCluster
	random   *rand.Rand
	pausable []*pausableNode
	gap      time.Duration // between two records, on average
	clients  sync.WaitGroup
	sent     []sentRecord
	amount   uint64 // of the last record, which makes it unique
}

type sentRecord struct {
	record *types.Record
	to     *pausableNode
	at     time.Time
}

func pick[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// newPauseTrial starts a network. Twelve consecutive seeds cover all combinations of stakes, staking and block interval.
func newPauseTrial(t *testing.T, seed uint64, longInterval time.Duration) *pauseTrial {
	random := rand.New(rand.NewPCG(seed, 0))
	stakes := fourEqual
	if seed%2 == 1 {
		stakes = pick(random, []uint64{4000, 3000, 2000, 1000}, []uint64{3000, 3000, 2500, 1000, 500}, []uint64{7000, 2000, 1000})
	}
	hasStaking := seed/2%2 == 1
	var interval time.Duration
	if seed%3 == 2 {
		interval = time.Duration(pick(random, 10, 50, 100)) * time.Millisecond
	}
	gap := time.Duration(pick(random, 3, 10, 10, 40)) * time.Millisecond
	if longInterval > 0 {
		interval, gap = longInterval, longInterval/25
	}
	t.Logf("stakes %v, staking %v, block interval %v, a record every %v", stakes, hasStaking, interval, gap)

	w := prepareTestCluster(t, stakes, func(g *genesis.Genesis, configs []*config.Config) {
		g.Nonce = types.SumHash(fmt.Append(nil, seed))
		if hasStaking {
			g.Params.Guests, g.Params.Staking = false, genesis.DefaultStaking()
			g.ProtocolVersion = pick(random, g.Params.LowestVersion(), g.Params.DefaultVersion())
		}
		for _, c := range configs {
			c.Builder.Interval = config.Duration(time.Second)
			c.Consensus.ProposeTimeout = config.Duration(3 * time.Second)
			c.Consensus.MinBlockInterval = config.Duration(interval)
		}
	})
	return &pauseTrial{testCluster: w, random: random, pausable: w.startPausable(random), gap: gap}
}

// check pauses one validator after the other, each at another point. No record may wait longer than the pause plus limit.
func (w *pauseTrial) check(pauses int, limit time.Duration) {
	for _, i := range w.random.Perm(len(pausePoints))[:pauses] {
		paused := pick(w.random, w.pausable...)
		p := &plannedPause{
			point: pausePoints[i], wholeProcess: pick(w.random, false, true), over: make(chan struct{}),
			length: between(w.random, minPause, pick(w.random, maxPause/5, maxPause)),
		}

		w.sendFor(between(w.random, minPause, 3*minPause))
		paused.plan(p)
		w.sendUntilOver(p)
		w.sendFor(limit)

		report := w.t.Logf
		extra := w.longestWait() - p.length
		if extra > limit {
			report = w.t.Errorf
		}
		report("%s pauses for %v %s (whole process: %v): a record waits %d ms longer",
			paused.node.config.Name, p.length, p.point, p.wholeProcess, extra.Milliseconds())
	}
}

// sendNext sends a record to any node, and waits until the next one is due.
func (w *pauseTrial) sendNext() {
	w.amount++
	to := pick(w.random, w.pausable...)
	r := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: openAccount(w.t, 1), Amount: w.amount}
	w.sent = append(w.sent, sentRecord{r, to, time.Now()})

	delay := between(w.random, 0, latency)
	w.clients.Go(func() {
		to.awaitProcess(delay)
		if err := to.node.Merge(w.t.Context(), []*types.Record{r}); err != nil {
			w.t.Errorf("%s rejects a record: %v", to.node.config.Name, err)
		}
	})
	time.Sleep(between(w.random, w.gap/2, 3*w.gap/2))
}

func (w *pauseTrial) sendFor(d time.Duration) {
	for start := time.Now(); time.Since(start) < d; {
		w.sendNext()
	}
}

func (w *pauseTrial) sendUntilOver(p *plannedPause) {
	for start := time.Now(); time.Since(start) < 5*testTimeout; w.sendNext() { // a small validator rarely proposes
		select {
		case <-p.over:
			return
		default:
		}
	}
	w.t.Fatalf("the node did not pause %s", p.point)
}

// longestWait waits for the records that were sent since its last call.
func (w *pauseTrial) longestWait() (longest time.Duration) {
	w.clients.Wait()
	for _, s := range w.sent {
		w.waitFor("the record is committed", func() bool {
			at, ok := s.to.committedAt(s.record.ID())
			longest = max(longest, at.Sub(s.at))
			return ok
		})
	}

	w.sent = nil
	return longest
}
