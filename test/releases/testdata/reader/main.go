// Command reader is compiled with the Go client of a release. It reads the chain in each way, up to the block with the
// first record of an account. It prints the ids that it got in each way, except those of signers records.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"slices"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func main() {
	ctx := context.Background()
	url := os.Getenv("POSNET_URL")
	last := must(client.ParseAccount(os.Args[1]))
	c := must(client.Dial(ctx, url, client.Options{EventBuffer: 10_000}))

	ids := map[string][]types.Hash{}
	add := func(way string, items ...message.Item) (isLast bool) {
		for _, item := range items {
			if item.Type != types.Signers {
				ids[way] = append(ids[way], item.ID())
			}
		}
		return slices.ContainsFunc(items, func(item message.Item) bool { return item.Receiver == last })
	}

	blocks := must(c.Subscribe(ctx, message.TopicBlocks))
	for height := range int64(blocks.Height) {
		add("Subscribe", must(c.Block(ctx, height+1, client.BlockArgs{})).Items...)
	}

	var head uint64
	for event := range blocks.Events {
		if add("Subscribe", event.Block.Items...) {
			head = event.Block.Index
			break
		}
	}
	must(head, c.Err())
	must(c.Unsubscribe(ctx, message.TopicBlocks))

	for start := uint64(0); start < head; {
		page := must(c.Blocks(ctx, client.BlocksArgs{Start: int64(start), Limit: int(min(head-start, 100))}))
		start = page.Next

		for _, block := range page.Blocks {
			add("Blocks", block.Items...)
			if block.Count() > 0 {
				add("Block", must(c.Block(ctx, int64(block.Index), client.BlockArgs{IDs: true})).Items...)
			}
		}
	}

	must(head, c.Do(ctx, message.OpSubscribe, map[string]any{"topics": []string{"blocks"}, "from": 1}, nil))
	for event := range blocks.Events {
		if event.Block.Index <= head && add("Subscribe from", event.Block.Items...) {
			break
		}
	}
	must(head, c.Err())

	network := must(client.Connect(ctx, []string{url}, client.NetworkOptions{}))
	for r, err := range network.Follow(ctx, client.FollowOptions{}) {
		if add("Follow", must(r, err).Record) {
			break
		}
	}

	must(head, json.NewEncoder(os.Stdout).Encode(ids))
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
