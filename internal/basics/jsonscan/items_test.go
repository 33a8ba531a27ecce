package jsonscan

import (
	"encoding/json"
	"testing"

	"pgregory.net/rapid"
)

func countDecodedItems(value any) (items int) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			items += 1 + countDecodedItems(item)
		}
	case map[string]any:
		for _, member := range v {
			items += countDecodedItems(member)
		}
	}
	return items
}

func TestCountItems(t *testing.T) {
	check := func(text []byte, fatalf func(string, ...any)) {
		var decoded any
		if err := json.Unmarshal(text, &decoded); err != nil {
			fatalf("%v", err)
		}
		if got, want := CountItems(text), countDecodedItems(decoded); got != want {
			fatalf("%s: got %d, want %d", text, got, want)
		}
	}

	check([]byte(`{"a:\":": [ ], "[,{": [{ }, null, [0], ":::"]}`), t.Fatalf)
	rapid.Check(t, func(t *rapid.T) {
		text, _ := json.MarshalIndent(jsonValue(3).Draw(t, "value"), "", " ") // check rejects an empty text
		check(text, t.Fatalf)
	})
}
