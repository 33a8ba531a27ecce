package releasetest

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// The index as the releases store it.
const (
	segmentBlocks  = 1024
	postingsPrefix = "xp"
)

// reportedHistory returns the history of dev0. It has data both in the stored segment and above it.
func (f *fixture) reportedHistory() (history message.History) {
	f.decode("reported/node/history-dev0.json", &history)

	hasData := map[bool]bool{}
	for _, r := range history.Records {
		if len(r.Record.Data) > 0 {
			hasData[isInSegment(r)] = true
		}
	}
	if !hasData[true] || !hasData[false] {
		f.Fatalf("the history lacks data up to block %d or above it: %+v", segmentBlocks, history.Records)
	}

	return history
}

func isInSegment(r message.CommittedRecord) bool { return r.Height <= segmentBlocks }

func (f *fixture) checkHistory(c *client.Client, account types.Account, want []message.CommittedRecord) {
	f.Helper()

	got, err := c.History(f.Context(), account, client.HistoryArgs{})
	f.must(err)

	isSame := func(a, b message.CommittedRecord) bool { return a.ID == b.ID && a.Height == b.Height }
	if !got.Index.Complete || !slices.EqualFunc(got.Records, want, isSame) {
		f.Errorf("the history is %+v, want a complete one with %+v", got, want)
	}
}

// A node that indexed the blocks again would report the same history. Only a change of the stored segment shows
// that the node reads it.
func TestStoredIndexIsUsed(t *testing.T) {
	forEachFixture(t, []string{dataKind}, func(f *fixture) {
		history := f.reportedHistory()
		f.deletePostings()

		c := f.dial(f.startAlone("false"), f.status.Height)
		f.checkHistory(c, history.Account, slices.DeleteFunc(history.Records, isInSegment))
	})
}

func (f *fixture) deletePostings() {
	id := store.Identity{Network: f.status.NetworkID, Validator: f.status.Key}
	data, err := store.Open(f.path(networkDir, "alice", "data"), id, nil)
	f.must(err)
	defer func() { f.must(data.Close()) }()

	postings, err := data.Store.MetaRange([]byte(postingsPrefix), nil, math.MaxInt32)
	if err != nil || len(postings) == 0 {
		f.Fatalf("the fixture has no stored segment: %v", err)
	}

	for i := range postings {
		postings[i].Value = nil
	}
	f.must(data.Store.PutMeta(postings...))
}

func TestStoredIndexIsContinued(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{dataKind}, func(f *fixture) {
		history := f.reportedHistory()

		api, stop := f.up("-f", "network.yaml")
		f.dial(api.Address(0), f.status.Height)
		send := []string{"send", "--url", api.Address(0), "--from", "dev0", "--to", "dev1", "1", "-o", "json", "--data"}

		var sent message.CommittedRecord
		f.must(json.Unmarshal(f.posnet(append(send, "order-19")...), &sent))
		f.checkFails("maxDataBytes", append(send, strings.Repeat("x", int(f.status.Params.MaxDataBytes)+1))...)
		stop()

		// The node stores the next segment, which has records of both programs.
		const height = 2*segmentBlocks + 1
		c := f.dial(f.startAlone(fmt.Sprintf("height <= %d", height)), height)
		f.checkHistory(c, history.Account, slices.Insert(history.Records, 0, sent))
	})
}
