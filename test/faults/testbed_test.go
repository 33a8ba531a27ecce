// Package faults_test injects faults into real processes, and checks that the chain remains consistent.
//
// In TestRandomUser, the commands and edits of the manual cause the faults. Its files begin with user.
//
// In TestCrashes, four validators under load get one fault after another: SIGKILL, SIGSTOP, a crash at a fail point,
// a full or read-only disk, damaged or missing files, and a lost disk. After each, every node has to vote and commit.
// A fifth validator checks all messages for equivocation. At the end, all nodes have one chain with every accepted
// record exactly once.
package faults_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/failpoint"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// minBlockInterval leaves processor time for the nodes that catch up.
const minBlockInterval = 20 * time.Millisecond

// minNewBlocks is the number of blocks that the chain must commit after each fault.
const minNewBlocks = 5

// stepTimeout is the timeout of a single step on a busy machine. It must end before the timeout of
// "go test", which prints neither the logs of the nodes nor the seed.
const stepTimeout = 2 * await.Timeout

// observerName is the name of the validator that the test plays. Its stake is negligible.
const observerName = "observer"

// testbed is a network into which a test injects faults.
type testbed struct {
	t         *testing.T
	network   *processes.Network // without the observer
	random    *rand.Rand
	observer  *p2pObserver
	signed    *signHistory
	load      *load
	history   *history
	recorders []*blockRecorder
	exits     int
}

// startTestbed starts four nodes of equal stake, of which any one may fail, the senders and the
// observer.
func startTestbed(t *testing.T, random *rand.Rand) *testbed {
	t.Helper()
	d, err := topologytest.Sample("bench")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Validators[0].Stake = 100
	d.Spec.Consensus.MinBlockInterval.Duration = minBlockInterval
	d.Spec.Storage.KeepBlocks = new(int64) // verify reads all blocks, which a full disk would otherwise prune
	d.Spec.Validators = append(d.Spec.Validators, v1alpha1.Validator{Name: observerName, Stake: 1})
	keys := make([]types.PrivateKey, senders)
	for i := range keys {
		keys[i] = types.GenerateKey()
		d.Spec.Ledger.Accounts = append(d.Spec.Ledger.Accounts, v1alpha1.AccountBalance{Account: keys[i].Public().String(), Balance: initialBalance})
	}
	dir := t.ArtifactDir() // with -artifacts the logs are kept
	binary, err := processes.Build(t.Context(), "node", dir, "failpoints")
	if err != nil {
		t.Fatal(err)
	}
	n, err := processes.WriteNetwork(d, binary, dir, 0)
	if err != nil {
		t.Fatal(err)
	}
	a := &testbed{t: t, network: n, random: random, signed: newSignHistory(), history: newHistory(n.Genesis.Network())}
	t.Cleanup(func() {
		if t.Failed() {
			a.logStatus()
		}
		if err := n.Stop(); err != nil {
			t.Error(err)
		}
	})
	a.observer = startObserver(t, n, n.Nodes[len(n.Nodes)-1])
	n.Nodes = n.Nodes[:len(n.Nodes)-1]
	a.startFirst()
	for _, p := range n.Nodes {
		a.recorders = append(a.recorders, startRecorder(t, p, a.history))
	}
	a.load = startLoad(t, n, keys)
	return a
}

// startFirst declares a first start until all nodes vote. They would otherwise wait for the observer's chain.
func (a *testbed) startFirst() {
	a.t.Helper()

	for _, p := range a.network.Nodes {
		path := filepath.Join(p.Dir, config.FirstStartFile)
		list := config.FirstStart{Keys: []types.PublicKey{p.Config.Key}}
		if err := os.WriteFile(path, list.Encode(), 0o600); err != nil {
			a.t.Fatal(err)
		}
	}

	a.awaitHealthy()

	for _, p := range a.network.Nodes {
		if err := os.Remove(filepath.Join(p.Dir, config.FirstStartFile)); err != nil {
			a.t.Fatal(err)
		}
	}
}

func (a *testbed) randomNodes(count int) []*processes.Process {
	out := slices.Clone(a.network.Nodes)
	a.random.Shuffle(len(out), func(i, k int) { out[i], out[k] = out[k], out[i] })
	return out[:count]
}

// otherNodes returns the remaining nodes.
func (a *testbed) otherNodes(without ...*processes.Process) []*processes.Process {
	return slices.DeleteFunc(slices.Clone(a.network.Nodes), func(p *processes.Process) bool { return slices.Contains(without, p) })
}

func (a *testbed) kill(nodes ...*processes.Process) {
	a.t.Helper()
	if err := processes.Kill(nodes...); err != nil {
		a.t.Fatal(err)
	}
	a.checkSignStates(nodes...)
}

// checkSignStates checks the double-sign states of stopped nodes.
func (a *testbed) checkSignStates(nodes ...*processes.Process) {
	a.t.Helper()
	for _, p := range nodes {
		a.exits++
		a.signed.check(a.t, a.observer, a.network.Genesis.Network(), p)
	}
}

// awaitExit waits until a node has exited by itself.
func (a *testbed) awaitExit(p *processes.Process, why string) {
	a.t.Helper()
	await.NoErrorWithin(a.t, stepTimeout, fmt.Sprintf("%s exits: %s", p.Name, why), func() error {
		if p.IsRunning() {
			return errors.New("the node is running")
		}
		return nil
	})
	a.checkSignStates(p)
}

func (a *testbed) restart(p *processes.Process) {
	a.t.Helper()
	p.Env = nil
	if err := p.Start(); err != nil {
		a.t.Fatal(err)
	}
}

// restartWithFailpoint starts a node and performs an action when it passes a failpoint for the
// pass-th time.
func (a *testbed) restartWithFailpoint(p *processes.Process, at failpoint.Point, pass int, action failpoint.Action) {
	a.t.Helper()
	a.t.Logf("  %s: %s at %q, pass %d", p.Name, action, at, pass)
	p.Env = []string{fmt.Sprintf("%s=%s:%d:%s", failpoint.EnvVar, at, pass, action)}
	if err := p.Start(); err != nil {
		a.t.Fatal(err)
	}
}

func (a *testbed) signal(s syscall.Signal, nodes ...*processes.Process) {
	a.t.Helper()
	for _, p := range nodes {
		if err := p.Signal(s); err != nil {
			a.t.Fatal(err)
		}
	}
}

// awaitHealthy starts the stopped nodes, and waits until all nodes are ready, vote, and are
// connected to all others.
func (a *testbed) awaitHealthy() {
	a.t.Helper()
	for _, p := range a.network.Nodes {
		if !p.IsRunning() {
			a.restart(p)
		}
	}
	for _, p := range a.network.Nodes {
		err := a.awaitStatus(p, func(s message.Status) error {
			switch {
			case !s.Voting:
				return errors.New("the node does not vote")
			case s.OnlineStake < s.TotalStake:
				return fmt.Errorf("the node is connected to %d peers", s.Peers)
			}
			return nil
		})
		if err != nil {
			a.t.Fatal(err)
		}
	}
}

// awaitStatus waits until a node is ready and its status satisfies a condition. There is no timeout
// while a node catches up, as long as its height increases.
func (a *testbed) awaitStatus(p *processes.Process, condition func(message.Status) error) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	stalled := time.AfterFunc(stepTimeout, cancel)
	defer stalled.Stop()
	var height uint64
	return p.AwaitStatus(ctx, func(s message.Status) error {
		if s.Ready {
			return condition(s)
		}
		if s.Height > height {
			height = s.Height
			stalled.Reset(stepTimeout)
		}
		return errors.New(s.NotReadyReason)
	})
}

// awaitBlocks waits until each of these nodes has committed minNewBlocks.
func (a *testbed) awaitBlocks(nodes ...*processes.Process) {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
	defer cancel()
	var begin uint64
	err := nodes[0].AwaitStatus(ctx, func(s message.Status) error { begin = s.Height; return nil })
	for _, p := range nodes {
		if err == nil {
			err = p.AwaitStatus(ctx, func(s message.Status) error {
				if s.Height < begin+minNewBlocks {
					return fmt.Errorf("the height is %d, started at %d, want %d", s.Height, begin, begin+minNewBlocks)
				}
				return nil
			})
		}
	}
	if err != nil {
		a.t.Fatal(err)
	}
}

// logStatus logs the state of all nodes after a failure.
func (a *testbed) logStatus() {
	for _, p := range a.network.Nodes {
		if !p.IsRunning() {
			a.t.Logf("%s is not running: %s", p.Name, p.LogTail())
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second) // the node may be suspended
		defer cancel()
		s, err := p.Status(ctx)
		a.t.Logf("%s: height %d, round %d, %s, %d peers, %d records in the pool, voting %v, ready %v %s (%v): %s",
			p.Name, s.Height, s.Round, s.Step, s.Peers, s.PoolSize, s.Voting, s.Ready, s.NotReadyReason, err, p.LogTail())
	}
}

func fetchStatus(p *processes.Process) (message.Status, error) {
	ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
	defer cancel()
	return p.Status(ctx)
}
