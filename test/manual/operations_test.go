package manual_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
)

var (
	operationRow = regexp.MustCompile("(?m)^\\| (`[a-z]+`(?:, `[a-z]+`)*) \\|([^|]*)\\| .* \\|$")
	codeWord     = regexp.MustCompile("`([a-zA-Z]+)`")
	neededWord   = regexp.MustCompile("\\*\\*`([a-z]+)`\\*\\*")
	quotedWord   = regexp.MustCompile(`"([a-zA-Z]+)"`)
)

// TestOperations compares the table of operations in api.md with the operations and arguments that
// a node lists in its error messages.
func TestOperations(t *testing.T) {
	raw, err := os.ReadFile(docsDir + "api.md")
	if err != nil {
		t.Fatal(err)
	}
	conn := dial(t, startNetwork(t))
	overview, _, _ := strings.Cut(string(raw), "\n#")
	var documented []string
	for _, row := range operationRow.FindAllStringSubmatch(overview, -1) {
		args, _, _ := strings.Cut(row[2], ": of ") // the rest lists values
		for _, op := range words(codeWord, row[1]) {
			documented = append(documented, op)
			_, allowed, _ := strings.Cut(requestError(t, conn, `{"op":%q,"args":{"?":1}}`, op), "it takes ")
			if want, got := words(quotedWord, allowed), words(codeWord, args); !slices.Equal(want, got) {
				t.Errorf("the arguments of %s are %v in api.md, but %v in the node", op, got, want)
			}
			_, required, _ := strings.Cut(requestError(t, conn, `{"op":%q}`, op), `following "args": `)
			if want, got := words(quotedWord, required), words(neededWord, args); !slices.Equal(want, got) {
				t.Errorf("the required arguments of %s are %v in api.md, but %v in the node", op, got, want)
			}
		}
	}
	_, all, _ := strings.Cut(requestError(t, conn, `{"op":%q}`, "?"), "it must be one of ")
	want := words(quotedWord, all)
	slices.Sort(want)
	slices.Sort(documented)
	if !slices.Equal(want, documented) {
		t.Errorf("api.md lists the operations %v, the node %v", documented, want)
	}
}

// words returns the first group of each match of a pattern.
func words(pattern *regexp.Regexp, text string) []string {
	var list []string
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		list = append(list, m[1])
	}
	return list
}

// requestError sends a request and returns the error of the response.
func requestError(t *testing.T, conn *websocket.Conn, format, op string) string {
	t.Helper()
	if err := conn.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, format, op)); err != nil {
		t.Fatal(err)
	}
	_, frame, err := conn.ReadMessage()
	if err != nil {
		t.Fatal(err)
	}
	var response struct{ Error string }
	if err := json.Unmarshal(frame, &response); err != nil {
		t.Fatal(err)
	}
	return response.Error
}
