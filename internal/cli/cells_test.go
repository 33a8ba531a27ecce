package cli

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/testchain"
)

// nodeText matches the end of the strings that a node chooses freely.
var nodeText = regexp.MustCompile(
	`("(?:name|network|node|version|state|kind|reason|step|message|warning|notReady|error|rule)":"[^"\\]{0,63})"`)

func TestTextFromANodeStaysInItsCell(t *testing.T) {
	isolate(t)

	address := relaytest.Start(t, serveChain(t, testchain.StakingChain(), 1), func(response []byte) relaytest.Action {
		if bytes.Contains(response, []byte(`"genesis":{`)) { // it is compared with the id of the network
			return relaytest.Forward(response)
		}
		return relaytest.Forward(nodeText.ReplaceAll(response, []byte(`$1+\tCELL\n\nLINE"`)))
	})

	// A tab that reaches a table becomes at least two spaces. A text that posnet wraps has no empty line.
	forged := regexp.MustCompile(`\+(\t|  )|CELL\n\n`)
	delegator := testchain.Account("dave").String()
	shown := 0
	for _, line := range []string{
		"status", "block", "block 1", "block --rounds", "events", "verify", "watch", "snapshot save",
		"balance nobody", "delegations " + delegator, "history " + delegator,
	} {
		text := transcript(t, line+" --url "+address)
		if forged.MatchString(text) {
			t.Errorf("%s prints:\n%s", line, text)
		}
		if strings.Contains(text, "CELL") {
			shown++
		}
	}

	if shown < 5 {
		t.Errorf("only %d commands print the node's text", shown)
	}

	// posnet fork copies the builder rule, so it must stay exact.
	if text := transcript(t, "status -o json --url "+address); !regexp.MustCompile(`"rule": ".*CELL\\n\\nLINE"`).MatchString(text) {
		t.Errorf("the rule has lost its line breaks:\n%s", text)
	}
}
