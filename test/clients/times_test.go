package clients_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/floatcheck"
	"github.com/posnet/posnet/internal/testkits/relaytest"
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

// The node offers no times, and calls see its clock in any order. No step of a client's counter may make up for that.
func equalMintsWithLateResponses(f *fixture) {
	const calls = 5
	start := types.TimeOf(time.Now()).RoundUp().Add(time.Second)

	var responses atomic.Int64
	f.open(relaytest.Start(f.T, f.address(), func(response []byte) relaytest.Action {
		if !bytes.Contains(response, []byte(`"headTime":`)) {
			return relaytest.Forward(response)
		}

		earlier := start.Add(-time.Duration(responses.Add(1)%calls) * time.Microsecond)
		return relaytest.Forward(statusTime.ReplaceAll(response, fmt.Appendf(nil, `,"time":"%s"`, message.Timestamp(earlier))))
	}))

	for range calls {
		f.expect(committed, f.mint(1))
	}
	f.expectIncome(calls)
}

// offeredTime matches the field of the status with which a node hands out the time of a mint.
var offeredTime = regexp.MustCompile(`"recordTime":"([^"]*)"`)

// Each mint has a time that a node has handed out. Any other could be that of another program.
func mintsUseOfferedTimes(f *fixture) {
	var offered sync.Map
	f.open(relaytest.Start(f.T, f.address(), relaytest.Observe(func(response []byte) {
		if match := offeredTime.FindSubmatch(response); match != nil {
			offered.Store(string(match[1]), true)
		}
	})))

	for range 2 {
		for _, sent := range f.expect(committed, f.mint(1).times(4)) {
			at := f.committedRecord(sent).Time
			if _, ok := offered.LoadAndDelete(at.String()); !ok {
				f.Errorf("no status has offered the time %s, or another mint has used it", at)
			}
		}
	}
	f.expectIncome(8)
}

// Programs with one key and one clock sign the same record if they read the same nonce, and choose the same time.
func signedTimesAreScattered(f *fixture) {
	const window = 10 * time.Second
	f.open(f.address())

	begin := time.Now()
	r := f.transfer(1).times(12)
	r.FrozenAt = new(begin.Unix())

	var times []time.Time
	for _, sent := range f.expect(committed, r) {
		times = append(times, f.committedRecord(sent).Time.Std())
	}

	first, last := slices.MinFunc(times, time.Time.Compare), slices.MaxFunc(times, time.Time.Compare)
	isRecent := first.After(begin.Add(-window-time.Second)) && last.Before(time.Now())
	if !isRecent || last.Sub(first) < window/5 { // by chance, that fails in one of 20 million runs
		f.Errorf("the calls began at %v, and their records have times from %v to %v", begin, first, last)
	}
}

// Three programs use two nodes and one key. Their clocks stand still, if the client can have a fake one.
func equalPaymentsOfPrograms(f *fixture) {
	const programs, calls = 3, 5

	all := []*fixture{f, f.withOtherProgram(), f.withOtherProgram()}
	for i, program := range all {
		program.open(f.network.Nodes[i%2].Addresses().API)
	}

	for _, r := range []request{f.mint(1), f.transfer(1)} {
		r.FrozenAt = new(int64(0))

		var running sync.WaitGroup
		for _, program := range all {
			running.Go(func() { program.expect(committed, r.times(calls)) })
		}
		running.Wait()
	}
	f.expectIncome(2 * programs * calls)
}
