package manifest

import (
	"errors"
	"fmt"
	"maps"
	"math/big"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
	sigsjson "sigs.k8s.io/json"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// numericField is a field of a CRD that takes a number.
type numericField struct {
	text   string // JSON that has only this field, with % for its value
	schema *schema
}

func findNumericFields(text string, s *schema) (found []numericField) {
	descend := func(inner string, s *schema) {
		if s != nil {
			found = append(found, findNumericFields(strings.Replace(text, "%", inner, 1), s)...)
		}
	}

	if s.Type == "integer" || s.IntOrString || s.isQuantity() {
		return []numericField{{text, s}}
	}
	if strings.Contains(text, `"apply": %`) {
		s = loadSchema().Properties["spec"]
	}

	descend("[%]", s.Items)
	descend(`{"a": %}`, s.AdditionalProperties)
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		descend(`{"`+name+`": %}`, s.Properties[name])
	}
	return found
}

// spellings returns the ways in which people and programs write a number.
func spellings(n int64) (texts []string) {
	for _, format := range []string{"%+d", "%d.", "%d.0", "%d.00", "%d0e-1", "%#x", "0x%X", "%O", "%#b", "!!float %d"} {
		texts = append(texts, fmt.Sprintf(format, n))
	}
	for _, format := range []string{"%v", "%f", "%.15e", "%.15E"} {
		texts = append(texts, fmt.Sprintf(format, float64(n)))
	}

	return append(texts, strings.Join(strings.Split(fmt.Sprint(n), ""), "_"))
}

// A field that stands alone lacks its required neighbors. So its problems are compared with those of plain digits.
func TestEachNumericFieldTakesEachSpelling(t *testing.T) {
	count := 0
	for _, root := range []*schema{loadSchema(), loadTestSchema(), loadSnapshotSchema()} {
		for _, f := range findNumericFields(`{"spec": %}`, root.Properties["spec"]) {
			count++
			n := int64(1_500_000_000)
			if f.schema.Maximum != nil {
				n = *f.schema.Maximum
			}

			for _, prefix := range []string{"", "--- "} { // JSON where that is valid, and YAML
				read := func(written string) string {
					return readLikeKubectl(t, prefix+strings.Replace(f.text, "%", written, 1), root)
				}

				want := read(fmt.Sprint(n))
				for _, written := range spellings(n) {
					if got := read(written); got != want {
						t.Errorf("%s with %s: got %s, want %s", f.text, written, got, want)
					}
				}

				if got := read("010"); !strings.Contains(got, "reads it as 8:") {
					t.Errorf("%s with 010: got %s", f.text, got)
				}
			}
		}
	}

	if count < 50 {
		t.Errorf("found only %d numeric fields", count)
	}
}

// readLikeKubectl returns the fields of an object, which must be those that kubectl sends, and its problems.
func readLikeKubectl(t *testing.T, text string, root *schema) string {
	t.Helper()

	var sent map[string]any
	encoded, kubectlErr := sigsyaml.YAMLToJSON([]byte(text))
	objects, err := document.Parse([]byte(text))
	if err := errors.Join(err, kubectlErr, sigsjson.UnmarshalCaseSensitivePreserveInts(encoded, &sent)); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	if !reflect.DeepEqual(objects[0].Fields, sent) {
		t.Fatalf("%s: got %v, but kubectl sends %v", text, objects[0].Fields, sent)
	}

	return fmt.Sprint(sent, validate(objects[0], root))
}

var (
	oneThousandsPoint = regexp.MustCompile(`^\+?[1-9]\d{0,2}\.\d{3}$`)
	// signAfterBase matches 0b+1, which only the YAML libraries take for a number.
	signAfterBase = regexp.MustCompile(`[bo]_*\+`)
)

// meaning returns the integer that every person reads in a text, by exact arithmetic; nil: there is none.
func meaning(text string) any {
	exact, isNumber := new(big.Rat).SetString(strings.ReplaceAll(text, "_", ""))
	if !isNumber || !exact.IsInt() || !exact.Num().IsInt64() || oneThousandsPoint.MatchString(text) {
		return nil
	}

	return exact.Num().Int64()
}

func TestIntegerIsAcceptedIfPeopleAndKubectlAgree(t *testing.T) {
	suitetest.Long(t)

	texts := genText(
		"0", "1", "7", "8", "10", "000", "_", "_000", ",000", ".", ".000", ".0", ".5", "e3 ", "E+06 ", "e-1 ", "e-400 ",
		"0x", "0o", "0b", "+", ":30", "9007199254740991", "9007199254740993", ".00000000000000000001",
	).Filter(func(text string) bool { return !signAfterBase.MatchString(text) })

	rapid.Check(t, func(t *rapid.T) {
		for _, written := range rapid.SliceOfN(texts, 5, 5).Draw(t, "texts") {
			want := meaning(written)
			sent, _ := sigsyaml.YAMLToJSON([]byte(written))
			isClear := isValidReward(want) && string(sent) == fmt.Sprint(want)

			for _, p := range []place{reward, rewardInFlow, appliedAmount} {
				switch value, problems := p.load(t, written); {
				case problems == "" && isClear && value == want:
				case problems == "" && p == appliedAmount && !isValidReward(value): // Merge rejects it
				case problems == "", isClear:
					t.Fatalf("%s: %q is read as %#v, with the problems %q", p.path, written, value, problems)
				case !strings.Contains(problems, "integer") && !strings.Contains(problems, "quotes"):
					t.Fatalf("%s: %q has no advice: %s", p.path, written, problems)
				}
			}
		}
	})
}

func isValidReward(value any) bool {
	s := schemaAt("spec.ledger.blockReward")
	return s.hasType(value) && s.isInRange(value)
}
