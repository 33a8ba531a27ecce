// Package recordkinds_test checks that the history, the schemas and the page know every kind of record.
package recordkinds_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/types"
)

// A new kind of record, or a new field, fails this test until a chain of exampleChains has an example of it. Then it
// fails for each place that lacks it.
func TestAllKindsOfRecords(t *testing.T) {
	var examples []example
	for _, c := range exampleChains() {
		examples = append(examples, serveExamples(t, c)...)
	}

	for _, step := range []struct {
		name  string
		check func(*testing.T, []example)
	}{
		{"examples", checkExamplesAreComplete},
		{"history", checkHistory},
		{"subscription", checkSubscription},
		{"command", checkHistoryCommand},
		{"schemas", checkSchemas},
		{"declarations", checkDeclarations},
		{"page sources", checkPageSources},
		{"page in Node", checkPageInNode},
	} {
		t.Run(step.name, func(t *testing.T) { step.check(t, examples) })
	}
}

// isKind reports whether the first byte of an encoded record has a name, or is known to the decoder.
func isKind(number types.RecordType) bool {
	if number.String() != fmt.Sprintf("type %d", uint8(number)) {
		return true
	}

	const timeBytes = 8
	_, err := types.DecodeRecord(append([]byte{byte(number)}, make([]byte, timeBytes)...))
	return err == nil || !strings.Contains(err.Error(), fmt.Sprintf("record type %d: it must be", uint8(number)))
}

func checkExamplesAreComplete(t *testing.T, examples []example) {
	for number := range 1 << 8 {
		hasExample := slices.ContainsFunc(examples, func(e example) bool { return int(e.Raw()[0]) == number })

		switch kind := types.RecordType(number); {
		case isKind(kind) && !hasExample:
			t.Errorf("no example has the type number %d (%s): add one to exampleChains", number, kind)
		case !isKind(kind) && hasExample:
			t.Errorf("isKind does not find the type number %d (%s)", number, kind)
		}
	}

	for field := range reflect.TypeFor[types.Record]().Fields() {
		isSet := func(e example) bool { return !reflect.ValueOf(*e.Record).FieldByIndex(field.Index).IsZero() }
		if field.IsExported() && !slices.ContainsFunc(examples, isSet) {
			t.Errorf("no example sets Record.%s: add one to exampleChains", field.Name)
		}
	}
}
