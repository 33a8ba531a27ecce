package posnettest_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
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
	seed, _ := strconv.ParseUint(os.Getenv("POSNET_TEST_SEED"), 10, 64)
	t.Logf("to replay, set POSNET_TEST_SEED=%d", seed)
	random := rand.New(rand.NewPCG(seed, 0))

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
