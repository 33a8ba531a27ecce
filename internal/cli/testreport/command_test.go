package testreport

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/types"
)

func payment(second int, amount uint64, step string) Record {
	return Record{
		Sender: "dev0", Receiver: "dev1", Amount: amount, Text: fmt.Sprint(amount, " tokens to dev1"),
		Payment: types.SumHash(fmt.Append(nil, amount)), SendTime: at(second).Time, BlockTime: at(second + 1).Time, Step: step,
	}
}

func TestEqualPayments(t *testing.T) {
	reading := Record{Sender: "dev0", Text: "a reading of 0"}
	c := Command{Records: []Record{
		payment(0, 7, ""), payment(1, 7, `"a"`), payment(1, 8, `"a"`), reading, reading,
		payment(2, 50, `"a"`), payment(3, 50, `"a"`), payment(4, 50, `"b"`),
	}}

	want := []string{
		`dev0 sent the same payment 3 times (50 tokens to dev1): 2 during "a", 1 during "b"`,
		`dev0 sent the same payment 2 times (7 tokens to dev1): 1 during the start, 1 during "a"`,
	}
	if got := c.EqualPayments(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The output of the command comes first. Only a network that has failed gets its tables.
func TestResultStartsWithCommand(t *testing.T) {
	for verdict, sentence := range networkSentences {
		r := tenSeconds(v1alpha1.TestStep{})
		r.Command = &Command{
			Name: "pytest", Outcome: "failed with exit code 1", NetworkVerdict: verdict,
			Output: "first\n" + strings.Repeat("last\n", failedOutputLines),
		}

		var out strings.Builder
		NewProgress(&out, false).Finish(r)
		_, result, _ := strings.Cut(out.String(), "\n\n")

		want := "pytest failed with exit code 1. " + sentence + "\n  | …\n  | last\n"
		if !strings.HasPrefix(result, want) || strings.Contains(result, "NODE") == (verdict == v1alpha1.VerdictPassed) {
			t.Errorf("the network has the verdict %s, and the result is\n%s", verdict, result)
		}
		if text := newSuite(r, "test").Summary; !strings.Contains(text, sentence+"\n  | first\n") {
			t.Errorf("JUnit lacks the start of the output:\n%s", text)
		}
	}
}

func TestManyRecordsKeepThePageSmall(t *testing.T) {
	r := tenSeconds(v1alpha1.TestStep{})
	r.Command = &Command{}
	for i := range 10_000 {
		r.Command.Records = append(r.Command.Records, payment(i%10, uint64(i%100), `"a"`))
	}

	page, err := HTML([]*Run{r})
	if err != nil || len(page) > 100_000 {
		t.Errorf("the page has %d bytes: %v", len(page), err)
	}
	for _, want := range []string{"the first 200 of 10000", "95 more payments", "9500 ×"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestTimelineHasEarlierRounds(t *testing.T) {
	for _, c := range []struct{ rounds, want int }{{1, 1}, {3, 3}, {1000, maxTimelineSteps}} {
		r := tenSeconds(v1alpha1.TestStep{Stop: []string{"bob"}})
		r.Command = &Command{}

		// The last round is added too, as when the next one has had no step.
		for i := c.rounds - 1; i >= 0; i-- {
			round := r.Test.Status.DeepCopy()
			round.Steps[0].RequestTime = *at(-10 * i)
			r.Command.AddRound(round)
		}

		bob := newTimeline(r).lanes[1]
		if len(bob.bands) != c.want || bob.bands[0].text != "stop" || len(r.Test.Status.Steps) != 1 {
			t.Errorf("%d rounds: bob has the bands %v, want %d", c.rounds, bob.bands, c.want)
		}
	}
}
