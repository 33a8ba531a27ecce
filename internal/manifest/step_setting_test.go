package manifest

import (
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

const stepsToEdit = `[{name: a, censor: [x, z], delay: {by: 1s, validators: [x]}}, {name: a.delay, for: 3s},
  {name: "v1.2 #3 up", apply: {validators: [{name: x, stake: 1, replicas: 2}]}, until: "true"}]`

func testWithSteps(t testing.TB, steps string) *v1alpha1.PosTest {
	t.Helper()

	o := &Objects{}
	text := "{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: t}, spec: {network: net, steps: " + steps + "}}"
	if err := o.parse("test.yaml", []byte("# YAML\n"+text)); err != nil {
		t.Fatal(err)
	}
	return o.Tests[0]
}

func TestEditedStepsEqualTheEditedFile(t *testing.T) {
	for _, tt := range []struct{ path, value, old, new string }{
		{"a.censor", "[z]", "[x, z]", "[z]"},
		{"a.censor", "null", "censor: [x, z], ", ""},
		{"a.delay", "{by: 2s}", "{by: 1s, validators: [x]}", "{by: 2s}"},
		{"a.delay.by", "2s", "by: 1s", "by: 2s"},
		{"a.delay.for", "4s", "for: 3s", "for: 4s"},
		{"a.delay.delay.by", "5ms", "for: 3s", "for: 3s, delay: {by: 5ms}"},
		{"v1.2 #3 up.until", "!false", `"true"`, `"!false"`},
		{"v1.2 #3 up.apply", "{logLevel: debug}", "validators: [{name: x, stake: 1, replicas: 2}]", "logLevel: debug"},
		{"v1.2 #3 up.apply.validators.x.stake", "7", "stake: 1", "stake: 7"},
		{"v1.2 #3 up.apply.validators.x", "{stake: 7}", "stake: 1, replicas: 2", "stake: 7"},
	} {
		got := testWithSteps(t, stepsToEdit)
		err := EditSteps(got, []Setting{{tt.path, tt.value}})

		if want := testWithSteps(t, strings.Replace(stepsToEdit, tt.old, tt.new, 1)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s=%s: got %+v and %v, want %+v", tt.path, tt.value, got.Spec, err, want.Spec)
		}
	}
}

func TestInvalidStepSettingsAreRefused(t *testing.T) {
	for _, s := range []Setting{
		{"b.for", "1s"}, {"a.fro", "1s"}, {"a.for", "1"}, {"a.censor", "[x, x]"}, {"a.censor", "[no]"}, {"a.delay", "{bye: 1s}"},
		{"v1.2 #3 up.apply.validators.z.stake", "7"}, {"v1.2 #3 up.apply.validators.x.stake", "010"},
	} {
		if err := EditSteps(testWithSteps(t, stepsToEdit), []Setting{s}); err == nil {
			t.Errorf("%v is accepted", s)
		}
	}
}

func FuzzEditSteps(f *testing.F) {
	f.Add("a.delay", "null", "a.delay.by", "1s")
	f.Add("a.apply", "{validators: [1, [a]]}", "a.apply.validators.x", "{stake: 1}")
	test := testWithSteps(f, stepsToEdit)

	f.Fuzz(func(t *testing.T, path, value, nextPath, nextValue string) {
		fuzzcheck.CheckError(t, EditSteps(test.DeepCopy(), []Setting{{path, value}, {nextPath, nextValue}}))
	})
}
