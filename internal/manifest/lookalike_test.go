package manifest

import (
	"errors"
	"strings"
	"testing"
)

// withInnocentLookalikes is valid, and has the characters in each kind of string and comment.
const withInnocentLookalikes = `# note：` + "\u00a0" + `it's a comment
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: pasted # or, name：other
  annotations:
    plain: it's a, b：c // d
    double: "a \" {b：c
      d：e"
    single: '{a：b}'
    block: |
      a：b

      ` + "\u00a0" + `c
spec:
  validators:
    - {name: ann, stake: 10}
    - name: bob
      stake: 20
`

func TestRefusalBeginsWithTheLookalike(t *testing.T) {
	const asJSON = `{"apiVersion": "posnet.dev/v1alpha1", "kind": "PosNetwork",
"metadata": {"name": "a", "annotations": {"a": "b // c"}},
"spec": {"validators": [{"name": "ann", "stake": 1}]}}`

	for _, c := range []struct {
		valid, old, typed string
		line              int // 0: the mistake is no lookalike
		name              string
	}{
		{withInnocentLookalikes, "  validators", "\u00a0\u00a0validators", 16, "U+00A0"},
		{withInnocentLookalikes, "- name", "-\u00a0name", 18, "U+00A0"},
		{withInnocentLookalikes, "stake: 20", "stake:\u00a020", 19, "U+00A0"},
		{withInnocentLookalikes, "      stake", "\u3000\u3000\u3000stake", 19, "U+3000"},
		{withInnocentLookalikes, "stake: 20", "stake：20", 19, "U+FF1A"},
		{withInnocentLookalikes, "stake: 10", "stake：10", 17, "U+FF1A"},
		{withInnocentLookalikes, "kind: ", "kind：", 3, "U+FF1A"},
		{withInnocentLookalikes, "stake: 20", "steak: 20", 0, ""},
		{withInnocentLookalikes, "stake: 10}", "stake: 10", 0, ""},
		{asJSON, `"spec": `, `"spec"：`, 3, "U+FF1A"},
		{asJSON, `"spec"`, "// one validator\n\"spec\"", 3, "with //"},
		{asJSON, `{"api`, "// a network\n{\"api", 1, "with //"},
		{asJSON, `"stake"`, `"steak"`, 0, ""},
	} {
		for _, lineEnd := range []string{"\n", "\r\n"} {
			read := func(text string) error {
				_, err := Read("file", strings.NewReader(strings.ReplaceAll(text, "\n", lineEnd)))
				return err
			}
			if err := read(c.valid); err != nil {
				t.Fatal(err)
			}

			refusal, isRefused := errors.AsType[*Error](read(strings.Replace(c.valid, c.old, c.typed, 1)))
			if !isRefused {
				t.Fatalf("%q is not refused", c.typed)
			}

			first := refusal.Problems[0]
			isNamed := strings.Contains(first.Message, "U+") || strings.Contains(first.Message, "with //")
			isRight := first.Line == c.line && strings.Contains(first.Message, c.name)
			if isNamed != (c.line > 0) || (isNamed && !isRight) {
				t.Errorf("%q: got %v, want %q in line %d", c.typed, refusal, c.name, c.line)
			}
		}
	}
}
