package posnettest_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/posnettest"
)

// observedContext reports that a call has begun, when that derives its own context.
type observedContext struct {
	context.Context
	onUse func()
}

func (c observedContext) Done() <-chan struct{} {
	c.onUse()
	return c.Context.Done()
}

func TestRandomCallsEndWithRevert(t *testing.T) {
	t.Parallel()
	random := newRandom(t)

	network := posnettest.Start(t, posnettest.Sample("staking"), posnettest.Spec(`builder: {when: "pool.size >= 1"}`))
	c, key, shop := network.Client, network.Account(0).Key, client.AccountOf("shop")
	saved := network.Checkpoint()
	calls := []func(context.Context) (client.Outcome, error){
		func(ctx context.Context) (client.Outcome, error) { return c.Transfer(ctx, key, shop, 1, nil) },
		func(ctx context.Context) (client.Outcome, error) { return c.Mint(ctx, shop, 1) },
		func(ctx context.Context) (client.Outcome, error) { return c.Delegate(ctx, key, "alice", 100) },
	}

	for _, stopped := range [][]string{nil, network.Validators, nil} {
		for _, validator := range stopped {
			network.Stop(validator)
		}

		var begun, ended sync.WaitGroup
		for range 50 {
			call := calls[random.IntN(len(calls))]
			begun.Add(1)
			ended.Go(func() {
				_, err := call(observedContext{t.Context(), sync.OnceFunc(begun.Done)})
				if err != nil && !errors.Is(err, client.ErrReverted) {
					t.Errorf("got %v, want %v", err, client.ErrReverted)
				}
			})
		}
		begun.Wait()
		network.Revert(saved)
		ended.Wait()

		later, err := calls[0](t.Context())
		check(t, err)

		// The checkpoint has no records. Heights prove nothing, because a block can have only the list of signers.
		for r, err := range c.Follow(t.Context(), client.FollowOptions{}) {
			check(t, err)
			if r.ID == later.ID {
				break
			}
			if r.Record.Amount > 0 {
				t.Fatalf("block %d has record %s from before the revert", r.Height, r.ID)
			}
		}
	}
}

func newRandom(t *testing.T) *rand.Rand {
	seed, _ := strconv.ParseUint(os.Getenv("POSNET_TEST_SEED"), 10, 64)
	t.Logf("to replay, set POSNET_TEST_SEED=%d", seed)

	return rand.New(rand.NewPCG(seed, 0))
}

func TestRandomCommandsEndWithRevertOrReset(t *testing.T) {
	t.Parallel()
	random := newRandom(t)

	network := posnettest.Start(t, posnettest.Spec(`builder: {when: manual}`))
	saved := network.Checkpoint()
	commands := []func(*posnettest.Network){
		func(n *posnettest.Network) { n.Mine(200) },
		func(n *posnettest.Network) { n.Fault("delay 1ms") },
		func(n *posnettest.Network) { n.Set(`builder: {when: "true"}`) },
		func(n *posnettest.Network) { n.Stop("dave") },
		func(n *posnettest.Network) { n.Start("dave") },
	}

	revert := func() { network.Revert(saved) }
	for _, replace := range []func(){revert, revert, revert, network.Reset} {
		const count = 10
		var ended sync.WaitGroup
		var finished atomic.Int32
		for _, i := range random.Perm(count) {
			ended.Go(func() {
				record(t, func(t testing.TB) { commands[i%len(commands)](network.ReportingTo(t)) })
				finished.Add(1)
			})
		}
		for int(finished.Load())+network.RunningCalls() < count {
			runtime.Gosched()
		}
		replace()
		ended.Wait()

		network.Mine(1)
		for _, url := range network.URLs {
			node := must(client.Dial(t.Context(), url, client.Options{}))(t)
			status := must(node.Status(t.Context()))(t)
			node.Close()
			if status.Height != 1 || status.Faults != nil {
				t.Fatalf("%s has the status %+v", url, status)
			}
		}
	}
}

func TestFailedRevertEndsNothing(t *testing.T) {
	t.Parallel()

	network := posnettest.Start(t)
	network.Fault("partition alice,bob --for 1h")

	begun, result := make(chan struct{}), make(chan error)
	go func() {
		_, err := network.Client.Mint(observedContext{t.Context(), sync.OnceFunc(func() { close(begun) })}, client.AccountOf("shop"), 1)
		result <- err
	}()
	<-begun

	r := record(t, func(t testing.TB) { network.ReportingTo(t).Revert(posnettest.Checkpoint{Name: "missing"}) })
	if !strings.Contains(r.output.String(), "missing") {
		t.Errorf("the revert gives %q", &r.output)
	}
	network.Fault("clear")
	check(t, <-result)
}

// With staking, the chain records the beginning and the end of each restart.
func TestSetLeavesNoBlockToCome(t *testing.T) {
	t.Parallel()

	network := posnettest.Start(t, posnettest.Sample("staking"), posnettest.Spec("builder: {when: manual}"))
	for _, level := range []string{"warn", "info", "warn", "info"} {
		network.Set("validators: [{name: dave, logLevel: " + level + "}]")

		for _, url := range network.URLs {
			node := must(client.Dial(t.Context(), url, client.Options{}))(t)
			staking := must(node.Staking(t.Context()))(t)
			node.Close()

			for _, v := range staking.Validators {
				if v.Maintenance {
					t.Fatalf("at %s, %s is still in maintenance", url, v.Name)
				}
			}
		}
	}
}
