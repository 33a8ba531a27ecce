package nettest_test

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// judgeFiveBlocks commits blocks after 1, 2, 3, 6 and 7 seconds. The next observation is after 8 seconds.
func judgeFiveBlocks(p *pollFixture) {
	p.t.Helper()
	for _, seconds := range []int{1, 2, 3, 6, 7} {
		p.addBlock(time.Duration(seconds)*time.Second, nettest.Block{Winner: "alice"})
	}
	p.poll(8 * time.Second)
}

func TestJudgeEvaluatesAStepBetweenObservations(t *testing.T) {
	const continues = `Running: step "a"`

	for fields, want := range map[string]string{
		`until: "height == 0"`:                 "a/until Held: true after 0s: height = 0",
		`until: "height == 2"`:                 "a/until Held: true after 2s: height = 2",
		`until: "height == 6"`:                 continues,
		`until: "lag == 0 && height == 5"`:     "a/until Held: true after 8s",
		`until: "height == 4", for: 5s`:        `Failed: step "a": until "height == 4" did not become true within 5s: at height 3`,
		`until: "fair", for: 5s`:               `Error: step "a": until "fair" was not checked: fair is not known yet`,
		`until: "1 / won.bob == 1", for: 5s`:   `Error: step "a": until: .*division by zero`,
		`until: "1 / won.bob == 1"`:            continues,
		`until: "height >= 2", always: "fair"`: continues,

		// A block at the time limit belongs to the step, and the next one does not.
		`until: "height == 4", for: 6s`: "a/until Held: true after 6s",
		`until: "height == 5", for: 6s`: `Failed: step "a": until "height == 5" did not become true within 6s: at height 4`,
		`always: "height < 5", for: 6s`: "a/always Held: never false in 6s",

		`always: "height < 4"`:            `Failed: step "a": always "height < 4" is false at height 4: height = 4`,
		`always: "height < 4", for: 5s`:   "a/always Held: never false in 5s; at the end, height = 3",
		`always: "height < 6", for: 8s`:   "a/always Held: never false in 8s",
		`always: "height < 6", for: 9s`:   continues,
		`always: "fair", for: 5s`:         `Error: step "a": always "fair" was not checked`,
		`always: "10 / blocks > 0"`:       continues,
		`always: "10 / (5 - blocks) > 0"`: `Error: step "a": always: .*division by zero`,

		`always: "maxBlockTime < duration('3s')"`:          "a/always Violated: false at height 3: maxBlockTime = 3s",
		`always: "maxBlockTime < duration('2s')", for: 5s`: "a/always Violated: false at height 3: maxBlockTime = 2s",
		`always: "height < 3", until: "height == 2"`:       "a/always Held: never false in 2s",

		// The polled heights are 5. They never occurred together with an earlier height.
		`always: "heights.bob <= height", for: 5s`:         "a/always Held",
		`always: "heights.bob + height < 10", for: 7500ms`: "a/always Held",
		`always: "heights.bob + height < 10"`:              "a/always Violated: false at height 5",

		`after: "blocks == 3", for: 5s`:              "a/after Held: true at the end: blocks = 3",
		`after: "blocks == 5", for: 5s`:              `Failed: step "a": after "blocks == 5" is false at height 3: blocks = 3`,
		`after: "blocks == 2", until: "height == 2"`: "a/after Held",
		`after: "fair", for: 5s`:                     `Error: step "a": after "fair" was not checked`,
		`after: "1 / won.bob == 1", for: 5s`:         `Error: step "a": after: .*division by zero`,
	} {
		t.Run(fields, func(t *testing.T) {
			p := newPollFixture(t, "steps: [{name: a, "+fields+"}]")
			p.begin("a")

			judgeFiveBlocks(p)
			p.want(want)
		})
	}
}

func TestJudgeEndsAStepAtItsMoment(t *testing.T) {
	p := newPollFixture(t, `steps: [{name: a, until: "height == 2"}, {name: b}]`)
	p.begin("a")
	end := p.now.Add(2 * time.Second)

	judgeFiveBlocks(p)
	a, b := p.result.Steps[0], p.step()
	if !a.EndTime.Time.Equal(end) || a.Height != 2 || a.Won["alice"] != 2 || b.FromHeight != 5 {
		t.Errorf("the steps are %+v and %+v", a, b)
	}
}

func TestJudgeEvaluatesAlwaysAtTheStart(t *testing.T) {
	p := newPollFixture(t, `steps: [{name: a, always: "blocks + lag > 0 || onlineStake < 0.5"}]`)
	p.begin("a")

	p.want(`Failed: step "a": always .* is false at height 0`)
	if got := p.result.Checks[0].ZeroInputs; got != "blocks,lag" {
		t.Errorf("the inputs that are zero are %q", got)
	}
}

// The step ends at height 2.
func TestJudgeEvaluatesTheWholeTest(t *testing.T) {
	for always, want := range map[string]string{
		"height != 4":           `Failed: step "a": spec.always "height != 4" is false at height 4`,
		"heights.bob < 5":       `Failed: step "a": spec.always "heights.bob < 5" is false`,
		"10 / (5 - height) > 0": `Error: step "a": spec.always: .*division by zero`,
		"fair":                  `Error: step "final check": spec.always "fair" was not checked`,
		"blocks == height":      "/always Held: never false in 9.5s; at the end, blocks = 7",
	} {
		t.Run(always, func(t *testing.T) {
			p := newPollFixture(t, `always: "`+always+`"`+"\n"+`steps: [{name: a, until: "height == 2"}]`)
			p.begin("a")

			judgeFiveBlocks(p)
			p.finish()
			p.want(want)
		})
	}
}

func TestJudgeCountsUntilOnlyUnderConfirmedFaults(t *testing.T) {
	p := newPollFixture(t, `steps: [{name: a, stop: [dave], until: "height in [2, 5, 7, 12]"}]`)
	p.begin("a")

	p.change = effectIgnoredByDave
	judgeFiveBlocks(p)
	p.want("a/until Unknown")

	// It is not known when he stopped again.
	p.change = nil
	judgeFiveBlocks(p)
	p.want("a/until Unknown")

	judgeFiveBlocks(p)
	p.want("a/until Held: .*height = 12")
}

func TestJudgeCountsUntilOnlyAfterTheChangesOfItsStep(t *testing.T) {
	for fields, want := range map[string]string{
		"stop: [dave]":        "Held",
		"wipe: [dave]":        "Unknown",
		"withhold: [dave]":    "Unknown",
		"apply: {image: new}": "Unknown",
	} {
		t.Run(fields, func(t *testing.T) {
			p := newPollFixture(t, `steps: [{name: a, until: "height == 2", `+fields+"}]")
			p.begin("a")

			judgeFiveBlocks(p)
			p.want("a/until " + want)
		})
	}
}

func TestJudgeWaitsForTheEffectOfMisbehavior(t *testing.T) {
	p := newPollFixture(t, `steps: [{name: a, withhold: [dave], until: "true"}]`)
	p.begin("a")

	p.change = effectUpTo(0)
	p.poll(pollInterval)
	p.want("a/until Unknown")

	p.change = effectUpTo(1)
	p.poll(pollInterval)
	p.want("a/until Held")
}

func TestJudgeWaitsForTheBlockAfterACensoredProposal(t *testing.T) {
	for name, then := range map[string]func(*pollFixture){
		"the block comes": func(p *pollFixture) { p.addBlocks(1) },
		"the time is up":  func(p *pollFixture) { p.now = p.now.Add(5 * time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, `steps: [{name: a, censor: [dave], until: "true", for: 5s}]`)
			p.begin("a")

			p.poll(pollInterval)
			p.want("a/censor Held", "a/until Unknown")

			then(p)
			p.poll(pollInterval)
			p.want("a/until Held")
		})
	}
}

func TestJudgeComparesAccountsWithTheirOwnHeight(t *testing.T) {
	p := newPollFixture(t, `steps: [{name: a, for: 5s, after: "balance.dev0 == height"}]`)
	p.begin("a")

	p.change = func(_ *network, o *nettest.Observation) {
		o.Ledger.StateHeight = 5
		o.Ledger.Accounts = map[string]nettest.Account{"dev0": {Balance: message.Balance{Balance: 5}}}
	}
	judgeFiveBlocks(p)
	p.want("a/after Held")
}

func TestJudgeTakesReportedStakesOnlyAtTheirHeight(t *testing.T) {
	for head, want := range map[uint64]string{5: "a/until Held", 4: "a/until Unknown"} {
		p := newPollFixture(t, `steps: [{name: a, until: "stake.dave == 19"}]`)
		p.begin("a")

		p.change = func(_ *network, o *nettest.Observation) {
			o.Staking = &message.Staking{Head: head, Validators: []message.StakingValidator{{Name: "dave", EffectiveStake: 19}}}
		}
		judgeFiveBlocks(p)
		p.want(want)
	}
}

func TestJudgeGivesUpIfItCouldHaveMissedAJailTerm(t *testing.T) {
	const (
		step  = `steps: [{name: a, always: "stake.dave > 0"}]`
		whole = `always: "!jailed.dave"` + "\nsteps: [{name: a}]"
		other = `always: "height >= 0"` + "\n" + `steps: [{name: a, always: "height >= 0"}]`
		gap   = "always Unknown: the events after height 0 were not read in time"
	)

	for name, tt := range map[string]struct {
		spec   string
		jails  bool
		unread int // of the five blocks
		want   string
	}{
		"always of the step":          {step, true, 2, "a/" + gap},
		"always of the test":          {whole, true, 2, "/" + gap},
		"all blocks were read":        {step, true, 0, "Running"},
		"a driver that reads none":    {step, true, 5, "Running"},
		"a network without jail":      {step, false, 2, "Running"},
		"expressions on other values": {other, true, 2, "Running"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, tt.spec)
			if tt.jails {
				startJails(p, 0)
			}
			p.begin("a")

			p.change = func(_ *network, o *nettest.Observation) { o.Ledger.Blocks = o.Ledger.Blocks[tt.unread:] }
			judgeFiveBlocks(p)
			p.want(tt.want)
		})
	}
}

func TestJudgeTracesEachMoment(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.begin("a")
	begin := p.now

	var seconds, heights []int64
	p.change = func(_ *network, o *nettest.Observation) {
		o.Trace = func(m nettest.Moment) {
			seconds = append(seconds, int64(m.Time.Sub(begin)/time.Second))
			heights = append(heights, m.Height)
			if m.Step != "a" || m.Values["blocks"] != m.Height {
				t.Errorf("the moment is %+v", m)
			}
		}
	}
	judgeFiveBlocks(p)

	if !slices.Equal(seconds, []int64{0, 1, 2, 3, 6, 7, 8}) || !slices.Equal(heights, []int64{0, 1, 2, 3, 4, 5, 5}) {
		t.Errorf("the moments are after %v seconds, at the heights %v", seconds, heights)
	}
}
