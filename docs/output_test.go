package docs_test

import (
	"cmp"
	"regexp"
	"strings"
	"testing"
)

// readyLine is what "posnet up" prints in these tests. A reader sees the live screen, so pages need not show it.
const readyLine = "network … is ready at ws://…"

// checkOutput compares the output of a command with the one that its page shows.
func checkOutput(t *testing.T, c documentedCommand, output string) {
	t.Helper()

	if c.shown == "" && strings.Fields(c.line)[0] == "up" {
		c.shown = readyLine
	}

	if !matchesShown(c.shown, output) || !hasShownAmount(c, output) {
		t.Errorf("posnet %s prints\n%s\nbut the page shows\n%s", c.line, output, cmp.Or(c.shown, "no output"))
	}
}

// paidAmount matches the amount of a payment, or a balance. Unlike other numbers, they are the same in each run.
var paidAmount = regexp.MustCompile(`(?m)^(?:sent|minted|delegated) \d+ |\A\d+\z`)

func hasShownAmount(c documentedCommand, output string) bool {
	want := paidAmount.FindString(strings.TrimSpace(c.shown))

	return want == "" || want == paidAmount.FindString(strings.TrimSpace(output))
}
