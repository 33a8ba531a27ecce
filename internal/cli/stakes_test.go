package cli

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

func TestHistorySaysWhatStakeRecordsDid(t *testing.T) {
	isolate(t)

	c := testchain.New(testchain.StakingGenesis())
	configure := func(stake, commission uint64, maintenance bool) *types.Record {
		r := c.Stake("erin", stake)
		r.CommissionPercent = commission
		r.Maintenance = maintenance
		return r.Sign(c.Genesis.Network(), testchain.Key("authority"))
	}

	c.Add(configure(100, 5, false))
	c.Add(configure(100, 77, false))
	c.Add(configure(100, 77, true))
	c.Add(configure(100, 0, false))
	c.Add(configure(150, 0, false))
	c.Add(configure(120, 9, false))
	c.Add(configure(120, 8, false), configure(120, 8, true))
	c.Add(configure(0, 0, false))

	history := transcript(t, "history erin --url "+serveChain(t, c, 1))
	for _, row := range []string{
		`1 .* join .* 100 +\w{64} +\(commission 5%\)`,
		`2 .* commission .* - +\w{64} +\(commission 77%\)`,
		`3 .* maintenance .* - +\w{64} +\(maintenance started\)`,
		`4 .* commission .* - +\w{64} +\(commission 0%, maintenance ended\)`,
		`5 .* stake .* 150 +\w{64} +\(stake raised\)`,
		`6 .* stake .* 120 +\w{64} +\(stake lowered, commission 9%\)`,
		`7 .* stake .* 120 +\w{64} +\(with commission 8%, in maintenance\)`,
		`8 .* removal +- +erin +- `,
	} {
		assertMatch(t, history, `(?m)^`+row)
	}

	// This node lacks the events.
	history = transcript(t, "history erin --url "+serveChain(t, c, 2))
	assertMatch(t, history, `(?m)^2 .* stake .* 100 +\w{64} +\(with commission 77%\)`)
}

func TestQueriesKnowFormerValidators(t *testing.T) {
	isolate(t)

	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 100}))
	for _, stake := range []uint64{5, 7, 0} {
		c.Add(c.Stake("erin", stake))
	}
	c.Add()
	c.Add()
	url := " --url " + serveChain(t, c, 1)

	for _, erin := range []string{"erin", testchain.Account("erin").String()} {
		assertMatch(t, transcript(t, "history "+erin+url), `removal +- +erin .*\n.* stake +- +erin +7 .*\n.* join +- +erin +5 `)
		assertMatch(t, transcript(t, "events --kind ban --validator "+erin+url), `\Ano events\n\z`)
	}

	// The key of a former validator is usually deleted.
	assertMatch(t, transcript(t, "send --from dev0 --to erin 1"+url), `"erin" is not an account`)
}
