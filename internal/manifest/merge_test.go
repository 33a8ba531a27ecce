package manifest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestMerge(t *testing.T) {
	n, err := Load("../../config/samples/quickstart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	merged, err := Merge(n, []byte(`{"validators":[{"name":"dave","stake":7},{"name":"eve","stake":5}],"builder":{"interval":"1s"},"image":"new"}`))
	if err != nil {
		t.Fatal(err)
	}
	var validators []string
	for _, v := range merged.Spec.Validators {
		validators = append(validators, v.Name)
	}
	if got := strings.Join(validators, " "); got != "alice bob carol dave eve" || merged.Spec.Validators[3].Stake != 7 {
		t.Errorf("the validators are %+v", merged.Spec.Validators)
	}
	if b := merged.Spec.Builder; b.When != n.Spec.Builder.When || b.Interval == n.Spec.Builder.Interval || merged.Spec.Image != "new" || merged.Name != n.Name {
		t.Errorf("the merged network is %+v", merged)
	}
	for _, image := range []string{"canary", ""} {
		merged, err = Merge(merged, []byte(`{"validators":[{"name":"dave","image":"`+image+`"}]}`))
		if err != nil || merged.Spec.Validators[3].Image != image {
			t.Fatalf("after the edit to the image %q, the network is %+v, %v", image, merged, err)
		}
	}
	for edit, want := range map[string]string{
		`{"storage":{"size":"1e-999"}}`: "spec.storage.size: a quantity must have",
		`{"logLevel":"loud"}`:           "spec.logLevel",
		`{"template":{"env":[{"name":"A","valueFrom":{"secretKeyRef":{"name":"quickstart-authority"}}}]}}`: "valueFrom: unknown field",
		`{"validators":[{"name":"eve"}]}`: "spec.validators[4].stake: is required",
		`{"builder":{"wen":"true"}}`:      "spec.builder.wen: unknown field: known fields are interval, maxBytes, maxRecords, when",
		`{`:                               "invalid JSON",
	} {
		if _, err := Merge(n, []byte(edit)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", edit, err, want)
		}
	}
}

// The dry run of a later step needs the items that earlier steps add.
func TestPartialNetworkGetsOnlyItsEdits(t *testing.T) {
	network := map[string]any{}
	for _, edit := range []string{
		`{"validators": [{"name": "a", "region": "lab"}], "regions": [{"name": "lab", "roundTrips": {"europe": "1ms"}}]}`,
		`{"validators": [{"name": "b", "stake": 2}], "regions": [{"name": "moon"}, {"name": "lab", "roundTrips": {"japan": "2ms"}}]}`,
		`{"template": {"env": [{"name": "A"}]}}`,
		`{"template": {"env": [{"name": "B"}]}}`,
	} {
		if err := MergeFields(network, []byte(edit)); err != nil {
			t.Fatal(err)
		}
	}

	const want = `{"regions":[{"name":"lab","roundTrips":{"europe":"1ms","japan":"2ms"}},{"name":"moon"}],` +
		`"template":{"env":[{"name":"A"},{"name":"B"}]},"validators":[{"name":"a","region":"lab"},{"name":"b","stake":2}]}`
	if got, _ := json.Marshal(network["spec"]); string(got) != want {
		t.Errorf("the edits add up to %s", got)
	}
}

func TestPreviewDiffersFromMergeOnlyInItsValidation(t *testing.T) {
	n, err := Load("../../config/samples/quickstart.yaml")
	if err != nil {
		t.Fatal(err)
	}

	edit := []byte(`{"validators": [{"name": "eve", "stake": 5}], "builder": {"interval": null}, "staking": {}}`)
	merged, mergeErr := Merge(n, edit)
	preview, previewErr := Preview(&n.Spec, edit)
	if mergeErr != nil || previewErr != nil || !reflect.DeepEqual(*preview, merged.Spec) {
		t.Errorf("got %+v, %v; want %+v, %v", preview, previewErr, merged, mergeErr)
	}

	n.Spec.LogLevel = "of an earlier release"
	if preview, err := Preview(&n.Spec, edit); err != nil || preview.LogLevel != n.Spec.LogLevel {
		t.Errorf("with an invalid stored value, got %+v, %v", preview, err)
	}
}

func TestLoadObjects(t *testing.T) {
	load := func(text string) (*Objects, error) {
		path := filepath.Join(t.TempDir(), "m.yaml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		o, err := LoadObjects([]string{"../../config/samples/quickstart.yaml", path})
		if err != nil {
			_, message, _ := strings.Cut(err.Error(), "m.yaml")
			t.Logf("%v", err)
			return nil, newError(message)
		}
		return o, nil
	}
	const test = "# comment\n---\napiVersion: posnet.dev/v1alpha1\nkind: PosTest\nmetadata: {name: one}\nspec:\n  network: quickstart\n"
	o, err := load(test + "  steps: [{name: one, apply: {validators: [{name: eve, stake: 1}]}}]\n---\n")
	if err != nil {
		t.Fatal(err)
	}
	if len(o.Networks) != 1 || len(o.Tests) != 1 || o.Tests[0].Spec.Steps[0].For.Minutes() != 1 || !strings.Contains(string(o.Tests[0].Spec.Steps[0].Apply.Raw), "eve") {
		t.Errorf("the objects are %+v", o)
	}
	for text, want := range map[string]string{
		test + "  steps: [{nam: one}]\n":                                 ":8: spec.steps[0].nam: unknown field: known fields are after, ",
		test + "  steps: [{name: one, for: 0s}]\n":                       `:8: spec.steps[0].for: "0s" is invalid: for must be a duration from 1s to 24h`,
		test + "  steps: [{name: one, stop: [a], disconnect: [a]}]\n":    ":8: spec.steps[0].stop: a stopped validator exchanges no messages",
		test + "---\napiVersion: posnet.dev/v1alpha1\nkind: PosNetwok\n": `:10: kind: "PosNetwok" is not supported: must be PosNetwork`,
		strings.Repeat("--- {}\n", 2000):                                 ":1001: the file has more than 1000 objects",
	} {
		if _, err := load(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n%v, want %s", text, err, want)
		}
	}
}

// The search for each item would take quadratic time.
func TestMergeDoesNotSearchAListThatIsTooLong(t *testing.T) {
	limit := int64(3)
	var edit []any
	for i := range 10 {
		edit = append(edit, min(i, 5))
	}

	got := merge([]any{0}, edit, &schema{ListType: "set", MaxItems: &limit})
	if want := "[0 1 2 3 4 5 5 5 5 5]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
