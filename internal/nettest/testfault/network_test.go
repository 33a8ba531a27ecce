package testfault_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

func parse(t *testing.T, text string) *v1alpha1.TestStep {
	t.Helper()

	var s v1alpha1.TestStep
	if err := yaml.UnmarshalStrict([]byte("{"+text+"}"), &s); err != nil {
		t.Fatal(err)
	}
	return &s
}

// A new field of a step is a row of the table, or is known not to be a fault.
func TestTableHasEveryFault(t *testing.T) {
	others := strings.Fields("name delegate undelegate probe apply until always after for")

	for field := range reflect.TypeFor[v1alpha1.TestStep]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		isFault := slices.ContainsFunc(testfault.Kinds, func(k *testfault.Kind) bool { return k.Field == name })
		if isFault == slices.Contains(others, name) {
			t.Errorf("the field %s is in the table: %v", name, isFault)
		}
	}
}

func TestEachRowRemovesItsOwnField(t *testing.T) {
	s := parse(t, `disconnect: [a], partition: [[a]], cut: [{to: [a]}], stop: [a], wipe: [a], equivocate: [a], `+
		`withhold: [a], censor: [a], forge: [a], delay: {by: 1s}`)

	for i, k := range testfault.Kinds {
		faults := testfault.Of(s)
		if len(faults) != len(testfault.Kinds)-i || faults[0].Kind != k || faults[0].Label("a") == "" {
			t.Fatalf("before %s is removed, the faults are %v", k.Field, faults)
		}
		k.Remove(s)
	}

	if !reflect.DeepEqual(s, &v1alpha1.TestStep{}) {
		t.Errorf("%+v is left", s)
	}
}

func TestNetwork(t *testing.T) {
	for text, want := range map[string]string{ // the order of a, and the groups
		``:                                 `{} a:1 b:1 c:1`,
		`disconnect: [a, b]`:               `{"disconnect":["c"]} a:1 b:1 c:2`,
		`partition: [[b]], stop: [c]`:      `{"disconnect":["b"]} a:1 b:2`,
		`cut: [{from: [a], to: [b]}]`:      `{"cut":["b"]} a:1 b:1 c:1`,
		`cut: [{from: [a]}]`:               `{"cut":["b","c"]} a:1 b:2 c:2`,
		`cut: [{to: [a]}]`:                 `{} a:1 b:2 c:2`,
		`cut: [{to: [b, c]}], censor: [a]`: `{"censor":true,"cut":["b","c"]} a:1 b:2 c:2`,

		`cut: [{from: [a], to: [b]}], stop: [c]`:        `{"cut":["b"]} a:1 b:2`,
		`cut: [{from: [a]}], disconnect: [b]`:           `{"disconnect":["b"],"cut":["c"]} a:1 b:2 c:3`,
		`cut: [{from: [a], to: [b]}], delay: {by: 1ms}`: `{"delay":{"c":1000000},"cut":["b"]} a:1 b:1 c:1`,
	} {
		network := testfault.NewNetwork(parse(t, text), []string{"a", "b", "c"})
		order, hasFaults := network.Order("", "a")
		encoded, err := json.Marshal(order)
		if err != nil {
			t.Fatal(err)
		}

		groups := strings.Trim(strings.TrimPrefix(fmt.Sprint(network.Groups()), "map"), "[]")
		if got := string(encoded) + " " + groups; got != want || hasFaults == order.IsEmpty() {
			t.Errorf("%s: got %s with faults: %v, want %s", text, got, hasFaults, want)
		}
	}
}
