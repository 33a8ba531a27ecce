package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
)

// agreement is the guide docs/agree.md with its reader.
type agreement struct {
	*lesson
	reader *tab
}

// TestAgreementGuide plays docs/agree.md, and checks each outcome that it predicts.
func TestAgreementGuide(t *testing.T) {
	t.Parallel()

	a := agreement{reader: newTab(t), lesson: newLesson(t, "agree.md")}
	a.next("up")
	a.next("mine")
	a.open(a.reader, devices[0])
	a.openVotes(3)
	a.reader.awaitText(`as alice saw it.*stake committed \(67 needed\)`)

	height := a.causeFailure("fault withhold", message.RoundNoProposal)
	a.openVotes(height)
	a.reader.awaitText(`Round 0.*dave was drawn and connected, but no proposal arrived.*for nil.*Round 1`)

	a.commands[0] = strings.Replace(a.commands[0], "11", fmt.Sprint(height), 1)
	a.prints("block", "round 0: dave was drawn and connected, but no proposal arrived")

	a.next("fault clear")
	a.openVotes(a.causeFailure("fault delay", message.RoundLateProposal))
	a.says("the proposal arrived after")
	a.reader.awaitText(`Round 0.*dave was drawn, but the proposal arrived after`)

	a.halt()
}

// openVotes goes from the strip to the rounds of a block.
func (a agreement) openVotes(height uint64) {
	a.t.Helper()

	a.says("**Show the votes**")
	a.reader.visit("draw/%d", height)
	a.reader.click("Show the votes")
}

// prints runs the next command, whose output must have a text that the guide shows.
func (a agreement) prints(prefix, text string) {
	a.t.Helper()

	a.says(text)
	if out := a.next(prefix); !strings.Contains(strings.Join(strings.Fields(out), " "), text) {
		a.t.Errorf("posnet %s does not print %q:\n%s", prefix, text, out)
	}
}

// causeFailure starts a fault, and mines until a round of dave has failed for a reason. It returns that height.
func (a agreement) causeFailure(prefix string, reason message.RoundReason) (height uint64) {
	a.t.Helper()

	first := a.height() + 1
	a.next(prefix)
	a.next("mine")

	api := a.dial()
	await.NoError(a.t, fmt.Sprint("a round fails with ", reason), func() error {
		last := a.height()
		for height = first; height <= last; height++ {
			var seen message.Rounds
			if err := api.Do(a.t.Context(), message.OpRounds, map[string]any{"height": height}, &seen); err != nil {
				return err
			}
			if len(seen.Rounds) > 1 && seen.Rounds[0].Proposer == "dave" && seen.Rounds[0].Reason == reason {
				return nil
			}
		}

		a.run("mine 2")
		return fmt.Errorf("none has in the blocks %d to %d", first, last)
	})

	return height
}

func (a agreement) halt() {
	a.next("fault clear")
	a.next("stop")
	a.next("stop")

	a.says("Click **Get tokens**")
	a.reader.click("Get tokens")
	a.reader.awaitText("In the pool")
	a.reader.click("Live")

	a.says("No prevote from carol, dave")
	a.reader.awaitText("No prevote from carol, dave")
	a.reader.click("Show the votes")
	a.reader.awaitText("What does block")
	a.prints("block --rounds", "missing prevotes: carol, dave (43 of 100 stake)")

	a.says("no second round begins")
	a.reader.assertNoText("Round 1")

	a.next("start")
	a.reader.awaitText(`How did the validators agree.*80 of 100 stake committed`)
	a.reader.checkProblems()
}
