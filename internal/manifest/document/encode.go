package document

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"strings"

	yamlv2 "go.yaml.in/yaml/v2"
)

// EncodeYAML returns the JSON form of an object as YAML, in the layout of kubectl.
//
// The library of kubectl reads that JSON with a parser for YAML. The parser rejects characters that JSON allows, such
// as DEL, and replaces U+0085 with a space.
func EncodeYAML(object any) ([]byte, error) {
	text, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}

	var value any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		return nil, err
	}

	m := marker(rand.Text())
	text, err = yamlv2.Marshal(m.mark(value))

	return []byte(m.unmark(string(text))), err
}

// marker is a random text that stands in for what the encoder would spell badly:
//
//   - It would write the time 1798739532.5 as 1.7987395325e+09. So such a number becomes a string.
//   - It would write U+2028 and U+2029 as line breaks, which YAML 1.2 does not know. So they become a control
//     character, for which it writes a string in double quotes, where they can have an escape sequence.
//   - It would not quote the key <<, which then merges objects. The same character makes it do so.
type marker string

func (m marker) mark(value any) any {
	switch v := value.(type) {
	case json.Number:
		if _, err := v.Int64(); err != nil {
			return "number" + string(m) + v.String()
		}
	case string:
		return m.markSeparators(v)
	case []any:
		for i := range v {
			v[i] = m.mark(v[i])
		}
	case map[string]any:
		marked := make(map[string]any, len(v))
		for key, item := range v {
			marked[m.markKey(key)] = m.mark(item)
		}
		return marked
	}

	return value
}

func (m marker) markKey(key string) string {
	if key == "<<" {
		return "\x01" + string(m) + "003c<"
	}

	return m.markSeparators(key)
}

func (m marker) markSeparators(text string) string {
	text = strings.ReplaceAll(text, "\u2028", "\x01"+string(m)+"2028")

	return strings.ReplaceAll(text, "\u2029", "\x01"+string(m)+"2029")
}

func (m marker) unmark(encoded string) string {
	return strings.NewReplacer("number"+string(m), "", `\x01`+string(m), `\u`).Replace(encoded)
}
