package situations

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/posnettest"
)

func Test_failure(t *testing.T) {
	network := shared.Use(t)
	pay(t, network, "till")
	network.Set("builder: {when: manual}")
	network.Stop("alice")
	t.Fatal("on purpose")
}

func Test_skip(t *testing.T) {
	pay(t, shared.Use(t), "till")
	t.Skip()
}

// giveUpOnLoop is the timeout of a single test in Go. The flag -timeout ends the whole program instead.
func giveUpOnLoop(t *testing.T, network *posnettest.Network) {
	key := network.Account(0).Key
	go func() {
		for { // it ignores all errors
			network.Client.Transfer(context.Background(), key, till, 1, nil)
			time.Sleep(20 * time.Millisecond)
			network.Client.Balance(context.Background(), till)
		}
	}()

	time.Sleep(time.Second)
	t.Error("timed out")
}

func Test_test_timeout(t *testing.T) { giveUpOnLoop(t, shared.Use(t)) }

func Test_hook_timeout(t *testing.T) {
	network := shared.Use(t)
	t.Cleanup(func() { giveUpOnLoop(t, network) })
}

// This runs with one slot, which the late test takes from the holder.
func Test_late_turn(t *testing.T) {
	t.Run("holder", func(t *testing.T) {
		pay(t, shared.Use(t), "till")
		t.Run("case", func(t *testing.T) { t.Parallel() })
		t.Parallel()
		time.Sleep(500 * time.Millisecond) // the late test is then first in the queue for the slot
	})
	t.Run("late", func(t *testing.T) {
		t.Parallel()
		pay(t, shared.Use(t), "till")
	})
}

// wrapped is the test that a framework passes.
type wrapped struct{ testing.TB }

func Test_nesting(t *testing.T) {
	pay(t, shared.Use(wrapped{t}), "group")

	for _, name := range []string{"a", "a/b"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			network := shared.Use(wrapped{t})
			expect(t, network, "group", 50)
			pay(t, network, "group")
			time.Sleep(200 * time.Millisecond)
			expect(t, network, "group", 100)
		})
	}
}

func Test_concurrency_names(t *testing.T) {
	hasTurn := make(chan struct{})
	t.Run("check /orders", func(t *testing.T) {
		t.Parallel()
		shared.Use(t)
		close(hasTurn)
		check(t)
	})
	t.Run("check /orders/pay", func(t *testing.T) {
		t.Parallel()
		<-hasTurn
		check(t)
	})
}

// The waiting tests fill both slots, but the holder needs none: a subtest of it is cleaning up.
func Test_concurrency_cleanup(t *testing.T) {
	isCleaningUp := make(chan struct{})
	t.Run("waiters", func(t *testing.T) {
		t.Parallel()
		<-isCleaningUp
		for i := range 2 {
			t.Run(fmt.Sprint(i), func(t *testing.T) {
				t.Parallel()
				shared.Use(t)
			})
		}
	})
	t.Run("holder", func(t *testing.T) {
		t.Parallel()
		shared.Use(t)
		t.Run("group", func(t *testing.T) {
			t.Parallel()
			t.Cleanup(func() {
				close(isCleaningUp)
				time.Sleep(2 * time.Second)
			})
			t.Run("case", func(t *testing.T) { t.Parallel() })
		})
	})
}

// Tests from several goroutines share the slot of their parent.
func Test_concurrency_goroutines(t *testing.T) {
	var tests sync.WaitGroup
	for i := range 3 {
		tests.Go(func() {
			t.Run(fmt.Sprint("check ", i), func(t *testing.T) {
				check(t)
				time.Sleep(time.Second)
			})
		})
	}
	tests.Wait()
}

func Test_readers(t *testing.T) {
	heights := map[uint64]bool{}
	for i := range 10 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			heights[expect(t, shared.Use(t), "till", 500)] = true
			if len(heights) > 1 {
				t.Errorf("the readers have seen the heights %v", heights)
			}
		})
	}
}
