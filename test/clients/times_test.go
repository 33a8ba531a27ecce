package clients_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/floatcheck"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// committedRecord returns the record of a result, as the first node has stored it.
func (f *fixture) committedRecord(sent result) *types.Record {
	f.Helper()

	var id types.Hash
	check(f.T, id.UnmarshalText([]byte(sent.ID)))

	c, err := client.Dial(f.Context(), f.address(), client.Options{})
	check(f.T, err)
	defer c.Close()

	found, err := c.Record(f.Context(), id)
	check(f.T, err)
	return found.Record.Record
}

func timesSurviveFloat(f *fixture) {
	f.open(f.address())

	for _, r := range []request{f.transfer(1), f.mint(1)} {
		for _, sent := range f.expect(committed, r.times(3)) {
			text, err := json.Marshal(f.committedRecord(sent))
			check(f.T, err)
			check(f.T, floatcheck.JSON(text))
		}
	}
}

// A store reads the numbers of a pending record as doubles, and may print fewer digits than they have.
func pendingSurvivesStore(f *fixture) {
	f.open(f.address())

	for _, r := range []request{f.transfer(1), f.mint(10)} {
		sent := f.expect(pooled, r.withoutWaiting())[0]

		var document map[string]any
		check(f.T, json.Unmarshal(sent.Pending, &document))
		if _, isText := document["record"].(map[string]any)["t"].(string); !isText {
			f.Errorf("t is no string in %s", sent.Pending)
		}

		stored, err := json.Marshal(document)
		check(f.T, err)
		f.expect(committed, request{Op: "resolve", Pending: stored})
	}
	f.expectIncome(11)
}

// A damaged copy of a committed payment has another id, and its nonce is used. To call it dropped would pay twice.
func resolveWithWrongSignature(f *fixture) {
	f.open(f.address())

	damaged := *f.committedRecord(f.expect(committed, f.transfer(7))[0])
	damaged.Time++
	damaged.Finalize()

	stored, err := json.Marshal(client.Pending{NetworkID: f.network.Genesis.Network(), Record: &damaged})
	check(f.T, err)
	stored = fmt.Appendf(nil, `{"id":"%s","signer":"%s",%s`, damaged.ID(), damaged.Sender, stored[1:]) // for JavaScript

	got := f.call(f.resolve(result{Pending: stored}))[0]

	// JavaScript and Python raise the error of an invalid argument, which is no outcome.
	isInvalid := strings.Contains(got.Text, "TypeError") || strings.Contains(got.Text, "ValueError")
	if (got.State != unknown && !isInvalid) || !strings.Contains(got.Text, "signature") {
		f.Errorf("resolve is %s, want a refusal of the signature: %s", got.State, got.Text)
	}
	f.expectIncome(7)
}

// Concurrent calls see the times of a node in any order. No step of a client's counter may make up for that.
func equalMintsWithLateResponses(f *fixture) {
	const calls = 5
	start := types.TimeOf(time.Now()).RoundUp().Add(time.Second)

	var responses atomic.Int64
	g := &gateway{edit: func(response []byte) []byte {
		if !bytes.Contains(response, []byte(`"headTime":`)) {
			return response
		}

		earlier := start.Add(-time.Duration(responses.Add(1)%calls) * time.Microsecond)
		return statusTime.ReplaceAll(response, fmt.Appendf(nil, `,"time":"%s"`, message.Timestamp(earlier)))
	}}
	f.open(g.start(f.T, f.address()))

	for range calls {
		f.expect(committed, f.mint(1))
	}
	f.expectIncome(calls)
}
