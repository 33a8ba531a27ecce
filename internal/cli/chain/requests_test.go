package chain

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
	"github.com/posnet/posnet/node/types"
)

func unchanged(_, value string) string { return value }

func TestParseRequests(t *testing.T) {
	digits := strings.Repeat("1", 64)

	for line, want := range map[string]string{
		"pool":                       `{"op":"pool"}`,
		"blocks start=1 full=true":   `{"op":"blocks","args":{"start":1,"full":true}}`,
		"blocks start=1 pool":        `{"op":"blocks","args":{"start":1}} {"op":"pool"}`,
		"record id=" + digits:        `{"op":"record","args":{"id":"` + digits + `"}}`,
		`x a= b=c=d e="1" f=[1] g="`: `{"op":"x","args":{"a":"","b":"c=d","e":"1","f":[1],"g":"\""}}`,

		// These are sent as they are.
		`{"op":"pool"} start=1`: `{"op":"pool"} start=1`,
		"null {op:pool} 7":      "null {op:pool} 7",
	} {
		if got := strings.Join(parseRequests(strings.Fields(line), unchanged), " "); got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

// spellings maps the values that a user may type for an argument to their JSON. TestIdentifiers in cmd/posnet covers names.
func spellings(argumentType any) map[string]string {
	switch argumentType.(type) {
	case bool:
		return map[string]string{"true": "true", "yes": `"yes"`}
	case operations.Integer:
		return map[string]string{"12": "12", "-1": "-1", "a,b": `"a,b"`}
	case string, types.Account, types.Hash, types.Signature:
		return map[string]string{"a,b": `"a,b"`, "12": `"12"`, "1e5": `"1e5"`, "true": `"true"`, `"a"`: `"a"`, "null": "null"}
	case operations.List, []string, []types.PublicKey:
		return map[string]string{"a": `["a"]`, "12": `["12"]`, "a,b": `["a","b"]`, "[a, b]": `["a","b"]`, "[]": "[]", "[{a}]": `"[{a}]"`}
	case map[string]int64, []message.FaultNotice: // objects need JSON
		return map[string]string{`{"a":1}`: `{"a":1}`, `[{}]`: `[{}]`}
	}
	return nil
}

func TestOnlyObjectsNeedQuotes(t *testing.T) {
	for _, op := range operations.All {
		for _, arg := range op.Args {
			values := spellings(arg.Type)
			if values == nil {
				t.Errorf("%s of %s has the new type %T: add it to typedValue and spellings", arg.Name, op.Name, arg.Type)
			}

			for value, want := range values {
				got := parseRequests([]string{string(op.Name), arg.Name + "=" + value}, unchanged)[0]
				if !strings.HasSuffix(got, ":"+want+"}}") {
					t.Errorf("%s=%s: got %s, want %s", arg.Name, value, got, want)
				}
			}
		}
	}
}

func TestLostQuotes(t *testing.T) {
	for word, want := range map[string]bool{
		"{op:pool}": true, "'{op:blocks,args:{start:1}}'": true,
		`{"op":"pool"}`: false, `{op:"pool"}`: false, "{}": false, "pool": false,
	} {
		if hasLostQuotes(word) != want {
			t.Errorf("%s: want %v", word, want)
		}
	}
}

func TestSplitRequests(t *testing.T) {
	for name, text := range map[string]string{
		"lines":           "{}\n[1]\n",
		"Notepad":         "\ufeff{}\r\n[1]",
		"PowerShell's >>": "\xff\xfe{\x00}\x00\r\x00\n\x00[\x001\x00]\x00",
	} {
		if got, err := splitRequests([]byte(text)); err != nil || !slices.Equal(got, []string{"{}", "[1]"}) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}

	for text, want := range map[string]string{
		" \n":       "is empty",
		`{} {"op":`: "request 2 is invalid",
	} {
		if got, err := splitRequests([]byte(text)); got != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q: got %q, %v, want %q", text, got, err, want)
		}
	}
}

// No value can break out of its request.
func FuzzParseRequests(f *testing.F) {
	for _, seed := range []string{"1", `"}}`, "[1]", "\xff", `1,"op":"x"`} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, value string) {
		requests := parseRequests([]string{"events", "limit=" + value, "kinds=" + value, "account=" + value}, unchanged)

		var request struct {
			Op   string
			Args map[string]json.RawMessage
		}
		err := json.Unmarshal([]byte(requests[0]), &request)
		if err != nil || len(requests) != 1 || request.Op != "events" || len(request.Args) != 3 {
			t.Errorf("got %q: %v", requests, err)
		}
	})
}
