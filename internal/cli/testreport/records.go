package testreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/posnet/posnet/node/types"
)

const (
	// maxEqualPayments limits the groups of equal payments that get a sentence, and a row on the timeline.
	maxEqualPayments = 5
	// maxNamedSteps limits the steps that such a sentence names.
	maxNamedSteps = 3
	// maxListedRecords limits the table of records in a page. The timeline has all of them.
	maxListedRecords = 200

	recordRowHeight  = 20.0
	recordMarkWidth  = 2.0
	recordCountWidth = 64.0 // next to the label of a row
)

// Record is a committed record of the user's command. All its texts are printable.
type Record struct {
	Sender string
	Text   string // what was sent, as in "50 tokens to dev1"

	// These are zero unless the record is a transfer.
	Receiver string
	Amount   uint64
	Payment  types.Hash // of sender, receiver, amount and data

	SendTime  time.Time
	Step      string // the quoted name of the step at that time; empty: none had begun
	Height    uint64
	BlockTime time.Time
}

// groupPayments returns the transfers that occur more than once, the largest group first.
func groupPayments(records []Record) [][]Record {
	var groups [][]Record
	indexes := map[types.Hash]int{}
	for _, r := range records {
		if r.Payment.IsZero() {
			continue
		}

		if _, isKnown := indexes[r.Payment]; !isKnown {
			indexes[r.Payment] = len(groups)
			groups = append(groups, nil)
		}
		groups[indexes[r.Payment]] = append(groups[indexes[r.Payment]], r)
	}

	groups = slices.DeleteFunc(groups, func(g []Record) bool { return len(g) == 1 })
	slices.SortStableFunc(groups, func(a, b []Record) int { return cmp.Compare(len(b), len(a)) })
	return groups
}

// EqualPayments returns a sentence for each payment that is in the blocks more than once. The application may have
// intended all of them, so the sentences state only facts.
func (c *Command) EqualPayments() []string {
	groups := groupPayments(c.Records)

	var sentences []string
	for _, g := range groups[:min(len(groups), maxEqualPayments)] {
		sentences = append(sentences,
			fmt.Sprintf("%s sent the same payment %d times (%s): %s", g[0].Sender, len(g), g[0].Text, countBySteps(g)))
	}
	if more := len(groups) - maxEqualPayments; more > 0 {
		sentences = append(sentences, fmt.Sprintf("%d more payments occur several times", more))
	}
	return sentences
}

// countBySteps returns a text such as `4 during "halt", 1 during "crash"`.
func countBySteps(records []Record) string {
	var steps []string
	counts := map[string]int{}
	for _, r := range records {
		if counts[r.Step] == 0 {
			steps = append(steps, r.Step)
		}
		counts[r.Step]++
	}

	var parts []string
	rest := len(records)
	for _, step := range steps[:min(len(steps), maxNamedSteps)] {
		parts = append(parts, fmt.Sprintf("%d during %s", counts[step], cmp.Or(step, "the start")))
		rest -= counts[step]
	}
	if rest > 0 {
		parts = append(parts, fmt.Sprintf("%d later", rest))
	}
	return strings.Join(parts, ", ")
}

// ListedRecords returns the records for the table of a page.
func (c *Command) ListedRecords() []Record { return c.Records[:min(len(c.Records), maxListedRecords)] }

// drawRecords draws a row for each of the largest groups of equal payments, and one for all other records.
func (t *timeline) drawRecords(c *Command) {
	if c == nil || len(c.Records) == 0 {
		return
	}
	t.explain(legendKey{Symbol: "|", Text: "the command sends a record"})
	t.explain(legendKey{Class: "record-waits", Text: "a record waits for its block"})

	groups := groupPayments(c.Records)
	others := slices.Clone(c.Records)
	for _, g := range groups[:min(len(groups), maxEqualPayments)] {
		first := g[0]
		label := fmt.Sprintf("%s → %s: %d", first.Sender, first.Receiver, first.Amount)
		t.drawRecordRow(label, first.Sender+" sent "+first.Text, g)
		others = slices.DeleteFunc(others, func(r Record) bool { return r.Payment == first.Payment })
	}

	switch {
	case len(groups) == 0:
		t.drawRecordRow("its records", "the records of the command", others)
	case len(others) > 0:
		t.drawRecordRow("other records", "the other records of the command", others)
	}
	t.y += 6
}

// drawRecordRow draws at most one mark for each pixel, so that the size of the page does not depend on the records.
func (t *timeline) drawRecordRow(label, tooltip string, records []Record) {
	t.write("small", label, 0, t.y+14, plotLeft-recordCountWidth)
	t.write("muted end", fmt.Sprintf("%d ×", len(records)), plotLeft-8, t.y+14, plotLeft)

	longestWait := make([]float64, int(pageWidth)) // by pixel; 0: no record was sent there
	for _, r := range records {
		if !r.SendTime.Before(t.begin) { // otherwise, its round is not on the timeline
			left, width := t.span(r.SendTime, t.commitTime(r))
			x := int(math.Round(left))
			longestWait[x] = max(longestWait[x], width, recordMarkWidth)
		}
	}

	var marks, waits strings.Builder
	for x, width := range longestWait {
		if width > 0 {
			marks.WriteString(box(float64(x), t.y+3, recordMarkWidth, recordRowHeight-6))
		}
		if width > recordMarkWidth {
			waits.WriteString(box(float64(x), t.y+7, width, recordRowHeight-14))
		}
	}

	t.draw("record-waits", waits.String())
	t.draw("record", marks.String())
	t.Shapes = append(t.Shapes, shape{"hover", box(0, t.y, plotRight, recordRowHeight), tooltip + ": " + countBySteps(records)})
	t.y += recordRowHeight
	t.draw("grid", horizontal(t.y))
}

// commitTime estimates when a record became final. A block has the time of its proposal, which can be before a halt.
// But it was not final at any sample that has a lower height.
func (t *timeline) commitTime(r Record) time.Time {
	i := sort.Search(len(t.periods), func(i int) bool { return uint64(t.periods[i].Height) >= r.Height })
	if i > 0 && t.periods[i-1].Time.After(r.BlockTime) {
		return t.periods[i-1].Time.Time
	}
	return r.BlockTime
}
