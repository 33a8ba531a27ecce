package mining

import (
	"strings"
	"testing"
)

// The plugin and the operator can be of different releases, so the names of the fields must not change.
func TestRequestInAnnotation(t *testing.T) {
	const text = `{"id":"Run-1","networkId":"ab12","blocks":7,"renewals":2}`
	want := Request{ID: "Run-1", NetworkID: "ab12", Blocks: 7, Renewals: 2}

	if got, err := ParseRequest(text); got != want || err != nil {
		t.Errorf("got %+v and %v, want %+v", got, err, want)
	}
	if got := want.String(); got != text {
		t.Errorf("got %s, want %s", got, text)
	}
}

func TestInvalidRequests(t *testing.T) {
	const badID = "id must be 1 to 64 letters, digits or hyphens"

	for name, tt := range map[string]struct{ text, want string }{
		"no JSON":         {"7 blocks", "the annotation posnet.dev/mine is invalid"},
		"negative blocks": {`{"id":"a","blocks":-1}`, "the annotation posnet.dev/mine is invalid"},
		"no id":           {`{"blocks":1}`, badID},
		"a space":         {`{"id":"a b"}`, badID},
		"the longest id":  {Request{ID: strings.Repeat("a", 64)}.String(), ""},
		"a longer id":     {Request{ID: strings.Repeat("a", 65)}.String(), badID},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := ParseRequest(tt.text)
			checkError(t, err, tt.want)
		})
	}
}
