package posnettest

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

// lineage is the place of a test among its parents. Package testing does not export them, and names cannot replace them:
// the subtest "POST /orders/pay" is no child of its sibling "POST /orders". So this file reads two private fields.
type lineage struct {
	name string

	isKnown bool      // otherwise, only the name is
	chain   []uintptr // identifies the test, and then each of its parents
	// slot is the element of chain that occupies a slot of -parallel while the test runs: the nearest parallel test, or the root.
	slot uintptr
}

func lineageOf(t testing.TB) lineage {
	l := lineage{name: t.Name()}

	for test := findCommon(reflect.ValueOf(t), maxWrappers); test.IsValid(); {
		parent, isParallel := test.FieldByName("parent"), test.FieldByName("isParallel")
		if parent.Kind() != reflect.Pointer || parent.Type().Elem() != test.Type() || isParallel.Kind() != reflect.Bool {
			break // a later version of Go
		}

		l.isKnown = true
		l.chain = append(l.chain, test.UnsafeAddr())
		if l.slot == 0 && (isParallel.Bool() || parent.IsNil()) {
			l.slot = test.UnsafeAddr()
		}
		test = parent.Elem()
	}
	return l
}

// maxWrappers limits the search in a type that embeds a testing.TB, and perhaps itself.
const maxWrappers = 8

// findCommon returns the struct that T, B and F of package testing embed. It is invalid if v does not embed one of them.
func findCommon(v reflect.Value, depth int) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || depth == 0 {
		return reflect.Value{}
	}
	if v.Type().PkgPath() == "testing" && v.Type().Name() == "common" && v.CanAddr() {
		return v
	}

	for i := range v.NumField() {
		if !v.Type().Field(i).Anonymous {
			continue
		}
		if common := findCommon(v.Field(i), depth-1); common.IsValid() {
			return common
		}
	}
	return reflect.Value{}
}

// isWithin reports whether a test is the other one, or a subtest of it at any depth.
func (l lineage) isWithin(other lineage) bool {
	if l.isKnown && other.isKnown {
		return slices.Contains(l.chain, other.chain[0])
	}
	return strings.HasPrefix(l.name+"/", other.name+"/")
}
