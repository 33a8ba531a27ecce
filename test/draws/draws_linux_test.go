// Package draws_test checks with the real program that the draws of a chain with a seed repeat.
package draws_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/posnettest"
)

var runs = flag.Int("runs", 1, "how many networks TestWinnersAndRewardsRepeat starts")

func TestMain(m *testing.M) { programtest.Main(m) }

const spec = "{builder: {when: manual}, consensus: {proposeTimeout: 50ms}, staking: {epochBlocks: 4}, ledger: {blockReward: 1000}}"

// These are the results of the seed 7. Users' tests have such values too, so they must not change.
const (
	firstWinners = "cabbbdbc"
	laterWinners = "abadbbaabbadadbd"
	wantReward   = 899
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// winners returns the initials of the winners, from block 1.
func winners(t *testing.T, url string) (initials string) {
	t.Helper()

	c, err := client.Dial(t.Context(), url, client.Options{})
	check(t, err)
	defer c.Close()

	list, err := c.Winners(t.Context(), 100)
	check(t, err)

	letters := make([]byte, len(list))
	for _, w := range list {
		letters[w.Height-1] = w.Validator[0]
	}
	return string(letters)
}

// The delegation gives alice over a third of the stake, so its epoch ends on time only with her precommit.
func TestWinnersAndRewardsRepeat(t *testing.T) {
	t.Parallel()

	for run := range *runs {
		t.Run(strconv.Itoa(run), func(t *testing.T) {
			network := posnettest.Start(t, posnettest.Sample("staking"), posnettest.Spec(spec), posnettest.Seed(7))
			c, user := network.Client, network.Account(0)

			network.Mine(len(firstWinners))
			alice, err := c.Validator(t.Context(), "alice")
			check(t, err)
			delegation := &types.Record{Type: types.Delegate, Validator: alice.Key, Amount: 1_000_000}
			_, err = c.Submit(t.Context(), delegation, client.SendOptions{Key: &user.Key})
			check(t, err)
			network.Mine(len(laterWinners))

			delegations, err := c.Delegations(t.Context(), user.Address)
			check(t, err)
			got := winners(t, network.URLs[0])
			if got != firstWinners+laterWinners || delegations.Delegations[0].Tokens != 1_000_000+wantReward {
				t.Errorf("the winners are %s, and the delegations %+v", got, delegations)
			}
		})
	}
}

func TestFrozenProposerKeepsItsTurn(t *testing.T) {
	t.Parallel()

	posnet := programtest.Program{Dir: t.TempDir()}
	posnet.DownAtCleanup(t)
	output := posnet.MustRun(t, "up", "--detach", "-o=json", "--seed=7", "--sample=staking", "--spec="+spec,
		"--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0")

	var info admin.Info
	check(t, json.Unmarshal([]byte(output), &info))
	dir, err := filepath.Abs(filepath.Join(posnet.Dir, admin.DefaultDir, info.Name))
	check(t, err)

	// Both stalls outlast a poll of mine and the propose timeout. The second also ends the node's connections.
	stall := suitetest.ByTier(t, 3*time.Second, 12*time.Second)
	proposer := info.Nodes[slices.IndexFunc(info.Nodes, func(n admin.Node) bool { return n.Name[0] == firstWinners[1] })]
	pid := findNode(t, filepath.Join(dir, proposer.Name))

	check(t, syscall.Kill(pid, syscall.SIGSTOP))
	thaw := time.AfterFunc(stall, func() { syscall.Kill(pid, syscall.SIGCONT) })
	defer thaw.Reset(0)
	posnet.MustRun(t, "mine", fmt.Sprint(len(firstWinners)))

	if got := winners(t, proposer.URL); got != firstWinners {
		t.Errorf("the winners are %s, want %s", got, firstWinners)
	}
}

// findNode returns the process that has the directory of a validator as an argument.
func findNode(t *testing.T, dir string) (pid int) {
	t.Helper()

	paths, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, path := range paths {
		if args, _ := os.ReadFile(path); bytes.Contains(args, []byte("\x00"+dir+"\x00")) {
			pid, _ = strconv.Atoi(filepath.Base(filepath.Dir(path)))
			return pid
		}
	}

	t.Fatalf("no process runs in %s", dir)
	return 0
}
