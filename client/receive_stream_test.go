package client

import (
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

// The connection of a slow loop has ended, and its read buffer has more events. The loop then continues.
func TestEndedStreamSkipsNoBlock(t *testing.T) {
	c := &Client{done: make(chan struct{}), err: errNodeGivenUp}
	close(c.done)

	blocks := make(chan *message.BlockRecords, 1)
	blocks <- &message.BlockRecords{Height: 1}
	c.stream.Store(&blocks)

	next := uint64(1)
	for height := uint64(2); height < 100; height++ {
		if c.publish(message.Event{Topic: message.TopicRecords, Records: &message.BlockRecords{Height: height}}) != nil {
			return // ends Client.read
		}

		for ; len(blocks) > 0; next++ {
			if got := (<-blocks).Height; got != next {
				t.Fatalf("got block %d, want %d", got, next)
			}
		}
	}
}
