package rejoin

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/parttest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

const (
	proposeTimeout = time.Second
	stall          = stallTimeouts * proposeTimeout
)

var start = time.Unix(1_700_000_000, 0)

type (
	stakes map[string]uint64
	rounds map[string]uint32
)

var (
	equalStakes = stakes{"alice": 25, "bob": 25, "carol": 25, "dave": 25}
	smallAlice  = stakes{"alice": 10, "bob": 40, "carol": 40, "dave": 10}
	largeAlice  = stakes{"alice": 400, "bob": 579, "carol": 11, "dave": 10} // the chain halts without her
	noAlice     = stakes{"bob": 25, "carol": 25, "dave": 25}

	allReport    = rounds{"bob": 0, "carol": 0, "dave": 0}
	daveIsSilent = rounds{"bob": 0, "carol": 0}
)

func heightOf(t *testing.T, number uint64, now, next stakes) nextHeight {
	t.Helper()
	set := func(s stakes) *types.ValidatorSet {
		set, err := testchain.Genesis(s).ValidatorSet()
		if err != nil {
			t.Fatal(err)
		}
		return set
	}

	return nextHeight{Number: number, Validators: set(now), Next: set(next)}
}

// newRule returns the rule of alice, whose peers have reported their rounds of a height.
func newRule(height uint64, reports rounds, voting peers.Voting) *floorRule {
	tracker := peers.NewTracker(clock.System{})
	r := newFloorRule(floorConfig{Self: parttest.Key("alice"), ProposeTimeout: proposeTimeout, Peers: tracker})

	for name, round := range reports {
		tracker.Connect(parttest.Key(name))
		tracker.Report(parttest.Key(name), &peers.Status{Height: height - 1, Voting: voting})
		r.Observe(parttest.Key(name), consensus.RoundStatus{Height: height, Round: round, POLRound: types.NoRound})
	}
	return r
}

// result is what Check returns.
type result struct {
	floor signer.Floor
	ok    bool
}

var waits, signs = result{}, result{ok: true}

func skipsTo(height uint64, round uint32) result {
	return result{signer.Floor{Height: height, Round: round}, true}
}

func TestCheck(t *testing.T) {
	for name, c := range map[string]struct {
		stakes  stakes
		reports rounds // of height 6
		blocks  uint64 // committed since then
		waited  time.Duration
		want    result
	}{
		"at the reported height": {equalStakes, allReport, 0, 0, waits},
		"one block later":        {equalStakes, allReport, 1, 0, waits},
		"two blocks later":       {equalStakes, allReport, 2, 0, signs},

		"the others may still decide": {equalStakes, allReport, 0, stall - 1, waits},
		"they have not":               {equalStakes, allReport, 0, stall, skipsTo(7, 2)},
		"they may return its lock":    {largeAlice, allReport, 0, proposeTimeout - 1, waits},
		"they cannot decide":          {largeAlice, allReport, 0, proposeTimeout, skipsTo(7, 2)},

		"a silent peer may be ahead":        {equalStakes, daveIsSilent, 2, stall - 1, waits},
		"it stays silent":                   {equalStakes, daveIsSilent, 0, stall, skipsTo(7, 2)},
		"a quorum of others has reported":   {smallAlice, daveIsSilent, 2, 0, signs},
		"no timeout replaces the witnesses": {equalStakes, rounds{"bob": 0}, 2, time.Hour, waits},

		"one peer is some rounds ahead":     {equalStakes, rounds{"bob": 3, "carol": 1, "dave": 0}, 0, stall, skipsTo(7, 5)},
		"too little stake confirms a round": {equalStakes, rounds{"bob": 50, "carol": 1, "dave": 0}, 0, stall, skipsTo(7, 11)},
		"enough stake confirms it":          {equalStakes, rounds{"bob": 50, "carol": 50, "dave": 0}, 0, stall, skipsTo(7, 52)},
		"a silent peer may confirm it":      {equalStakes, rounds{"bob": 50, "carol": 0}, 0, stall, skipsTo(7, 52)},
		"a hundredth for a leader":          {largeAlice, rounds{"bob": 0, "carol": 0, "dave": 50}, 0, stall, skipsTo(7, 10)},
		"more than a hundredth":             {largeAlice, rounds{"bob": 0, "carol": 50, "dave": 0}, 0, stall, skipsTo(7, 52)},
		"rounds of an earlier height":       {equalStakes, rounds{"bob": 50, "carol": 50, "dave": 0}, 1, stall, skipsTo(7, 2)},
		"rounds that would overflow": {
			equalStakes, rounds{"bob": 1<<32 - 1, "carol": 1<<32 - 1, "dave": 0}, 0, stall, skipsTo(7, maxRound+2),
		},
	} {
		r := newRule(6, c.reports, peers.VotingAllowed)
		r.Check(heightOf(t, 6, c.stakes, c.stakes), nil, start)

		floor, ok := r.Check(heightOf(t, 6+c.blocks, c.stakes, c.stakes), nil, start.Add(c.waited))
		if got := (result{floor, ok}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestCheckDuringValidatorSetChange(t *testing.T) {
	largeDave := stakes{"alice": 30, "bob": 10, "carol": 10, "dave": 50}

	for name, c := range map[string]struct {
		now, next stakes
		reports   rounds
		waited    time.Duration
		want      result
	}{
		"a full node": {noAlice, noAlice, allReport, 0, signs},
		"it joins":    {noAlice, equalStakes, allReport, 0, waits},
		"it leaves":   {equalStakes, noAlice, allReport, 0, waits},

		"it is a quorum with the silent peer": {largeDave, equalStakes, daveIsSilent, time.Hour, waits},
		"it will be one":                      {equalStakes, largeDave, daveIsSilent, time.Hour, waits},
	} {
		r, h := newRule(6, c.reports, peers.VotingAllowed), heightOf(t, 6, c.now, c.next)
		r.Check(h, nil, start)

		if floor, ok := r.Check(h, nil, start.Add(c.waited)); (result{floor, ok}) != c.want {
			t.Errorf("%s: got %+v and %v, want %+v", name, floor, ok, c.want)
		}
	}
}

// Dave is silent, so bob and carol must be witnesses.
func TestStrictRuleNeedsSignatures(t *testing.T) {
	for name, c := range map[string]struct {
		signedAt uint64
		want     result
		unproven int
	}{
		"of an earlier height": {5, waits, 3},
		"of this height":       {6, skipsTo(7, 2), 0},
	} {
		r, h := newRule(6, daveIsSilent, peers.VotingAllowed), heightOf(t, 6, equalStakes, equalStakes)
		r.config.Strict = true
		r.ObserveSigned(parttest.Key("bob"), c.signedAt)
		r.ObserveSigned(parttest.Key("carol"), c.signedAt)
		r.Check(h, nil, start)

		floor, ok := r.Check(h, nil, start.Add(stall))
		if got := (result{floor, ok}); got != c.want || len(r.Unproven(h)) != c.unproven {
			t.Errorf("%s: got %+v, and it waits for %v", name, got, r.Unproven(h))
		}
	}
}

// No validator has a block or a double-sign state.
func TestCheckWithoutBlocks(t *testing.T) {
	dave, erin := parttest.Key("dave"), parttest.Key("erin")

	for name, c := range map[string]struct {
		reports    rounds
		configured []types.PublicKey
		change     func(*floorRule)
		waited     time.Duration
		want       result
	}{
		"a new network":       {reports: allReport, want: signs},
		"a peer has started":  {reports: rounds{"bob": 0, "carol": 0, "dave": 1}, want: waits},
		"a founder is silent": {reports: daveIsSilent, waited: time.Hour, want: waits},

		"a silent peer is no founder": {reports: daveIsSilent, configured: []types.PublicKey{erin}, waited: stall, want: waits},
		"the founder has reported blocks": {
			reports: daveIsSilent, waited: stall, want: waits,
			change: func(r *floorRule) { r.config.Peers.Report(dave, &peers.Status{Height: 1}) },
		},
		"the network has staking": {
			reports: daveIsSilent, waited: stall, want: waits,
			change: func(r *floorRule) {
				r.config.Strict = true
				r.ObserveSigned(parttest.Key("bob"), 1)
				r.ObserveSigned(parttest.Key("carol"), 1)
			},
		},
	} {
		r, h := newRule(1, c.reports, peers.VotingSuspended), heightOf(t, 1, equalStakes, equalStakes)
		if c.change != nil {
			c.change(r)
		}
		r.Check(h, c.configured, start)

		if floor, ok := r.Check(h, c.configured, start.Add(c.waited)); (result{floor, ok}) != c.want {
			t.Errorf("%s: got %+v and %v, want %+v", name, floor, ok, c.want)
		}
	}
}

func TestNoFirstStartIsAssumedOnAChainWithBlocks(t *testing.T) {
	r, h := newRule(2, daveIsSilent, peers.VotingSuspended), heightOf(t, 2, equalStakes, equalStakes)
	r.Check(h, nil, start)

	if _, ok := r.Check(h, nil, start.Add(time.Hour)); ok {
		t.Error("the validator signs, although all its witnesses have lost their disks")
	}
}

func TestOnlyTheFirstReportOfTheLowestHeightCounts(t *testing.T) {
	r, bob := newRule(6, rounds{"bob": 3}, peers.VotingAllowed), parttest.Key("bob")

	for _, c := range []struct{ report, want consensus.RoundStatus }{
		{consensus.RoundStatus{Height: 7}, consensus.RoundStatus{Height: 6, Round: 3}},
		{consensus.RoundStatus{Height: 6, Round: 4}, consensus.RoundStatus{Height: 6, Round: 3}},
		{consensus.RoundStatus{Height: 5, Round: 1}, consensus.RoundStatus{Height: 5, Round: 1}},
	} {
		r.Observe(bob, c.report)
		if got := r.reports[bob]; got.Height != c.want.Height || got.Round != c.want.Round {
			t.Errorf("after %+v, it has %+v", c.report, got)
		}
	}

	if missing := r.missing(heightOf(t, 4, equalStakes, equalStakes)); !slices.Contains(missing, bob) {
		t.Error("a report of a greater height counts")
	}
}

func TestNeedsBlocks(t *testing.T) {
	for name, c := range map[string]struct {
		reports rounds
		height  uint64
		want    bool
	}{
		"without witnesses":            {rounds{"bob": 0}, 6, false},
		"while a report is missing":    {daveIsSilent, 6, true},
		"at the last unsafe height":    {allReport, 7, true},
		"above the last unsafe height": {allReport, 8, false},
	} {
		r := newRule(6, c.reports, peers.VotingAllowed)
		r.Check(heightOf(t, 6, equalStakes, equalStakes), nil, start)

		if got := r.NeedsBlocks(c.height); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestLowerFloor(t *testing.T) {
	for name, c := range map[string]struct {
		height      uint64
		round, want uint32
	}{
		"below its last height": {6, 9, 9},
		"at its last height":    {7, 9, 2},
		"it never rises":        {7, 1, 1},
	} {
		if got := lowerFloor(signer.Floor{Height: 7, Round: c.round}, c.height); got != (signer.Floor{Height: 7, Round: c.want}) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestMayBeAhead(t *testing.T) {
	for name, c := range map[string]struct {
		peer peers.Peer
		want bool
	}{
		"silent":                     {peers.Peer{Connected: true}, true},
		"it has the block":           {peers.Peer{Reported: true, Connected: true, LastHeight: 6}, true},
		"it lacks the block":         {peers.Peer{Reported: true, Connected: true, LastHeight: 5}, false},
		"voting and disconnected":    {peers.Peer{Reported: true, Voting: peers.VotingAllowed}, false},
		"suspended and connected":    {peers.Peer{Reported: true, Connected: true, Voting: peers.VotingSuspended}, false},
		"suspended and disconnected": {peers.Peer{Reported: true, Voting: peers.VotingSuspended}, true},
	} {
		if got := mayBeAhead(c.peer, nextHeight{Number: 6}); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// All peers have lost their disks too, so none is a witness. But none is silent either.
func TestEndOfChainIsFinal(t *testing.T) {
	r, h := newRule(6, allReport, peers.VotingSuspended), heightOf(t, 6, equalStakes, equalStakes)
	r.config.Strict = true
	if awaited, unproven := r.Awaited(h, nil), r.Unproven(h); len(awaited) > 0 || len(unproven) > 0 {
		t.Errorf("it waits for the chain of %v, and for votes of %v", awaited, unproven)
	}

	r.config.Peers.Disconnect(parttest.Key("bob"))
	if awaited := r.Awaited(h, nil); len(awaited) > 0 {
		t.Errorf("after a peer has disconnected, it waits for %v", awaited)
	}
}
