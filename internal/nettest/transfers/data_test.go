package transfers

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestDataFollowsFromTheSeed(t *testing.T) {
	const dataBytes = 17
	dataOf := func(seed byte) (all []string) {
		c := newFundedChain(Options{Rate: 120, DataBytes: dataBytes, Nodes: 2, FaucetMax: tokens, Seed: types.Hash{seed}})
		c.run(time.Second, always(Accepted))

		for _, r := range c.pool {
			if len(r.Data) != dataBytes {
				t.Fatalf("a transfer has %d bytes of data, want %d", len(r.Data), dataBytes)
			}
			all = append(all, string(r.Data))
		}
		return all
	}

	first := dataOf(1)
	if len(first) <= accounts || !slices.Equal(first, dataOf(1)) {
		t.Errorf("two runs with one seed differ, or have too few transfers: %d", len(first))
	}

	both := slices.Concat(first, dataOf(2))
	if different := slices.Compact(slices.Sorted(slices.Values(both))); len(different) < len(both) {
		t.Errorf("%d transfers have only %d different values", len(both), len(different))
	}
}

func TestBacklogWithDataFitsIntoRequests(t *testing.T) {
	for _, dataBytes := range []int{maxRequestData / maxBatch, types.MaxDataBytes} {
		c := newFundedChain(Options{Rate: maxBatch, DataBytes: dataBytes, Nodes: 1, FaucetMax: tokens})
		c.now = c.now.Add(time.Second)

		sent := 0
		for r := range c.requests {
			text, err := json.Marshal(r.Records)
			if err != nil || len(text) > message.MaxFrameBytes*3/4 {
				t.Errorf("%d transfers with %d bytes of data are %d bytes of JSON: %v", len(r.Records), dataBytes, len(text), err)
			}
			sent += len(r.Records)
			c.respond(r, Accepted)
		}
		if sent < maxBatch {
			t.Errorf("with %d bytes of data, %d transfers were sent, want %d", dataBytes, sent, maxBatch)
		}
	}
}
