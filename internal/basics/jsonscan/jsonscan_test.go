package jsonscan

import (
	"bytes"
	"encoding/json"
	"maps"
	"testing"

	"pgregory.net/rapid"
)

// Object finds the same members as encoding/json, with any white space.
func TestObject(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := rapid.MapOf(rapid.String(), jsonValue(3)).Draw(t, "object")
		text, err := json.Marshal(want)
		if err != nil {
			t.Fatal(err)
		}
		if rapid.Bool().Draw(t, "spaced") {
			var b bytes.Buffer
			if err := json.Indent(&b, text, " \r", "\t"); err != nil {
				t.Fatal(err)
			}
			text = b.Bytes()
		}
		var members map[string]json.RawMessage
		if err := json.Unmarshal(text, &members); err != nil {
			t.Fatal(err)
		}
		got := map[string]json.RawMessage{}
		err = Object(text, func(name, value []byte) error {
			got[string(name)] = value
			return nil
		})
		if err != nil || !maps.EqualFunc(got, members, func(x, y json.RawMessage) bool { return bytes.Equal(x, y) }) {
			t.Fatalf("%s has the members %s, %v", text, got, err)
		}
	})
}

func jsonValue(depth int) *rapid.Generator[any] {
	leaf := rapid.OneOf(
		rapid.Map(rapid.String(), func(s string) any { return s }), rapid.Map(rapid.Int(), func(n int) any { return n }),
		rapid.Map(rapid.Float64Range(-1e20, 1e20), func(x float64) any { return x }), rapid.Just(any(nil)), rapid.Just(any(true)))
	if depth == 0 {
		return leaf
	}
	return rapid.OneOf(leaf,
		rapid.Map(rapid.SliceOfN(jsonValue(depth-1), 0, 4), func(s []any) any { return s }),
		rapid.Map(rapid.MapOfN(rapid.String(), jsonValue(depth-1), 0, 4), func(m map[string]any) any { return m }))
}

// Array and Object reject what encoding/json rejects, apart from the content of values.
func TestSyntaxErrors(t *testing.T) {
	member := func(_, _ []byte) error { return nil }
	element := func([]byte) error { return nil }
	for _, text := range []string{"", " ", "{", "}", `{"a"`, `{"a"}`, `{"a":`, `{"a":}`, `{"a":1`, `{"a":1,}`, `{,}`, `{"a":1}x`, `{"a":1 2}`, `{a:1}`, `{"\x":1}`, `{"a":[}`, `{"a":"}`} {
		if err := Object([]byte(text), member); err != ErrSyntax {
			t.Errorf("object %s: %v", text, err)
		}
	}
	for _, text := range []string{"", "[", "]", "[,]", "[1,]", "[1", "[1}", "[1]]", "[1 2]", `["]`, "[{]"} {
		if err := Array([]byte(text), element); err != ErrSyntax {
			t.Errorf("array %s: %v", text, err)
		}
	}
	for _, text := range []string{"[]", " [ ] ", "[1]", "[1 , [2]]"} {
		if err := Array([]byte(text), element); err != nil {
			t.Errorf("array %s: %v", text, err)
		}
	}
}
