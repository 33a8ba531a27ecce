package rejoin

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

var now = time.Unix(1_700_000_000, 0)

func ago(d time.Duration) time.Time { return now.Add(-d) }

// silent is the height of a peer that has not reported.
const silent = -1

// newView returns the view of validator 0 at block 5. Each other validator has reported a height. Further heights are
// those of full nodes.
func newView(t *testing.T, stakes []uint64, heights ...int) view {
	v := view{self: key(0), head: 5, announced: 5, validators: newFixture(t, stakes...).validators, now: now}
	for i, height := range heights {
		p := peers.Peer{Key: key(i + 1)}
		if height != silent {
			p.Reported, p.Height, p.LowestHeight = true, uint64(height), uint64(height)
		}
		v.others = append(v.others, p)
	}

	return v
}

var (
	observerStakes = []uint64{25, 25, 25, 25}
	ownQuorum      = []uint64{70, 30}
)

func TestDecide(t *testing.T) {
	const observationTime = maxObservationRounds * observerTimeout

	// Before its changes, a row is a validator that has just received the own votes of its peers, all at block 5.
	type facts struct {
		observation
		view
		observerConfig
	}
	type change func(*facts)

	var (
		firstStart change = func(f *facts) { f.FirstStart = true }
		ownVote    change = func(f *facts) { f.ownVoteSeen = true }
		permit     change = func(f *facts) { f.Permit = func() bool { return true } }
		behind     change = func(f *facts) { f.announced = f.head + 1 }
		noQuorum   change = func(f *facts) { f.quorumAt = time.Time{} }
		noWitness  change = func(f *facts) { f.view = newView(t, ownQuorum, silent) }
		alone      change = func(f *facts) { f.view = newView(t, []uint64{1}) }
		hasStarted change = func(f *facts) { f.HasStarted = true }
		noBlock    change = func(f *facts) { f.head, f.announced, f.maxSignedHeight = 0, 0, 0 }
		earlyEcho  change = func(f *facts) { f.witnessesAt = ago(voteEchoTimeout - 1) }
	)
	signed := func(height uint64) change { return func(f *facts) { f.maxSignedHeight = height } }
	quorumFor := func(d time.Duration) change { return func(f *facts) { f.quorumAt = ago(d) } }
	caughtUpFor := func(d time.Duration) change { return func(f *facts) { f.caughtUpAt = ago(d) } }

	for name, c := range map[string]struct {
		changes []change
		want    verdict
	}{
		"it may have signed at the next height": {[]change{signed(6)}, wait},
		"alone, on a chain without blocks":      {[]change{alone, noBlock}, vote},
		"alone, on a lost chain":                {[]change{alone, noBlock, hasStarted}, wait},
		"a first start on a lost chain":         {[]change{alone, noBlock, hasStarted, firstStart}, vote},
		"it has the blocks of a started chain":  {[]change{signed(5), hasStarted}, vote},
		"it has signed at most at the head":     {[]change{signed(5)}, vote},
		"own votes may be on their way":         {[]change{signed(5), earlyEcho}, wait},
		"no quorum has reported":                {[]change{signed(0), firstStart, noQuorum}, wait},
		"there is no other node":                {[]change{alone, earlyEcho}, vote},

		"the chain has stood still for long":   {[]change{caughtUpFor(observationTime)}, vote},
		"not long enough":                      {[]change{caughtUpFor(observationTime - 1)}, wait},
		"for long, but a peer has more blocks": {[]change{caughtUpFor(observationTime), behind}, wait},

		"a new network":                         {[]change{firstStart, signed(0), earlyEcho}, vote},
		"an empty chain without a first start":  {[]change{signed(0), earlyEcho}, wait},
		"a first start on a running chain":      {[]change{firstStart}, vote},
		"a first start before the blocks":       {[]change{firstStart, behind}, wait},
		"a first start right after the blocks":  {[]change{firstStart, caughtUpFor(voteEchoTimeout - 1)}, wait},
		"a first start that a vote contradicts": {[]change{firstStart, ownVote}, wait},

		"no witness, however long":              {[]change{noWitness, signed(0), quorumFor(time.Hour), caughtUpFor(time.Hour)}, wait},
		"no witness, a first start":             {[]change{noWitness, firstStart, quorumFor(firstStartDelay)}, vote},
		"no witness, a first start, too early":  {[]change{noWitness, firstStart, quorumFor(firstStartDelay - 1)}, wait},
		"no witness, a first start, behind":     {[]change{noWitness, behind, firstStart, quorumFor(time.Hour)}, wait},
		"no witness, a first start, but a vote": {[]change{noWitness, firstStart, ownVote, quorumFor(time.Hour)}, wait},

		"a permit, with the reported blocks":    {[]change{permit}, askPermit},
		"a permit, above all own votes":         {[]change{permit, signed(5)}, askPermit},
		"a permit, before own votes":            {[]change{permit, earlyEcho}, wait},
		"a permit, without a reported block":    {[]change{permit, signed(8)}, wait},
		"a permit, that block never came":       {[]change{permit, signed(8), caughtUpFor(observationTime)}, askPermit},
		"a permit, that block is announced":     {[]change{permit, signed(8), caughtUpFor(observationTime), behind}, wait},
		"a first start needs no permit":         {[]change{permit, firstStart}, vote},
		"a contradicted first start needs one":  {[]change{permit, firstStart, ownVote}, askPermit},
		"a permit does not replace the witness": {[]change{permit, noWitness}, wait},
	} {
		since := ago(voteEchoTimeout)
		f := facts{
			observation{maxSignedHeight: 5 + heightMargin, quorumAt: since, witnessesAt: since, caughtUpAt: since},
			newView(t, observerStakes, 5, 5, 5),
			observerConfig{ProposeTimeout: observerTimeout},
		}
		for _, change := range c.changes {
			change(&f)
		}

		if got := f.decide(f.view, f.observerConfig); got != c.want {
			t.Errorf("%s: got verdict %d, want %d", name, got, c.want)
		}
	}
}

func TestAddReports(t *testing.T) {
	waitingFor := func(d time.Duration, signed uint64) observation {
		return observation{maxSignedHeight: signed, quorumAt: ago(d), witnessesAt: ago(d)}
	}
	disconnected := newView(t, observerStakes, 9, 5, 5)
	disconnected.others[0].Height = 0

	for name, c := range map[string]struct {
		before     observation
		view       view
		want       observation
		awaitsEcho bool
	}{
		"a quorum reports":        {observation{}, newView(t, observerStakes, 5, 9, silent), waitingFor(0, 11), true},
		"it reports no block":     {observation{}, newView(t, observerStakes, 0, 0, silent), waitingFor(0, 0), true},
		"a peer has disconnected": {observation{}, disconnected, waitingFor(0, 11), true},
		"the quorum is lost": {
			waitingFor(time.Hour, 3), newView(t, observerStakes, 5, silent, silent), observation{maxSignedHeight: 7}, false,
		},
		"a quorum without witness": {observation{}, newView(t, ownQuorum, silent), observation{quorumAt: now}, false},
		"a report during the wait": {
			waitingFor(voteEchoTimeout-1, 7), newView(t, observerStakes, 5, 5, 9), waitingFor(voteEchoTimeout-1, 11), false,
		},
		"a report after the wait":   {waitingFor(voteEchoTimeout, 7), newView(t, observerStakes, 5, 5, 9), waitingFor(voteEchoTimeout, 7), false},
		"reports below an own vote": {waitingFor(0, 20), newView(t, observerStakes, 5, 5, 5), waitingFor(0, 20), false},
	} {
		got := c.before
		if awaitsEcho := got.addReports(c.view); got != c.want || awaitsEcho != c.awaitsEcho {
			t.Errorf("%s: got %+v and %v, want %+v", name, got, awaitsEcho, c.want)
		}
	}
}

func TestAddSync(t *testing.T) {
	var never time.Time
	earlier := ago(time.Minute)
	level, ahead, announced := newView(t, observerStakes, 5, 5, 5), newView(t, observerStakes, 5, 6, 6), newView(t, observerStakes, 5, 5, 5)
	announced.announced++

	for name, c := range map[string]struct {
		before     observation
		view       view
		caughtUpAt time.Time
		needsVotes bool
	}{
		"it catches up":              {observation{maxSignedHeight: 6, witnessesAt: earlier}, level, now, true},
		"above its votes":            {observation{maxSignedHeight: 5, witnessesAt: earlier}, level, now, false},
		"a block is announced":       {observation{maxSignedHeight: 6, witnessesAt: earlier}, announced, never, false},
		"it has caught up before":    {observation{maxSignedHeight: 6, witnessesAt: earlier, caughtUpAt: earlier}, level, earlier, false},
		"a later announcement":       {observation{maxSignedHeight: 6, witnessesAt: earlier, caughtUpAt: earlier}, announced, earlier, false},
		"witnesses did not report":   {observation{maxSignedHeight: 6, caughtUpAt: earlier}, level, never, false},
		"witnesses have more blocks": {observation{maxSignedHeight: 6, witnessesAt: earlier, caughtUpAt: earlier}, ahead, never, false},
	} {
		got := c.before
		if needsVotes := got.addSync(c.view); !got.caughtUpAt.Equal(c.caughtUpAt) || needsVotes != c.needsVotes {
			t.Errorf("%s: got %+v and %v", name, got, needsVotes)
		}
	}
}

func TestOwnVoteDoesNotLowerTheSignedHeight(t *testing.T) {
	o := observation{maxSignedHeight: 7}
	if o.addOwnVote(6); o.maxSignedHeight != 7 || !o.ownVoteSeen {
		t.Errorf("got %+v", o)
	}
}

func TestAwaited(t *testing.T) {
	for name, c := range map[string]struct {
		view view
		want []types.PublicKey
	}{
		"a quorum with witnesses":              {newView(t, observerStakes, 5, 5, silent), nil},
		"witnesses without a quorum":           {newView(t, []uint64{10, 50, 40}, 5, silent), []types.PublicKey{key(2)}},
		"a quorum whose witnesses are ahead":   {newView(t, observerStakes, 5, 6, 6), []types.PublicKey{key(2), key(3)}},
		"a quorum by itself, with all reports": {newView(t, ownQuorum, 5, 5), nil},
		"it also needs the full node":          {newView(t, ownQuorum, 5, silent), []types.PublicKey{key(2)}},
	} {
		if got := c.view.awaited(); !slices.Equal(got, c.want) {
			t.Errorf("%s: it waits for %v, want %v", name, got, c.want)
		}
	}
}

func TestOtherNodes(t *testing.T) {
	got := otherNodes(key(0), newFixture(t, 1, 1, 1).validators, []types.PublicKey{key(1), key(7)})
	if want := []types.PublicKey{key(1), key(2), key(7)}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
