package clients_test

import (
	"bytes"
	"regexp"
	"time"
)

// statusTime matches the field of the status that nodes up to 0.3.0 lack.
var statusTime = regexp.MustCompile(`,"time":"[^"]*"`)

// olderNode returns the address of the first node, as that of an earlier release.
func (f *fixture) olderNode() string {
	g := &gateway{edit: func(response []byte) []byte {
		if !bytes.Contains(response, []byte(`"headTime":`)) {
			return response
		}
		return statusTime.ReplaceAll(response, nil)
	}}

	return g.start(f.T, f.address())
}

// wrongClock is a situation in which the clock of the node is ahead of that of the client by shift.
type wrongClock struct {
	shift   time.Duration
	isOlder bool
}

func (w wrongClock) run(f *fixture) {
	clock := f.useShiftedNetwork(w.shift)
	if w.isOlder {
		f.open(f.olderNode())
	} else {
		f.open(f.address())
	}

	f.expect(committed, f.mint(1).times(3))
	f.expect(committed, f.transfer(1))

	// The newest block is now too old to give a mint its time.
	clock.advance(4*time.Hour + 30*time.Minute)
	f.expect(committed, f.mint(1).times(3))
	f.expectIncome(7)
}

// Here only the clock of the client can give a mint its time.
func idleOlderNode(f *fixture) {
	const idle = 72 * time.Hour
	f.useShiftedNetwork(-idle).advance(idle)

	f.open(f.olderNode())
	f.expect(committed, f.mint(1))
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

	for _, address := range []string{f.address(), f.olderNode()} {
		f.open(address)

		for _, at := range []time.Time{time.Now(), time.Now().AddDate(70, 0, 0), time.Unix(0, 0)} {
			for _, r := range []request{f.mint(1), f.transfer(1)} {
				r.FrozenAt = new(at.Unix())
				income += uint64(len(f.expect(committed, r.times(3))))
			}
		}
	}
	f.expectIncome(income)
}
