package document

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	kubeyaml "k8s.io/apimachinery/pkg/util/yaml"
	sigsjson "sigs.k8s.io/json"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

// parseLikeKubectl returns the documents of a file by the decoder that kubectl uses.
func parseLikeKubectl(t *testing.T, text string) (documents []map[string]any) {
	t.Helper()

	decoder := kubeyaml.NewYAMLOrJSONDecoder(strings.NewReader(text), 4096)
	for {
		var raw runtime.RawExtension
		err := decoder.Decode(&raw)
		if errors.Is(err, io.EOF) {
			return documents
		}

		if err == nil && len(raw.Raw) > 0 {
			var fields map[string]any
			err = sigsjson.UnmarshalCaseSensitivePreserveInts(raw.Raw, &fields)
			documents = append(documents, fields)
		}
		if err != nil {
			t.Fatalf("kubectl rejects the file: %v", err)
		}
	}
}

var validFiles = map[string]string{
	"numbers":        "a: [1, -1, 007, 08, 0x1f, 0o17, 0b11, 1_000, 1e6, 1.5, 1.0, .5, +3, 1e30, 18446744073709551615]",
	"booleans":       "a: [y, No, ON, off, true, 'yes', !!str no, !!bool yes, yEs]",
	"other scalars":  "a: [~, null, '', 2026-01-02, 1:30, !!binary aGk=, !!float 1, !mine x, <<]\nb:",
	"keys":           "{1: a, yes: b, 1.5: c, '<<': d, 0x10: e}",
	"merge keys":     "a: &a {k: 1, l: 1}\nb: {<<: *a, k: 2}\nc: {k: 2, <<: *a}\nd: {<<: [{k: 3}, *a]}",
	"separators":     "# one\n--- # two\na: 1\n...\n---\n---\nnull\n---  \r\nb: '---'\r\n---",
	"last line":      "a: |\n  text",
	"JSON stream":    "{\"a\": 1}{\"b\": [null, true, -1.5, \"no\"]}\n\t{\"c\": {}, \"<<\": 9007199254740993}\t\n\t",
	"JSON escapes":   `{"a": "\/ \ud83d\ude80 \u0000"}`,
	"JSON, YAML":     "{\"a\": \"\\/\"}\n---\nb: 1\n---\n{\"c\": 1}",
	"almost JSON":    "{\"a\": 1, b: 2,} # comment",
	"small snapshot": "# snapshot.json: |\ndata: {snapshot.json: 'a'}\nb: \"snapshot.json: '\"",
}

func largeSnapshot(lineEnd string) string {
	return strings.Repeat(`{"account":"it's","balance":1},`+lineEnd, minExtractedBytes/16)
}

func TestMatchesKubectl(t *testing.T) {
	block := "\n    " + largeSnapshot("\n    ") + "end\n\n  other: 1\nkind: A\n---\nkind: B\n"
	quoted := strconv.Quote(largeSnapshot("\n"))
	large := map[string]string{
		"literal":       "data:\n  snapshot.json: |" + block,
		"stripped":      "data:\n  'snapshot.json': |- # comment" + block,
		"kept":          "data:\n  snapshot.json: |+" + block,
		"CRLF":          strings.ReplaceAll("data:\n  snapshot.json: |"+block, "\n", "\r\n"),
		"empty block":   "data:\n  snapshot.json: |\n  b: " + quoted,
		"JSON":          `{"data": {"snapshot.json": ` + quoted + `}} {"snapshot.json":` + quoted + "}",
		"double quotes": "data: {snapshot.json: " + strings.ReplaceAll(quoted, `\n`, "\\n\\\n  ") + "}\nkind: A",
		"single quotes": "snapshot.json: '" + strings.ReplaceAll(largeSnapshot("\n\n  "), "'", "''") + "'\nkind: A",
	}

	for _, files := range []map[string]string{validFiles, large} {
		for name, text := range files {
			t.Run(name, func(t *testing.T) {
				objects, err := Parse([]byte(text))
				if err != nil {
					t.Fatal(err)
				}

				var got []map[string]any
				for _, o := range objects {
					got = append(got, o.Fields)
				}
				if want := parseLikeKubectl(t, text); !reflect.DeepEqual(got, want) {
					t.Errorf("got  %.100v\nwant %.100v", got, want)
				}
			})
		}
	}
}

func TestLines(t *testing.T) {
	for text, want := range map[string]int{
		"a: 1\n---\nspec:\n- 1\n- k: 2":                                      5,
		"{\"a\": 1}\n{\"spec\": [1,\n\n{\"k\": 2}]}":                         4,
		"{\n\"a\": 1}\n---\nspec: [1, {k: 2}]":                               4,
		"a: &a\n  k: 2\nspec:\n- 1\n- <<: *a":                                2,
		"kind: List\nitems:\n- kind: AList\n  items:\n  - spec: [1, {}]":     5,
		"snapshot.json: |\n " + largeSnapshot("\n ") + "\nspec: [1, {k: 2}]": minExtractedBytes/16 + 3,
	} {
		objects, err := Parse([]byte(text))
		if err != nil {
			t.Fatalf("%.80q: %v", text, err)
		}
		if got := objects[len(objects)-1].Locate("spec[1].k"); got != want {
			t.Errorf("%.80q: got line %d, want %d", text, got, want)
		}
	}
}

func TestErrors(t *testing.T) {
	for _, tt := range []struct {
		text string
		line int
		want string
	}{
		{"a: 1\nb:\n  c:\n    d: 1\n    e: 1\n   f: 1\n\ng: 1", 2, "expected key"},
		{"a: 1\nb:\n  c: 1\n\td: 1\ne: 1", 3, "tab"},
		{"a: 1\nb:\n\tc: 1", 3, "cannot start any token"},
		{"a: 1\nb: [1,\nc: 1\nd: 1", 1, "expected ',' or ']'"},
		{"a: 1\nb: 'open\nc: 1", 2, "end of stream"},
		{"a: 1\nb: *c", 1, "unknown anchor"},
		{"a: &a 1\n---\nb: *a", 3, "another document"},
		{"a: 1\nb: \x1b", 1, "control characters"},
		{"a: {{ .Values.a }}", 1, "template"},
		{"a:\u00a01\nb: 2", 2, "invalid YAML"},
		{"```yaml\na: 1", 1, "invalid YAML"},
		{"// note\n{\n\"a\": 1}", 3, "invalid YAML"},
		{"a: {<<: 1}", 1, "must be an object"},
		{"kind: A\nkind: B", 2, "separate objects"},
		{"{\"a\": 1,\n\"a\": 2}", 2, "already set in line 1"},
		{"{\"a\": 1}\n{\"a\": \"b\"\n\"c\": 2}", 3, "invalid JSON"},
		{"{\"a\": 1}\n{\"a\": \"b", 2, "invalid JSON"},
		{"{\"a\": 1}\ntext", 2, "expected an object"},
		{"# kubectl drops the second object\n{a: 1}\n{a: 2}", 2, "document start"},
		{"kind: List\nitems: {}", 2, "must be a list"},
		{"kind: List\nitems:\n- {}\n- null", 4, "expected an object"},
		{"%TAG ! prefix\n---\na: !b c", 1, "%TAG"},
		{"a: &a\n  snapshot.json: |\n    " + largeSnapshot("") + "\nb: *a", 2, "without aliases"},
		{"# snapshot.json: |\n kind: A\n b: x" + largeSnapshot(""), 1, "value of one field"},
		{`snapshot.json: "` + strings.Repeat("x", minExtractedBytes), 1, "damaged"},
		{"a: [" + strings.Repeat("b,", maxValues), 1, "separators"},
		{strings.Repeat(`{"a":`, 200) + "1" + strings.Repeat("}", 200), 1, "nested"},
		{"a: &a {<<: *a}", 1, "nested"},
		{"snapshot.json: |\n a\nb: " + strings.Repeat("x", maxTextBytes), 0, "larger than 4 MiB"},
		{strings.Repeat(" ", maxFileBytes+1), 0, "larger than 64 MiB"},
	} {
		_, err := Parse([]byte(tt.text))
		if e, ok := errors.AsType[*Error](err); !ok || e.Line != tt.line || !strings.Contains(e.Message, tt.want) {
			t.Errorf("%.80q: got %#v, want %q in line %d", tt.text, err, tt.want, tt.line)
		}
	}
}

// FuzzParse checks the use of memory, and that accepted objects are the same after a round trip through JSON.
func FuzzParse(f *testing.F) {
	for _, text := range validFiles {
		f.Add([]byte(text))
	}
	f.Add([]byte("a: &a {items: [{b: 1}, {kind: List, items: }]}\n<<: *a\nkind: AList"))

	encode := func(t *testing.T, objects []Object) (text []byte) {
		for _, o := range objects {
			o.Locate("a[0].b")
			line, err := json.Marshal(o.Fields)
			if err != nil {
				t.Fatal(err)
			}
			text = append(text, line...)
		}
		return bytes.ReplaceAll(text, []byte(`\ufffd`), []byte("\ufffd")) // from !!binary
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		if found, isFound := FindLookalike(data); isFound && found.Line > 1+len(data) {
			t.Errorf("got a lookalike in line %d", found.Line)
		}

		var objects []Object
		var err error
		fuzzcheck.CheckAllocation(t, 64<<20+uint64(1000*len(data)), func() { objects, err = Parse(data) })
		if err != nil || bytes.Contains(data, []byte("ufffd")) {
			return
		}

		text := encode(t, objects)
		again, err := Parse(text)
		if len(text) < maxValues && (err != nil || !bytes.Equal(encode(t, again), text)) {
			t.Errorf("%s has changed to %s: %v", text, encode(t, again), err)
		}
	})
}
