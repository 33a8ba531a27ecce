package testreport

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

func TestPageOfAServerBeginsWithPointsAndFailures(t *testing.T) {
	r := FromRequirements("lab", time.Now(), []Requirement{
		{Name: "connect", Result: Met},
		{Name: "mint", Result: NotChecked, BlockedBy: "start"},
		{Name: "start", Result: NotMet},
	}, phrase.English)
	r.Points = "2.9/65 points"
	r.Command = &Command{Line: "python3 server.py", Output: "listening"}

	page, err := HTML([]*Run{r})
	if err != nil {
		t.Fatal(err)
	}

	rest := string(page)
	for _, want := range []string{`</h1><p class="cause">2.9/65 points`, "<b>start", "<b>mint", "<b>connect", "listening"} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or too early in\n%s", want, page)
		}
	}
}

func TestPageMarksOnlyTheOffendingRecords(t *testing.T) {
	ledger := &Ledger{Pool: []string{"#2", "#21b"}, Blocks: []Block{{Records: []string{"#21", "#21a", "#20"}}}}
	r := FromRequirements("lab", time.Now(), []Requirement{{
		Name: "spend", Result: NotMet, Offending: []string{"#21a", "#2"}, Story: []string{"<b>#2</b>"}, Servers: []Server{{Ledger: ledger}},
	}}, phrase.English)

	page, err := HTML([]*Run{r})
	if err != nil {
		t.Fatal(err)
	}

	var marked []string
	for _, found := range regexp.MustCompile(`<mark>(.*?)</mark>`).FindAllStringSubmatch(string(page), -1) {
		marked = append(marked, found[1])
	}

	inChains, inTranscript := []string{"#21a", "#2"}, []string{"#2", "#2", "#21a"}
	if !slices.Equal(marked, append(inChains, inTranscript...)) || strings.Contains(string(page), "<b><mark>") {
		t.Errorf("the page marks %q:\n%s", marked, page)
	}
}
