// Package situations has the suites of runnertest. The names of a suite's tests begin with that of its situation.
package situations

import (
	"context"
	"log"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/posnettest"
)

var (
	shared *posnettest.Shared
	till   = client.AccountOf("till")
)

func TestMain(m *testing.M) {
	var attach posnettest.Option
	if os.Getenv("SITUATION") == "attached" || os.Getenv("SITUATION") == "processes" {
		attach = posnettest.Attach()
	}

	var err error
	if shared, err = posnettest.StartShared(prepare, posnettest.Sample(os.Getenv("SAMPLE")), attach); err != nil {
		log.Fatal(err)
	}

	if meeting := os.Getenv("MEETING"); meeting != "" {
		if err := exec.Command("sh", "-c", meeting).Run(); err != nil {
			log.Fatal(err)
		}
	}

	m.Run()
	if err := shared.Close(); err != nil {
		log.Fatal(err)
	}
}

func prepare(network *posnettest.Network) error {
	if os.Getenv("ROLE") == "second" {
		return nil
	}

	ctx := context.Background()
	if _, err := network.Client.Mint(ctx, till, 500); err != nil || os.Getenv("SITUATION") != "readers" {
		return err
	}

	if os.Getenv("SAMPLE") == "staking" {
		if _, err := network.Client.Delegate(ctx, network.Account(0).Key, "alice", 1000); err != nil {
			return err
		}
	}
	network.Set("builder: {when: manual}")
	return nil
}

func expect(t *testing.T, network *posnettest.Network, account string, want uint64) (height uint64) {
	t.Helper()

	got, err := network.Client.Balance(t.Context(), client.AccountOf(account))
	if err != nil || got.Balance != want {
		t.Fatalf("%s has %d tokens, want %d: %v", account, got.Balance, want, err)
	}
	return got.Head
}

func pay(t *testing.T, network *posnettest.Network, account string) {
	t.Helper()

	if _, err := network.Client.Transfer(t.Context(), network.Account(0).Key, client.AccountOf(account), 50, nil); err != nil {
		t.Fatal(err)
	}
}

func check(t *testing.T) {
	network := shared.Use(t)
	expect(t, network, "till", 500)
	expect(t, network, "group", 0)
	if os.Getenv("SITUATION") == "processes" {
		return
	}

	if os.Getenv("SITUATION") == "readers" {
		network.Set("builder: {when: pool.size >= 1}")
	}
	pay(t, network, "till")
	time.Sleep(200 * time.Millisecond)
	expect(t, network, "till", 550)
}

// All suites have these.
func TestCheckA(t *testing.T) { check(t) }
func TestCheckB(t *testing.T) { check(t) }
func TestCheckC(t *testing.T) { check(t) }
