package document_test

import (
	"reflect"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/internal/manifest/document"
)

// Both posnet and kubectl must read each text as it was, as a key and as a value.
func TestEncodedTextStaysText(t *testing.T) {
	characters := []rune{0x2028, 0x2029, 0xd7ff, 0xfeff, 0xfffd, 0xfffe, 0xffff, 0x1f600, 0x10ffff}
	for r := range rune(0xa1) {
		characters = append(characters, r)
	}

	texts := []string{"no", "1e3", "0o7", "1:20", "null", "2027-01-01", "---", "<<", strings.Repeat("long ", 300)}
	for _, r := range characters {
		for _, pattern := range []string{"X", "Xa", "aX", "aXb", "a X b", "Xa\nb", "a\nXb", "a\nbX", "\nX"} {
			texts = append(texts, strings.ReplaceAll(pattern, "X", string(r)))
		}
	}

	for _, text := range texts {
		want := map[string]any{"list": []any{text}, "object": map[string]any{text: text}}
		encoded, err := document.EncodeYAML(want)
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}

		var got map[string]any
		if err := yaml.Unmarshal(encoded, &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("kubectl reads %q as %q, %v", encoded, got, err)
		}
		if objects, err := document.Parse(encoded); err != nil || !reflect.DeepEqual(objects[0].Fields, want) {
			t.Errorf("posnet reads %q as %v, %v", encoded, objects, err)
		}
	}
}
