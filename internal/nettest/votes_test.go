package nettest

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

// votes lets peers report the newest votes of alice, bob, carol and dave.
func (f viewFixture) votes(heights ...uint64) viewFixture {
	f.Ledger.Votes = map[string]uint64{}
	for i, height := range heights {
		f.Ledger.Votes[f.status.Nodes[i].Name] = height
	}
	voteWatch(f).observe()
	return f
}

func (f viewFixture) commandExited(height int64) viewFixture {
	f.Command = CommandExited
	c := f.check("", checkSettlement)
	c.Height, c.Time = height, f.now()
	return f
}

func TestVotesAreRequiredOnlyIfTheyCanCome(t *testing.T) {
	const missing = "no peer has received a prevote and a precommit of dave for a block after height 10"
	silent := func(steps string) viewFixture { return viewOf(steps).votes(20, 20, 20, 10) }

	viewCases[string]{
		{"a vote from before the step", silent(""), missing},
		{"a vote in the step", silent("").votes(20, 20, 20, 11), ""},
		{"peers can forget a vote", silent("").votes(20, 20, 20, 11).votes(20, 20, 20, 0), ""},
		{"a vote from before the exit of the command", silent("").votes(20, 20, 20, 15).commandExited(15), "after height 15"},
		{"no peer reports votes", viewOf("").votes(20, 20, 20), ""},
		{"a full node", silent("").stakes(30, 27, 43, 0), ""},
		{"a banned validator", silent("").punished("dave", v1alpha1.ValidatorBanned), ""},
		{"a fault can keep votes away", silent("{stop: [bob]}"), ""},
		{"a wipe cannot", silent("{wipe: [dave]}"), missing},

		{"one validator outruns the others", silent("").stakes(67, 11, 11, 11).minInterval(19 * time.Millisecond), ""},
		{"it leaves them time", silent("").stakes(67, 11, 11, 11).minInterval(20 * time.Millisecond), missing},
		{"it needs their votes", silent("").stakes(66, 12, 11, 11).minInterval(0), missing},
	}.expectText(t, func(f viewFixture) string { return voteWatch(f).findIssue("dave") })
}

func TestVotesOnAnIdleChainAreJudgedByTenEarlierBlocks(t *testing.T) {
	idle := func(steps string, vote uint64) viewFixture {
		return viewOf(steps).rule("pool.size > 0").votes(20, 20, 20, vote)
	}
	blocks := func(n int64) viewFixture {
		return viewOf("{name: later}").rule("pool.size > 0").begin().advance(time.Second, n)
	}

	viewCases[bool]{
		{"ten blocks without a vote", idle("", 10), true},
		{"nine blocks", blocks(9).votes(19, 19, 19, 10), false},
		{"the blocks of several steps add up", blocks(5).begin().advance(time.Second, 5).votes(20, 20, 20, 10), true},
		{"a vote in an earlier step", idle("{}, {}", 11), false},
		{"blocks before a fault count", idle("{}, {stop: [bob]}, {}", 10), true},
		{"blocks after a fault do not", idle("{stop: [bob]}, {}", 10), false},
		{"an edit may have added the validator", idle("{}, {apply: {image: x}}", 10).edited(), false},
	}.expect(t, func(f viewFixture) bool { return voteWatch(f).findIssue("dave") != "" })
}

func TestVotesRevealASilentValidator(t *testing.T) {
	const silent = "no peer has received a prevote and a precommit of dave for a block"

	// Two round trips between europe and us-east are 17 blocks.
	distant := func() viewFixture {
		return viewOf("").minInterval(10 * time.Millisecond).with(func(f viewFixture) {
			for i, region := range []string{"europe", "europe", "europe", "us-east"} {
				f.Network.Spec.Validators[i].Region = region
			}
		})
	}

	viewCases[string]{
		{"its votes are in transit", distant().votes(50, 50, 50, 24), ""},
		{"they should have arrived", distant().votes(50, 50, 50, 23), silent + " after height 23"},
		{"nine blocks behind", viewOf("").votes(20, 20, 20, 11), ""},
		{"ten blocks behind", viewOf("").votes(20, 20, 20, 10), silent + " after height 10"},
		{"no vote at all", viewOf("").votes(1, 1, 1, 0), silent},
		{"no validator has voted", viewOf("").votes(0, 0, 0, 0), ""},
		{"it is down", viewOf("").votes(20, 20, 20, 0).down("dave"), ""},
		{"it owes no votes", viewOf("").votes(20, 20, 20), ""},
		{"it has a fault", viewOf("{withhold: [dave]}").votes(20, 20, 20, 0), ""},
		{"another one has a fault", viewOf("{withhold: [bob]}").votes(20, 20, 20, 0), silent},
	}.expect(t, func(f viewFixture) string { return voteWatch(f).describeSilent() })
}

func TestVotesSummaryNamesValidatorsWithoutNewOnes(t *testing.T) {
	viewCases[string]{
		{"all have voted", viewOf("").votes(11, 11, 11, 11), "new votes of all validators"},
		{"two have not", viewOf("").votes(11, 10, 11, 0), "no new votes could be required of bob, dave"},
		{"full nodes do not vote", viewOf("").stakes(30, 27, 43, 0).votes(11, 11, 11, 0), "new votes of all validators"},
	}.expectText(t, func(f viewFixture) string { return voteWatch(f).summarize() })
}
