package jsonscan

import (
	"encoding/json"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestFlatten(t *testing.T) {
	for text, want := range map[string]string{
		`{"rule":"a\nb","name":"a\nb"}`:    `{"rule":"a\nb","name":"a b"}`,
		`{"rule":["a\n"],"x\"rule":"a\n"}`: `{"rule":["a "],"x\"rule":"a "}`,
		`{"rule":0,"\n":["rule","\n"]}`:    `{"rule":0," ":["rule"," "]}`,
		`["\u000A\u000d\\n\u001b", "\n`:    `["  \\n\u001b", "\n`,
	} {
		if got := string(Flatten([]byte(text), "rule")); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}

	spaces := strings.NewReplacer("\t", " ", "\n", " ", "\v", " ", "\f", " ", "\r", " ")
	rapid.Check(t, func(t *rapid.T) {
		original := rapid.StringOf(rapid.RuneFrom([]rune("\t\n\v\f\r\x1b\\\"ntu0a"))).Draw(t, "text")
		text, _ := json.Marshal(original) // it cannot fail for a string

		var got string
		if err := json.Unmarshal(Flatten(text, "rule"), &got); err != nil || got != spaces.Replace(original) {
			t.Fatalf("got %q, %v", got, err)
		}
	})
}
