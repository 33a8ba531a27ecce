package manual_test

import (
	"os"
	"strings"
	"testing"
)

// TestOperationHeadings checks that api.md has a heading for each operation of a node, and a link to it.
func TestOperationHeadings(t *testing.T) {
	raw, err := os.ReadFile(docsDir + "api.md")
	if err != nil {
		t.Fatal(err)
	}
	page := string(raw)

	unknown := requestError(t, dial(t, startNetwork(t)), `{"op":%q}`, "?")
	_, list, _ := strings.Cut(unknown, "it must be one of ")
	operations := words(quotedWord, list)
	if len(operations) == 0 {
		t.Fatalf("the error %q lists no operations", unknown)
	}

	for _, op := range operations {
		if n := strings.Count(page, "\n### "+op+"\n"); n != 1 {
			t.Errorf("api.md has %d headings %q, want 1", n, "### "+op)
		}
		if !strings.Contains(page, "](#"+op+")") {
			t.Errorf("api.md has no link to #%s: add it to the table of operations", op)
		}
	}
}
