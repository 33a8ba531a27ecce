package clients_test

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/posnettest"
)

const shortHistory = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: short}
spec:
  validators: [{name: alice, stake: 100}]
  builder: {when: manual}
  storage: {keepBlocks: 1000}
  staking: {}
  ledger: {devAccounts: {count: 1}}
`

// advisedHeight matches the example in an error for pruned blocks.
var advisedHeight = regexp.MustCompile(`such as (?:start=)?(\d+)`)

func followAdviceOfLoops(f *fixture) {
	network := f.startShortHistory()

	var reads []request
	for _, topic := range topics {
		bookmark := f.expect(committed, resuming(topic, ""))[0].Bookmark
		reads = append(reads, resuming(topic, ""), resuming(topic, bookmark), resuming(topic, withoutHash(bookmark)))
	}
	f.followAdvice(network, reads...)
}

func followAdviceOfHistory(f *fixture) {
	f.followAdvice(f.startShortHistory(), request{Op: "history", Receiver: "dev0"})
}

// startShortHistory returns a network that keeps few blocks. Its first one has a record and an event.
func (f *fixture) startShortHistory() *posnettest.Network {
	program, err := programtest.Build(f.TempDir())
	check(f.T, err)

	network := posnettest.Start(f.T, posnettest.Program(program), posnettest.Manifest(shortHistory))
	f.mineDeposits(network, 1)
	f.open(network.URLs[0])

	return network
}

// followAdvice expects that reads fail once their blocks are pruned, and that each works as its error advises, even after
// further pruning.
func (f *fixture) followAdvice(network *posnettest.Network, reads ...request) {
	f.mineAndPrune(network, 1010)

	for i, r := range reads {
		text := f.expect(failed, r)[0].Text
		match := advisedHeight.FindStringSubmatch(text)
		if match == nil {
			f.Fatalf("%+v fails without advice: %s", r, text)
		}

		reads[i].From, _ = strconv.ParseUint(match[1], 10, 64)
		if strings.Contains(text, "omit the bookmark") {
			reads[i].Bookmark = ""
		}
	}

	f.mineAndPrune(network, 50)
	f.mineDeposits(network, 1)

	for _, r := range reads {
		if got := f.expect(committed, r)[0]; got.Height < r.From {
			f.Errorf("%+v returns the height %d", r, got.Height)
		}
	}
}

// mineAndPrune returns when the node has only the blocks that it must keep. It prunes at once after a start.
func (f *fixture) mineAndPrune(network *posnettest.Network, blocks int) {
	const keepBlocks = 1000

	head := network.Mine(blocks)
	network.Stop("alice")
	network.Start("alice")

	await.NoError(f, "the node has pruned", func() error {
		return network.Client.Read(f.Context(), func(ctx context.Context, c *client.Client) error {
			s, err := c.Status(ctx)
			if err == nil && s.EarliestHeight <= head-keepBlocks {
				return fmt.Errorf("its oldest block is %d of %d", s.EarliestHeight, head)
			}
			return err
		})
	})
	f.open(network.URLs[0])
}
