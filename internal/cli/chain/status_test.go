package chain

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

// lateReporter is a node with one peer, which is at height 0 until it reports the node's height.
type lateReporter struct {
	head     uint64
	reportAt time.Time
}

func (l lateReporter) peerHeight() uint64 {
	if time.Now().Before(l.reportAt) {
		return 0
	}
	return l.head
}

func (l lateReporter) Peers(context.Context) ([]message.Peer, error) {
	return []message.Peer{{Online: true, Height: l.peerHeight()}}, nil
}

func (l lateReporter) Validators(context.Context, uint64) (message.Validators, error) {
	return message.Validators{Height: l.head + 1, Validators: []message.Validator{{Height: l.peerHeight()}}}, nil
}

func TestAwaitPeerHeights(t *testing.T) {
	for name, tt := range map[string]struct {
		online      bool
		head, want  uint64
		delay, wait time.Duration
	}{
		"the peer reports late": {online: true, head: 2, delay: time.Second, want: 2, wait: time.Second},
		"it is really behind":   {online: true, head: 2, delay: time.Hour, wait: peerReportTimeout},
		"it is offline":         {head: 2},
		"the chain grows":       {online: true, head: 3, wait: peerPollInterval},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := report{Status: message.Status{Height: 2}, Peers: []message.Peer{{Online: tt.online}}}
			r.Validators.Validators = []message.Validator{{}}

			start := time.Now()
			r.awaitPeerHeights(t.Context(), lateReporter{tt.head, start.Add(tt.delay)})

			if got := r.Validators.Validators[0].Height; got != tt.want || time.Since(start) != tt.wait {
				t.Errorf("%s: height %d after %v, want %d after %v", name, got, time.Since(start), tt.want, tt.wait)
			}
		})
	}
}

func TestStatusNamesAwaitedValidators(t *testing.T) {
	for _, halt := range []*message.Halt{nil, {Reason: message.HaltNoQuorum}} {
		r := report{Status: message.Status{Ready: true, Awaited: []string{"dave"}, Halt: halt}}

		var out strings.Builder
		if err := r.print(&out, time.Now()); err != nil || strings.Contains(out.String(), "dave") != (halt == nil) {
			t.Errorf("with the halt %v: %v\n%s", halt, err, &out)
		}
	}
}

func TestStatusSaysHowToEndEmptyRounds(t *testing.T) {
	for _, areEmpty := range []bool{false, true} {
		r := report{Status: message.Status{Ready: true, Withholding: []string{"dave"}, EmptyRounds: areEmpty}}

		var out strings.Builder
		err := r.print(&out, time.Now())
		for _, fact := range []string{"dave", "posnet mine"} {
			if err != nil || strings.Contains(out.String(), fact) != areEmpty {
				t.Errorf("with emptyRounds %t: %v\n%s", areEmpty, err, &out)
			}
		}
	}
}

func TestStatusNamesTheFirstBlockOfIncompleteCounts(t *testing.T) {
	for _, from := range []uint64{1, 4711} {
		r := report{Status: message.Status{Ready: true}, Fairness: message.Fairness{FromHeight: from}}

		var out strings.Builder
		err := r.print(&out, time.Now())
		if isNamed := strings.Contains(out.String(), fmt.Sprint("block ", from)); err != nil || isNamed != (from > 1) {
			t.Errorf("with counts from block %d: %v\n%s", from, err, &out)
		}
	}
}

func TestPrintBackfill(t *testing.T) {
	for _, tt := range []struct {
		progress *message.Backfill
		want     string
	}{
		{nil, ""},
		{&message.Backfill{ExecutedFrom: 90}, ""},
		{&message.Backfill{Active: true, Remaining: 7}, "bob is fetching the blocks below 50: 7 to go\n"},
		{&message.Backfill{Remaining: 7, Obstacle: "no space"}, "bob cannot fetch the blocks below 50: no space\n"},
	} {
		var out strings.Builder
		printBackfill(&out, message.Status{Name: "bob", EarliestHeight: 50, Backfill: tt.progress})
		if out.String() != tt.want {
			t.Errorf("%+v: got %q, want %q", tt.progress, out.String(), tt.want)
		}
	}
}
