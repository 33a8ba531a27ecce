package shrink

import (
	"slices"
	"testing"
)

func TestFieldsOf(t *testing.T) {
	const spec = `{
		"validators": [{"name": "bob", "stake": 1, "builder": {"when": "true"}}, {"name": "alice"}],
		"template": {"spec": {"a": 1, "b": 2}},
		"staking": {"downtime": {"windowBlocks": 5}},
		"paused": null
	}`

	want := []string{"paused", "staking.downtime.windowBlocks", "template", "validators[bob].builder.when", "validators[bob].stake"}
	if got := fieldsOf([]byte(spec)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWithoutField(t *testing.T) {
	for name, tt := range map[string]struct{ spec, path, want string }{
		"large integers stay exact": {`{"a":{"b":1,"c":9007199254740993}}`, "a.b", `{"a":{"c":9007199254740993}}`},
		"an unknown path":           {`{"a":{"b":1}}`, "b", `{"a":{"b":1}}`},
		"a validator goes with its last field": {
			`{"validators":[{"name":"a","stake":1},{"name":"b","stake":2}]}`, "validators[a].stake",
			`{"validators":[{"name":"b","stake":2}]}`,
		},
		"a validator stays with another field": {
			`{"validators":[{"image":"x","name":"a","stake":1}]}`, "validators[a].stake", `{"validators":[{"image":"x","name":"a"}]}`,
		},
	} {
		if got := withoutField([]byte(tt.spec), tt.path); string(got) != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}
