package crd_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apimachinery/pkg/runtime"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/crd"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// Each field of the spec is edited in turn, so that a new one is covered without a new case. A field matters to the
// genesis only if its feature is enabled, and no network has both staking and guests.
func TestGoCodeKnowsTheImmutableFields(t *testing.T) {
	const common = `
protocolVersion: 2
ledger:
  openAccounts: true
  maxDataBytes: 1
  devAccounts: {}
  accounts: [{account: bc70b89d-4521-454c-bebc-6c2456074bf2, balance: 5}]`

	t.Run("with guests", func(t *testing.T) { checkEachEdit(t, "console: {enabled: true, guests: true}"+common) })
	t.Run("with staking", func(t *testing.T) {
		checkEachEdit(t, "staking: {}"+common, "spec.console.maxGuests", "spec.console.maxBalance")
	})
}

// checkEachEdit compares the verdicts of the CRD, of the list, and of the comparison with a genesis. The genesis lacks the
// unused fields.
func checkEachEdit(t *testing.T, spec string, unused ...string) {
	structural := structuralSchema(t, crd.PosNetworks)
	rules := cel.NewValidator(structural, true, celconfig.PerCallLimit)

	stored := defaultedObject(t, structural, spec)
	var before v1alpha1.PosNetwork
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(stored, &before); err != nil {
		t.Fatal(err)
	}

	host := topology.HostConfig{Listen: config.Listen{P2P: ":9200", API: ":9000"}, DialAddress: "alice.example:9200", DataDir: "data"}
	key := types.GenerateKey().Public()
	chain, err := topology.New(topology.Input{
		Name: before.Name, Spec: &before.Spec, Authority: types.GenerateKey().Public(), Time: 1,
		Keys: map[string]topology.Keys{"alice": {Sign: key, VRF: key}}, HostConfigs: map[string]topology.HostConfig{"alice": host},
	})
	if err != nil {
		t.Fatal(err)
	}

	after := before.DeepCopy()
	rejected := 0
	editEach("spec", reflect.ValueOf(&after.Spec).Elem(), func(path string) {
		edited, err := runtime.DefaultUnstructuredConverter.ToUnstructured(after)
		if err != nil {
			t.Fatal(err)
		}
		defaulting.Default(edited, structural)
		errs, _ := rules.Validate(t.Context(), nil, structural, edited, stored, celconfig.RuntimeCELCostBudget)
		otherErrors := errs.Filter(func(err error) bool { return strings.Contains(err.Error(), "immutable") })
		isImmutable, isValid := len(otherErrors) < len(errs), len(otherErrors) == 0

		if field, isChanged := topology.ChangedField(&before.Spec, &after.Spec); isChanged != isImmutable || !strings.HasPrefix(path, field) {
			t.Errorf("after an edit of %s, the list names %q, and the CRD reports %v", path, field, errs)
		}

		changes, err := topology.ImmutableChanges(chain.Genesis, after.Name, &after.Spec)
		contradictsGenesis := changes != "" || err != nil
		if isInGenesis := isImmutable && !slices.Contains(unused, path); isValid && contradictsGenesis != isInGenesis {
			t.Errorf("after an edit of %s, the genesis differs by %q (error %v), and the CRD reports %v", path, changes, err, errs)
		}

		if isImmutable {
			rejected++
		}
	})

	if rejected == 0 {
		t.Error("the CRD has rejected no edit")
	}
}

// editEach changes each value below v, calls check with its path, and restores it. It sets absent ones, and removes none.
func editEach(path string, v reflect.Value, check func(path string)) {
	edited := reflect.New(v.Type()).Elem()

	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
				editEach(path+"."+name, v.Field(i), check)
			}
		}
		return
	case kind == reflect.Pointer && !v.IsNil():
		editEach(path, v.Elem(), check)
		return
	case kind == reflect.Slice && v.Len() > 0:
		editEach(path, v.Index(0), check)
		return
	case kind == reflect.Pointer:
		edited.Set(reflect.New(v.Type().Elem()))
	case kind == reflect.Slice:
		edited.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case kind == reflect.Map:
		edited.Set(reflect.MakeMap(v.Type()))
		edited.SetMapIndex(reflect.Zero(v.Type().Key()), reflect.Zero(v.Type().Elem()))
	case kind == reflect.Bool:
		edited.SetBool(!v.Bool())
	case kind == reflect.String:
		edited.SetString(v.String() + "a")
	default:
		edited.SetInt(v.Int() + 1)
	}

	original := reflect.ValueOf(v.Interface())
	v.Set(edited)
	check(path)
	v.Set(original)
}
