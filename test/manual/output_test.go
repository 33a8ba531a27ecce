package manual_test

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// readyLine is what "posnet up" prints in these tests. A reader sees the live screen, so pages need not show it.
const readyLine = "network … is ready at ws://…"

// checkOutput compares the output of a command with the one that its page shows.
func checkOutput(t *testing.T, c manualtest.Command, output string) {
	t.Helper()

	if err := compareOutput(c, output); err != nil {
		t.Error(err)
	}
}

func compareOutput(c manualtest.Command, output string) error {
	if c.Shown == "" && strings.Fields(c.Line)[0] == "up" {
		c.Shown = readyLine
	}

	result := withoutTransientNotes(output)
	if !matchesShown(withoutTransientNotes(c.Shown), result) || !hasShownAmount(c, result) {
		return fmt.Errorf("posnet %s prints\n%s\nbut the page shows\n%s", c.Line, output, cmp.Or(c.Shown, "no output"))
	}

	return nil
}

// transientNote matches the lines that come and go with the load of the host.
var transientNote = regexp.MustCompile(`(?m)^(` + strings.Join([]string{
	`node \S+ has block \d+, and may lack newer ones: `,
	`waiting( for a block)?: `,
	`the node does not respond: connecting again`,
	`Warning: the chain is halted: `, // "stop" omits it if the node responds late
	`\d\d:\d\d:\d\d  warning  `,      // of a node, passed on by "up"
}, "|") + `).*\n?`)

func withoutTransientNotes(text string) string {
	return transientNote.ReplaceAllString(text, "")
}

func TestCompareOutput(t *testing.T) {
	const lag = "node bob has block 7, and may lack newer ones: it reaches only 57 of 100 stake\n"
	balance := manualtest.Command{Line: "balance dev1", Shown: "50\n"}

	for output, isAccepted := range map[string]bool{
		lag + "50\n":                   true,
		lag + "51\n":                   false,
		lag:                            false,
		"Warning: unknown field\n50\n": false,
	} {
		if err := compareOutput(balance, output); (err == nil) != isAccepted {
			t.Errorf("compareOutput(%q) = %v, want accepted: %t", output, err, isAccepted)
		}
	}
}

// paidAmount matches the amount of a payment, or a balance. Unlike other numbers, they are the same in each run.
var paidAmount = regexp.MustCompile(`(?m)^(?:sent|minted|delegated) \d+ |\A\d+\z`)

func hasShownAmount(c manualtest.Command, output string) bool {
	want := paidAmount.FindString(strings.TrimSpace(c.Shown))

	return want == "" || want == paidAmount.FindString(strings.TrimSpace(output))
}
