package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const (
	testHeader  = "apiVersion: posnet.dev/v1alpha1\nkind: PosTest\nmetadata: {name: t}\nspec:\n  network: alpha\n"
	stepHeader  = testHeader + "  steps:\n  - for: 5s\n"
	aliceHeader = manifestHeader + "  validators: [{name: alice, stake: 1}]\n"
)

// place is a field in the last line of a file.
type place struct {
	text string // with % for the value
	path string
}

var (
	stepName   = place{stepHeader + "    name: %", "spec.steps.0.name"}
	expression = place{stepHeader + "    name: a\n    always: %", "spec.steps.0.always"}
	annotation = place{aliceHeader + "  template:\n    annotations:\n      a: %", "spec.template.annotations.a"}
	inFlow     = place{aliceHeader + "  template: {annotations: {b: é, a: %}}", "spec.template.annotations.a"}
	appliedEnv = place{
		stepHeader + "    name: a\n    apply:\n      template:\n        env:\n        - name: A\n          value: %",
		"spec.steps.0.apply.template.env.0.value",
	}
	validatorName = place{manifestHeader + "  validators:\n  - stake: 1\n    name: %", "spec.validators.0.name"}

	reward        = place{aliceHeader + "  ledger:\n    blockReward: %", "spec.ledger.blockReward"}
	rewardInFlow  = place{aliceHeader + "  ledger: {blockReward: %}", "spec.ledger.blockReward"}
	appliedAmount = place{
		stepHeader + "    name: a\n    apply:\n      faucet:\n        maxAmount: %",
		"spec.steps.0.apply.faucet.maxAmount",
	}
	cpu = place{aliceHeader + "  template: {resources: {limits: {cpu: %}}}", "spec.template.resources.limits.cpu"}
)

// load returns the value that posnet reads, which must be the one that kubectl reads, and the errors or warnings.
func (p place) load(t rapid.TB, written string) (value any, problems string) {
	t.Helper()

	text := strings.Replace(p.text, "%", written, 1) + "\n"
	o := &Objects{}
	if err := o.parse("m.yaml", []byte(text)); err != nil {
		e, ok := errors.AsType[*Error](err)
		if !ok || e.Source != "m.yaml" {
			t.Fatalf("%s: the error lacks the file of %q: %v", p.path, written, err)
		}

		// A syntax error can have the line of the enclosing value.
		firstLine := strings.Count(p.text, "\n") + 1
		if strings.Contains(err.Error(), "invalid YAML") {
			firstLine = 1
		}
		if e.Problems[len(e.Problems)-1].Line < firstLine {
			t.Fatalf("%s: the error lacks the line of %q: %v", p.path, written, err)
		}
		return nil, err.Error()
	}

	var sent, loaded any
	encoded, err := json.Marshal(o.Unstructured[0])
	if err := errors.Join(err, json.Unmarshal(encoded, &loaded), sigsyaml.Unmarshal([]byte(text), &sent)); err != nil {
		t.Fatalf("%s: %q: %v", p.path, written, err)
	}
	if !reflect.DeepEqual(loaded, sent) {
		t.Fatalf("got %v, but kubectl reads %v", loaded, sent)
	}

	value = o.Unstructured[0]
	for name := range strings.SplitSeq(p.path, ".") {
		if list, isList := value.([]any); isList {
			value = list[0]
		} else {
			value = value.(map[string]any)[name]
		}
	}
	return value, strings.Join(o.Notices, "\n")
}

func genText(fragments ...string) *rapid.Generator[string] {
	return rapid.Map(rapid.SliceOfN(rapid.SampledFrom(fragments), 1, 4), func(parts []string) string {
		return strings.TrimSpace(strings.Join(parts, ""))
	})
}

// deliberateSyntax matches what counts as YAML: nothing, null, an empty block, a comment, and a trailing comma.
var deliberateSyntax = regexp.MustCompile(
	`^(|~|null|(&\S+ +)?!!null|(&\S+ +)?[|>]-?( *#.*)?)$|(^|\s)#(\s|$|#)|\s\s#|,$`)

func TestStringsAreReadAsWritten(t *testing.T) {
	suitetest.Long(t)

	texts := genText(
		"!", "! ", "!!", "!fair", "&x", "&x ", " && ", "*x", " #", "#", " #2", ": ", ":", " ? ", ", ", ",", " ", "-",
		"- ", "|", ">", "%", "@", "[a]", "{a}", "(height > 0)", "fair", "x == 'a #b'", "é", "no", "on", "null", "~",
		"5", "010", "1.10", "1e3", "0x10", "1_000", "1:30", "2026-01-02", ".inf", "<<", "=",
	).Filter(func(text string) bool { return !deliberateSyntax.MatchString(text) })

	rapid.Check(t, func(t *rapid.T) {
		for _, written := range rapid.SliceOfN(texts, 5, 5).Draw(t, "texts") {
			for _, p := range []place{stepName, annotation, inFlow, appliedEnv} {
				value, problems := p.load(t, written)
				if value != written && !strings.Contains(problems, "quotes") {
					t.Fatalf("%s: %q is read as %#v, with the problems %q", p.path, written, value, problems)
				}

				if value, problems := p.load(t, strconv.Quote(written)); value != written {
					t.Fatalf("%s: the advice for %q does not help: got %#v %s", p.path, written, value, problems)
				}
			}
		}
	})
}

func TestAdviceOnSpelling(t *testing.T) {
	label := place{aliceHeader + "  template:\n    labels:\n      %: a", "spec.template.labels"}
	stop := place{stepHeader + "    name: a\n    stop: %", "spec.steps.0.stop"}
	const quotes = "in quotes"

	for _, tt := range []struct {
		place         place
		written, want string
	}{
		{expression, "! (height > 0)", `m.yaml:9: spec.steps[0].always: YAML reads "!" as a tag, and removes it: `},
		{expression, "\n      ! fair", "m.yaml:10: "},
		{expression, "&a ! fair", quotes},
		{stepName, "! |", quotes},
		{annotation, "! null", quotes},
		{expression, "!fair", `"!fair" as a tag`},
		{expression, "!!fair", quotes},
		{expression, "!(height > 0)", quotes},
		{expression, "!fair && height > 0", quotes},
		{expression, "fair ? true : false", quotes},
		{expression, `"alice" in winners`, quotes},
		{expression, "&fair", "anchor"},
		{expression, "winner == 'a # b'", "comment"},
		{expression, "fair &&\n      winner == \"a #b\"", "comment"},
		{annotation, "&more", "anchor"},
		{annotation, "!more", "tag"},
		{annotation, ">5", "block"},
		{stop, "! [alice]", "tag"},
		{validatorName, "null", quotes},
		{label, "on", "reads the key on as true"},
		{label, "1.10", "reads the key 1.10 as 1.1"},
		{reward, "010", "m.yaml:7: spec.ledger.blockReward: 010 is invalid: YAML reads it as 8: "},
		{reward, "1.000", "reads it as 1:"},
		{reward, "1e-400", "reads it as 0:"},
		{reward, "4503599627370497.5", "reads it as 4503599627370498:"},
		{cpu, "9_007_199_254_740_993.0", "reads it as 9007199254740992:"},
		{reward, "!!int '010'", "reads it as 8:"},
		{rewardInFlow, "1,000", "without commas"},
		{rewardInFlow, "1,000,000", "without commas"},
		{cpu, "010", "reads it as 8:"},
	} {
		if value, problems := tt.place.load(t, tt.written); value != nil || !strings.Contains(problems, tt.want) {
			t.Errorf("%q: got %#v and the problems %q, want %q", tt.written, value, problems, tt.want)
		}
	}
}

func TestClearSpellingsAreAccepted(t *testing.T) {
	aliased := place{stepHeader + "    name: &a %\n    always: *a", "spec.steps.0.always"}

	for _, tt := range []struct {
		place   place
		written string
		want    any
	}{
		{expression, "fair && !halted # why", "fair && !halted"},
		{expression, "winner == 'a' #|| winner == 'b'", "winner == 'a'"},
		{expression, "&unused fair", "fair"},
		{expression, ">-\n      ! fair", "! fair"},
		{expression, "null", nil},
		{aliased, "fair", "fair"},
		{stepName, "alice's turn # isn't long", "alice's turn"},
		{stepName, "first   #aligned", "first"},
		{stepName, "'a' #b", "a"},
		{stepName, "!!str 010", "010"},
		{stepName, "2026-01-02", "2026-01-02"},
		{validatorName, "&unused alice #first", "alice"},
		{annotation, "|", ""},
		{reward, "1_000_000 #much", int64(1000000)},
		{reward, "007", int64(7)},
		{reward, "1e+06", int64(1000000)},
		{reward, "1.000e3", int64(1000)},
		{reward, "0e999999999", int64(0)},
		{rewardInFlow, "010, <<: {blockReward: 5}", int64(5)},
		{rewardInFlow, "5, ? openAccounts # why\n    : true", int64(5)},
		{cpu, "2.000", int64(2)},
		{cpu, "2.0", int64(2)},
		{cpu, "0.5", 0.5},
		{cpu, "1e3", int64(1000)},
	} {
		if value, problems := tt.place.load(t, tt.written); value != tt.want || problems != "" {
			t.Errorf("%q: got %#v and the problems %q, want %#v", tt.written, value, problems, tt.want)
		}
	}
}

// These are valid YAML that a person or a program can have meant, and that releases have accepted.
func TestDoubtfulSpellingsAreWarnings(t *testing.T) {
	taggedObject := place{aliceHeader + "  ledger: % {blockReward: 5}", "spec.ledger.blockReward"}
	taggedKey := place{aliceHeader + "  ledger: {% blockReward: 5}", "spec.ledger.blockReward"}

	for _, tt := range []struct {
		place   place
		written string
		want    any
	}{
		{stepName, "issue #32", "issue"},
		{stepName, "the '90s # it's old", "the '90s"},
		{annotation, "&owner team", "team"},
		{annotation, "! ''", ""},
		{annotation, "! '@team'", "@team"},
		{validatorName, "!!python/unicode alice", "alice"},
		{taggedObject, "!!com.example.Ledger", int64(5)},
		{taggedKey, "!!python/unicode", int64(5)},
	} {
		if value, warning := tt.place.load(t, tt.written); value != tt.want || !strings.Contains(warning, "YAML reads") {
			t.Errorf("%q: got %#v and the warning %q, want %#v", tt.written, value, warning, tt.want)
		}
	}

	if _, err := Read("m.yaml", strings.NewReader("--- !network\n"+aliceHeader)); err != nil {
		t.Errorf("a warning is an error for Read: %v", err)
	}
	if _, err := Read("m.yaml", strings.NewReader(aliceHeader+"  ledger: !a {blockReward: 010}")); err == nil {
		t.Error("a warning hides an error")
	}
}

func TestSpellingInOtherFormsOfFiles(t *testing.T) {
	negation := strings.Replace(expression.text, "%", "! fair", 1)
	const network = `{"apiVersion": "posnet.dev/v1alpha1", "kind": "PosNetwork", "metadata": {"name": "a"},
		"spec": {"validators": [{"name": "a", "stake": %s}]}}`

	for text, wantLine := range map[string]int{
		"\ufeff" + strings.ReplaceAll(negation, "\n", "\r\n"):          9,
		strings.ReplaceAll(negation, "\n", "\r"):                       9,
		"# 中\u2028\n" + negation:                                       11,
		fmt.Sprintf(network, "1") + "\n---\n" + negation:               12,
		fmt.Sprintf(network, "1.000"):                                  2,
		aliceHeader + "  faucet: {<<: {maxAmount: 010}}":               6,
		"status: &a 010\n" + aliceHeader + "  faucet: {maxAmount: *a}": 1,

		"apiVersion: posnet.dev/v1alpha1\nkind: PosSnapshot\nmetadata: {name: a}\nspec: {network: !a }": 4,

		"apiVersion: v1\nkind: Pod\nspec: {defaultMode: 0644, a: !Ref b}": 0,
		aliceHeader + "status: {height: 1e3}":                             0,
	} {
		line := 0
		if e, ok := errors.AsType[*Error]((&Objects{}).parse("m.yaml", []byte(text))); ok {
			line = e.Problems[0].Line
		}
		if _, err := document.Parse([]byte(text)); err != nil || line != wantLine {
			t.Errorf("%q: got a problem in line %d, want %d; syntax error: %v", text, line, wantLine, err)
		}
	}
}
