package testreport

import (
	"strings"
	"testing"
	"time"
)

func TestPageOfAServerBeginsWithPointsAndFailures(t *testing.T) {
	r := FromRequirements("lab", time.Now(), []Requirement{
		{Name: "connect", Result: Met},
		{Name: "mint", Result: NotChecked, BlockedBy: "start"},
		{Name: "start", Result: NotMet},
	})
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
