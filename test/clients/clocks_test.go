package clients_test

import (
	"bytes"
	"regexp"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// statusTime matches the fields of the status from which clients take the time of a mint.
var statusTime = regexp.MustCompile(`,"time":"[^"]*"(,"recordTime":"[^"]*")?`)

// wrongClock is a situation in which the clock of the node is ahead of that of the client by shift.
type wrongClock struct{ shift time.Duration }

func (w wrongClock) run(f *fixture) {
	clock := f.useShiftedNetwork(w.shift)
	f.open(f.address())

	f.expect(committed, f.mint(1).times(3))
	f.expect(committed, f.transfer(1))

	// The newest block is now too old to give a mint its time.
	clock.advance(4*time.Hour + 30*time.Minute)
	f.expect(committed, f.mint(1).times(3))
	f.expectIncome(7)
}

// A node refuses the time of a mint, as it does if that time is from a node with another clock.
func refusedTime(f *fixture) {
	var isShifted atomic.Bool
	isShifted.Store(true)

	f.open(relaytest.Start(f.T, f.address(), func(response []byte) relaytest.Action {
		if bytes.Contains(response, []byte(message.ReasonTimeOutOfRange)) {
			isShifted.Store(false)
		}
		if !isShifted.Load() || !bytes.Contains(response, []byte(`"onlineStake":`)) {
			return relaytest.Forward(response)
		}
		return relaytest.Forward(statusTime.ReplaceAll(response, []byte(`,"time":"2100-01-01T00:00:00Z","recordTime":"4102444800"`)))
	}))

	f.expect(committed, f.mint(1))
	f.expectIncome(1)
	if isShifted.Load() {
		f.Error("the node has refused no time")
	}
}

// The chain was created while all clocks were ahead. Its time stands still until they have caught up.
func clocksSetBack(f *fixture) {
	f.useShiftedNetwork(8 * time.Hour).advance(-8 * time.Hour)

	for range 2 {
		f.open(f.address())
		f.expect(committed, f.mint(1).times(3))
	}
	f.expectIncome(6)

	// The time of that chain does not affect the records for the next one.
	f.useShiftedNetwork(0)
	f.open(f.address())
	f.expect(committed, f.mint(1))
}

func frozenClock(f *fixture) {
	var income uint64
	f.open(f.address())

	for _, at := range []time.Time{time.Now(), time.Now().AddDate(70, 0, 0), time.Unix(0, 0)} {
		for _, r := range []request{f.mint(1), f.transfer(1)} {
			r.FrozenAt = new(at.Unix())
			income += uint64(len(f.expect(committed, r.times(3))))
		}
	}
	f.expectIncome(income)
}
