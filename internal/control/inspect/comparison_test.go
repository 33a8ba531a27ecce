package inspect

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/control/poll"
)

func parseResponses(texts ...string) (responses []response) {
	for i, text := range texts {
		r := response{node: &poll.Node{}}
		r.node.Name = string(rune('a' + i))
		r.height, _ = readHead([]byte(text))
		if json.Unmarshal([]byte(text), &r.value) == nil {
			deleteField(r.value, "list.local")
			responses = append(responses, r)
		}
	}

	return responses
}

func TestCompareResponses(t *testing.T) {
	for responses, want := range map[string]string{
		`{"x":1} {"x":1,"added":2}`:                     "",
		`{"x":1,"head":1} {"x":2,"head":2}`:             "",
		`{"list":[{"local":1}]} {"list":[{"local":2}]}`: "",

		`{"x":2} {"x":1} {"x":1}`:               "a contradicts b, c about height 0: x is 2 instead of 1",
		`{"x":1} {"x":1} {"x":2}`:               "c contradicts a, b about height 0: x is 2 instead of 1",
		`{"list":[{"x":1}]} {"list":[{"x":2}]}`: "a contradicts b about height 0: list[0].x is 1 instead of 2",
		`{"x":1} {"x":2} {"x":3}`:               "a contradicts b about height 0: x is 1 instead of 2",
		`{"a":1,"status":1} {"a":2,"status":2}`: "a contradicts b about height 0: status is 1 instead of 2",
		`{"list":[]} {"list":[1]}`:              "a contradicts b about height 0: list is a list of 0 instead of 1",
		`"missing" {}`:                          `a contradicts b about height 0: the result is "missing" instead of an object`,
	} {
		if _, got := compareResponses(parseResponses(strings.Fields(responses)...)); got != want {
			t.Errorf("%s: got %q, want %q", responses, got, want)
		}
	}
}

func TestResponseMatchesIfAnotherOneOfItsHeightIsEqual(t *testing.T) {
	for responses, want := range map[string]int{
		`{"x":1}`:                           0,
		`{"x":1} {"x":1}`:                   2,
		`{"x":1} {"x":2}`:                   0,
		`{"x":1} {"x":1} {"x":2}`:           2,
		`{"x":1,"head":1} {"x":1,"head":2}`: 0,
	} {
		if got, _ := compareResponses(parseResponses(strings.Fields(responses)...)); got != want {
			t.Errorf("%s: got %d matches, want %d", responses, got, want)
		}
	}
}

// Tenants choose the program that responds.
func FuzzResponses(f *testing.F) {
	f.Add(`{"\u001b[2J":"\n"}`, `{"\u001b[2J":[]}`)
	f.Add(`{"header":{},"certificate":{"signatures":[{}]},"validators":[{}]}`, `null`)

	f.Fuzz(func(t *testing.T, a, b string) {
		if checkCertificate([]byte(a)) == nil {
			t.Error("a made-up certificate is valid")
		}
		if _, text := compareResponses(parseResponses(a, a)); text != "" {
			t.Errorf("a response contradicts itself: %s", text)
		}
		if _, text := compareResponses(parseResponses(a, b)); printable.Line(text, 4*maxValueBytes) != text {
			t.Errorf("%q is long or not printable", text)
		}
	})
}

// This takes forever if a level compares a field twice.
func TestDeepResponses(t *testing.T) {
	deep := strings.Repeat(`{"a":1,"status":`, 100) + "1" + strings.Repeat("}", 100)

	if matches, text := compareResponses(parseResponses(deep, deep)); matches != 2 {
		t.Errorf("got %d matches: %s", matches, text)
	}
}
