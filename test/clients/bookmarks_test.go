package clients_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/posnettest"
)

var topics = []string{"records", "events"}

func resuming(topic, bookmark string) request {
	return request{Op: "first", Topic: topic, Bookmark: bookmark}
}

// startStaking returns a network of posnet up that has events, and makes blocks only on request.
func (f *fixture) startStaking() *posnettest.Network {
	program, err := programtest.Build(f.TempDir())
	check(f.T, err)

	return posnettest.Start(f.T, posnettest.Program(program), posnettest.Sample("staking"), posnettest.Spec(`builder: {when: manual}`))
}

// mineDeposits makes one block with some records, each of which causes an event.
func (f *fixture) mineDeposits(network *posnettest.Network, count int) {
	key, err := client.DevKey("dev0")
	check(f.T, err)
	alice, err := network.Client.Validator(f.Context(), "alice")
	check(f.T, err)

	for range count {
		deposit := &types.Record{Type: types.Delegate, Validator: alice.Key, Amount: 10}
		_, err := network.Client.Submit(f.Context(), deposit, client.SendOptions{Key: &key})
		check(f.T, err)
	}
	network.Mine(1)
}

func (f *fixture) blockHash(network *posnettest.Network, height int) string {
	var block message.Block
	check(f.T, network.Client.Read(f.Context(), func(ctx context.Context, c *client.Client) (err error) {
		block, err = c.Block(ctx, int64(height), client.BlockArgs{})
		return err
	}))

	return block.Hash.String()
}

// withoutHash returns a bookmark as release 0.6.0 wrote it.
func withoutHash(bookmark string) string { return strings.Join(strings.Split(bookmark, ":")[:5], ":") }

// On its first run, a program passes whatever its storage returns for a missing value. It must get the past, too.
func firstRunWithoutBookmark(f *fixture) {
	network := f.startStaking()
	f.mineDeposits(network, 1)
	f.mineDeposits(network, 1)
	f.open(network.URLs...)

	for _, topic := range topics {
		for _, c := range []struct {
			request request
			want    uint64
		}{
			{request{}, 1},
			{request{Nulls: true}, 1},
			{request{EmptyBookmark: true}, 1},
			{request{EmptyBookmark: true, From: 2}, 2},
		} {
			c.request.Op, c.request.Topic = "first", topic
			c.request.EndsAtHeight = true // or a loop that has skipped the items would wait forever
			if got := f.expect(committed, c.request)[0].Height; got != c.want {
				f.Errorf("%+v: the first item is in block %d, want %d", c.request, got, c.want)
			}
		}
	}
}

// A program stops after each item, and at the end of each block. All clients must write the same bookmarks.
func resumeAtEachItem(f *fixture) {
	const blocks, itemsPerBlock = 2, 3

	network := f.startStaking()
	network.Revert(network.Checkpoint())
	for range blocks {
		f.mineDeposits(network, itemsPerBlock)
	}

	var stored string
	run := func(r request, nextHeight, nextIndex int) result {
		f.open(network.URLs[nextIndex%len(network.URLs)])
		got := f.expect(committed, r)[0]

		stored = got.Bookmark
		lastHeight := nextHeight
		if nextIndex == 0 {
			lastHeight--
		}

		want := fmt.Sprintf("%s:%d:%d:1:%s:%.12s", r.Topic, nextHeight, nextIndex, network.Client.ID(), f.blockHash(network, lastHeight))
		if stored != want {
			f.Fatalf("the bookmark after %q is %q, want %q", r.Bookmark, stored, want)
		}
		return got
	}

	for topic, firstIndex := range map[string]int{"records": 1, "events": 0} { // record 0 lists the signers
		stored = ""
		for height := 1; height <= blocks; height++ {
			for index := firstIndex; index < firstIndex+itemsPerBlock; index++ {
				if got := run(resuming(topic, stored), height, index+1); int(got.Height) != height || int(got.Index) != index {
					f.Fatalf("%s: got item %d of block %d, want %d of %d", topic, got.Index, got.Height, index, height)
				}
			}

			run(request{Op: "first", Topic: topic, Bookmark: stored, EndsAtHeight: true}, height+1, 0)
		}
	}
}

// The other chain is first shorter than the bookmark, and then longer. The client is first the old one, and then new.
func resumeOnOtherChain(f *fixture) {
	network := f.startStaking()
	saved := network.Checkpoint()
	f.mineDeposits(network, 1)
	f.open(network.URLs...)

	var resumptions []request
	for _, topic := range topics {
		resumptions = append(resumptions, resuming(topic, f.expect(committed, resuming(topic, ""))[0].Bookmark))
	}
	expectFailures := func(reason string) {
		for _, r := range resumptions {
			f.expectFailure(reason, r)
		}
	}

	network.Revert(saved)
	expectFailures("reverted to a checkpoint")

	f.mineDeposits(network, 3)
	f.open(network.URLs...)
	expectFailures("reverted to a checkpoint")

	f.open(f.address())
	expectFailures("was reset")
}

func damagedBookmarks(f *fixture) {
	f.open(f.address())
	f.expect(committed, f.transfer(1))
	valid := f.expect(committed, resuming("records", ""))[0].Bookmark

	for _, damaged := range []string{"5", secret, valid[:len(valid)-1], valid + ":", " \n", strings.Replace(valid, ":", ":-", 1)} {
		f.expectFailure("bookmark is invalid", resuming("records", damaged))
	}
	f.expectFailure("bookmark is invalid", resuming("events", valid))
}

func bookmarksWithWhiteSpace(f *fixture) {
	f.open(f.address())
	f.expect(committed, f.transfer(1).times(2))
	valid := f.expect(committed, firstRecord)[0].Bookmark
	want := f.expect(committed, resuming("records", valid))[0].Bookmark

	for _, bookmark := range []string{valid + "\n", " \t" + valid + "\r\n", " " + withoutHash(valid) + "\n"} {
		if got := f.expect(committed, resuming("records", bookmark))[0].Bookmark; got != want {
			f.Errorf("the bookmark after %q is %q, want %q", bookmark, got, want)
		}
	}
}
