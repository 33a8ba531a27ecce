package page_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
)

// At the pace of the test, a slow node would be jailed. So jail is enabled only for the part that shows it.
const (
	withJail    = "minSignedPercent: 50"
	withoutJail = "minSignedPercent: 0"
)

// stakingClass is the lesson of docs/teach-staking.md, with one student who delegates and one who does not.
type stakingClass struct {
	*lesson
	projector, delegator, holder *tab
}

// TestSecondLesson plays docs/teach-staking.md, and checks each outcome that it predicts. TestPolyaUrn of the
// ledger checks the statements about many runs.
func TestSecondLesson(t *testing.T) {
	t.Parallel()

	c := &stakingClass{projector: newTab(t), delegator: newTab(t), holder: newTab(t)}
	c.lesson = newLesson(t, "teach-staking.md")

	c.compound()

	c.next("init")
	c.edit("posnet.yaml", lessonPace, testPace)
	c.edit("posnet.yaml", withJail, withoutJail)
	c.next("up")

	c.earn()
	c.compareShares()
	c.jail()
	c.slash()
}

// bonds returns the height, and the validators by name.
func (c *stakingClass) bonds() (uint64, map[string]message.StakingValidator) {
	c.t.Helper()

	api := c.dial()
	defer api.Close()

	staking, err := api.Staking(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}

	byName := map[string]message.StakingValidator{}
	for _, v := range staking.Validators {
		byName[v.Name] = v
	}

	return staking.Head, byName
}

// shares returns the share of each validator in all bonded tokens, in percent.
func (c *stakingClass) shares() map[string]float64 {
	c.t.Helper()

	_, bonds := c.bonds()
	total := 0.0
	for _, v := range bonds {
		total += float64(v.OwnStake + v.DelegatedStake)
	}

	shares := map[string]float64{}
	for name, v := range bonds {
		shares[name] = 100 * float64(v.OwnStake+v.DelegatedStake) / total
	}

	return shares
}

// delegate lets a student delegate the tokens of the faucet.
func (c *stakingClass) delegate(validator string) {
	c.says("chooses a validator, enters 1,000 and taps **Delegate**")
	c.open(c.delegator, devices[1])
	c.delegator.click("Get tokens")
	c.delegator.awaitText(`1,000 tokens.*Stake tokens`)

	_, bonds := c.bonds()
	c.delegator.fill("validator", bonds[validator].Key.String())
	c.delegator.fill("stake", "1000")
	c.delegator.must(`document.querySelector("[name=stake]").form.querySelector("button").focus()`, nil)
	c.delegator.click("Delegate")
	c.delegator.awaitText(`Spendable\s+0\s.*` + validator + `\s+Bonded\s+[\d,]+.*Delegate to ` + validator + `.*Final`)
	c.delegator.assert("the focus stays in the card", `document.activeElement.closest(".card")?.querySelector("[name=stake]")`)
}

func (c *stakingClass) earn() {
	c.open(c.holder, devices[2])
	c.holder.click("Get tokens")
	c.holder.awaitText(`1,000 tokens.*Stake tokens`)
	c.holder.open("about:blank") // saves processor time

	c.delegate("carol")
	c.delegator.check("delegate")

	c.says("After three minutes, compare the phones")
	c.says("have *Earned* about 30 tokens")
	start, before := c.bonds()
	c.skipMinutes(3)
	end, after := c.bonds()

	// The bounds are five standard deviations. The chain has run ahead by some blocks.
	earned := float64(after["carol"].DelegatedStake-before["carol"].DelegatedStake) * 3 * blocksPerMinute /
		float64(end-start)
	if earned < 15 || earned > 55 {
		c.t.Errorf("the delegation earned %.0f tokens in three minutes", earned)
	}
	if shown := c.number(c.delegator.awaitText(`Earned\s+\+([\d,]+)`)[1]); shown < 15 {
		c.t.Errorf("the phone shows earnings of %.0f", shown)
	}

	c.says("The others still have 1,000 tokens.")
	c.open(c.holder, devices[2])
	c.holder.click("Wallet")
	c.holder.awaitText(`\s1,000 tokens.*Earned\s+0\s`)
	c.holder.open("about:blank")

	c.delegator.singleClick(c.delegator.locate("All"))
	c.delegator.click("Undelegate")
	c.delegator.awaitText(`Spendable\s+1,\d\d\d\s+At stake\s+0\s+Earned\s+\+.*Undelegate from carol\s+all.*Final`)
	c.delegator.open("about:blank")
}

func (c *stakingClass) compareShares() {
	c.says("alice wins about three blocks for every two of dave")
	height, bonds := c.bonds()
	if ratio := float64(bonds["alice"].Rewards) / float64(bonds["dave"].Rewards); ratio < 0.8 || ratio > 3 {
		c.t.Errorf("alice earned %.1f times as much as dave", ratio)
	}

	c.says("Each stake grows by about 1.2 % a minute.")
	growth := 100 * float64(bonds["bob"].Rewards) / float64(bonds["bob"].ConfiguredStake)
	if perMinute := growth * blocksPerMinute / float64(height); perMinute < 0.7 || perMinute > 1.7 {
		c.t.Errorf("bob's stake grew by %.2f %% a minute", perMinute)
	}

	c.says("the bands in *Shares of the stake* stay flat")
	c.open(c.projector, devices[0])
	shown := c.projector.awaitText(`Shares of the stake.*alice\s+30\.0% → ([\d.]+)%.*dave\s+20\.0% → ([\d.]+)%`)
	if math.Abs(c.number(shown[1])-30) > 2 || math.Abs(c.number(shown[2])-20) > 2 {
		c.t.Errorf("the shares are now %s %% and %s %%", shown[1], shown[2])
	}
}

func (c *stakingClass) awaitDave(state message.ValidatorState) (dave message.StakingValidator) {
	c.t.Helper()

	await.NoError(c.t, "dave is "+string(state), func() error {
		_, bonds := c.bonds()
		if dave = bonds["dave"]; dave.State != state {
			return fmt.Errorf("dave is %+v", dave)
		}

		return nil
	})

	return dave
}

func (c *stakingClass) jail() {
	c.edit("posnet.yaml", withoutJail, withJail)
	c.run("reset")
	await.NoError(c.t, "absences count", func() error {
		if _, bonds := c.bonds(); bonds["dave"].Uptime.Blocks == 0 {
			return fmt.Errorf("dave is %+v", bonds["dave"])
		}
		return nil
	})
	c.open(c.projector, devices[0])
	c.delegate("dave") // the reset has ended the first delegation

	c.says("dave is *jailed*: excluded from the lottery. His band on *Live* turns striped.")
	c.says("He loses no token, but he and his delegators earn nothing.")
	c.next("stop")
	jailed := c.awaitDave(message.ValidatorJailed)
	share := c.shares()["dave"]
	c.projector.awaitText(`dave was jailed.*Hatched.*dave\s+jailed\s+20\.0% → [12]\d\.\d%`)
	await.NoError(c.t, "the wallet marks jail differently from a ban", func() error {
		return c.delegator.run(`if (!document.querySelector(".tag.jailed")) throw new Error("not found")`, nil)
	})

	c.awaitHeight(c.height() + 10)
	if dave := c.awaitDave(message.ValidatorJailed); dave.OwnStake != jailed.OwnStake || dave.Slashed > 0 {
		c.t.Errorf("dave had %d tokens, and is now %+v", jailed.OwnStake, dave)
	}
	if now := c.shares()["dave"]; now >= share {
		c.t.Errorf("dave's share went from %f to %f", share, now)
	}

	c.says("He then returns by himself")
	c.next("start")
	returned := c.awaitDave(message.ValidatorActive)
	c.projector.awaitText(`dave\s+20\.0% → [12]\d\.\d%`)

	// His stake counts only some blocks after his return, and the next part of the lesson needs it.
	await.NoError(c.t, "dave wins a block again", func() error {
		if _, bonds := c.bonds(); bonds["dave"].Rewards == returned.Rewards {
			return fmt.Errorf("dave is %+v", bonds["dave"])
		}
		return nil
	})
	c.awaitHeight(c.height() + 10)
}

func (c *stakingClass) slash() {
	c.says("dave and his delegators lose 5 %, and he is banned")
	c.next("fault")

	dave := c.awaitDave(message.ValidatorBanned)
	if share := float64(dave.Slashed) / float64(dave.Slashed+dave.OwnStake+dave.DelegatedStake); share < 0.04 || share > 0.06 {
		c.t.Errorf("dave has lost %f of his tokens: %+v", share, dave)
	}
	c.projector.awaitText(`dave signed twice and is banned.*Height`)
	c.projector.checkProjectors("ban")

	c.says("Their wallets say how much they have *Lost*")
	wallet := c.delegator.awaitText(`([\d,]+) tokens.*Earned\s+\+?([\d,]+)\s+Lost\s+−(\d+)`)
	total, earned, lost := c.number(wallet[1]), c.number(wallet[2]), c.number(wallet[3])
	if math.Abs(1000+earned-lost-total) > 1 || math.Abs(lost-0.05*(1000+earned)) > 1.5 { // rounding costs a token
		c.t.Errorf("the wallet has %.0f tokens, has earned %.0f and lost %.0f", total, earned, lost)
	}

	c.says("Everyone taps **Why was dave slashed?**")
	c.delegator.click("Why was dave slashed?")
	c.delegator.awaitText("Verified in your browser.*The key of dave made both signatures")
}

// extremes returns the smallest and the largest share after a minute.
func (c *stakingClass) extremes() (smallest, largest float64) {
	c.t.Helper()
	c.awaitHeight(1) // the nodes have started
	c.skipMinutes(1)

	var shares []float64
	for _, share := range c.shares() {
		shares = append(shares, share)
	}

	return slices.Min(shares), slices.Max(shares)
}

func (c *stakingClass) compound() {
	c.next("init")
	c.edit("compounding.yaml", lessonPace, testPace)
	c.edit("compounding.yaml", "  staking:\n", "  staking:\n    downtime: {"+withoutJail+"}\n")
	c.next("up")
	c.next("reset")

	// Ten runs without a majority happen in one of a million lessons.
	c.says("In three of four runs, one validator then holds more than half of the stake")
	for run := 1; ; run++ {
		_, largest := c.extremes()
		if largest > 50 {
			break
		}
		if run == 10 {
			c.t.Fatalf("no validator had half of the stake in %d runs", run)
		}
		c.run("reset")
	}

	c.next("set")

	c.says("After a minute, all shares are between 22 % and 28 %.")
	if smallest, largest := c.extremes(); smallest < 22 || largest > 28 {
		c.t.Errorf("the shares are between %.1f %% and %.1f %%", smallest, largest)
	}

	c.says("Press Ctrl-C")
	c.run("down")
}
