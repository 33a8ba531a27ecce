package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/hack/compat/describe"
)

// declaredFormat stands for output.Format, which is in another module.
type declaredFormat struct {
	pflag.Value
	types []reflect.Type
}

func (f declaredFormat) ResultTypes() []reflect.Type { return f.types }

// commandPrinting returns a command that declares the types of some results, if there are any.
func commandPrinting(results ...any) *cobra.Command {
	cmd := &cobra.Command{Use: "send"}
	cmd.Flags().String("output", "", "format")

	format := declaredFormat{Value: cmd.Flag("output").Value}
	for _, result := range results {
		format.types = append(format.types, reflect.TypeOf(result))
		cmd.Flag("output").Value = format
	}
	return cmd
}

// objectWith returns a struct with one field, which has a JSON tag and the type of a value.
func objectWith(tag string, value any) any {
	field := reflect.StructField{Name: "Field", Type: reflect.TypeOf(value), Tag: reflect.StructTag(`json:"` + tag + `"`)}
	return reflect.Zero(reflect.StructOf([]reflect.StructField{field})).Interface()
}

// variant has a different field for each kind. The other types are changes of it.
type (
	variant         struct{ Kind, Amount uint8 }
	extendedVariant variant
	renamedVariant  variant
	quotedVariant   variant
)

func (v variant) encode(format string, keys ...string) ([]byte, error) {
	return fmt.Appendf(nil, format, keys[v.Kind], v.Amount), nil
}

func (v variant) MarshalJSON() ([]byte, error) { return v.encode(`{%q:%d}`, "amount", "stake") }

func (v extendedVariant) MarshalJSON() ([]byte, error) {
	return variant(v).encode(`{%q:%d}`, "amount", "stake", "fee")
}

func (v renamedVariant) MarshalJSON() ([]byte, error) {
	return variant(v).encode(`{%q:%d}`, "amount", "weight")
}

func (v quotedVariant) MarshalJSON() ([]byte, error) {
	return variant(v).encode(`{%q:"%d"}`, "amount", "stake")
}

type schedule struct{ Epoch uint64 }

type receipt struct {
	ID      []byte                  `json:"id"`
	Signers []struct{ Name string } `json:"signers"`
	Votes   map[string]bool         `json:"votes"`
	Record  variant                 `json:"record"`
	Next    *receipt                `json:"next,omitempty"`
	Ignored int                     `json:"-"`

	schedule
}

func TestOutputFields(t *testing.T) {
	want := map[string]string{
		".": "object", ".id": "number,string", ".Epoch": "number", ".next": "absent,recursive",
		".signers": "array", ".signers[]": "object", ".signers[].Name": "string",
		".votes": "object", ".votes.*": "boolean",
		".record": "object", ".record.amount": "number", ".record.stake": "number",
	}

	got := map[string]string{}
	for name, attributes := range readCommands(t, commandPrinting(receipt{}, objectWith("id", 0))).features {
		if path, ok := strings.CutPrefix(name, "output send "); ok {
			got[path] = attributes["json"]
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got the fields %v, want %v", got, want)
	}
}

func TestOutputChanges(t *testing.T) {
	type term struct{ Epoch uint64 }
	type ambiguous struct {
		schedule
		term
	}
	height := objectWith("height", 0)

	for name, c := range map[string]struct {
		old, current any
		message      string
	}{
		"new fields":    {schedule{}, receipt{}, ""},
		"Go name":       {schedule{}, objectWith("Epoch", uint64(0)), ""},
		"other integer": {height, objectWith("height", uint64(0)), ""},
		"new kind":      {variant{}, extendedVariant{}, ""},

		"name":               {height, objectWith("block", 0), "send .height: removed"},
		"type":               {height, objectWith("height", ""), `.height: json changed from "number" to "string"`},
		"quoted number":      {height, objectWith("height,string", 0), ".height: json changed"},
		"omitted field":      {height, objectWith("height,omitempty", 0), ".height: json changed"},
		"null":               {height, objectWith("height", new(0)), ".height: json changed"},
		"ignored field":      {height, objectWith("-", 0), ".height: removed"},
		"struct to map":      {height, map[string]int{}, ".height: removed"},
		"nested field":       {receipt{}, objectWith("signers", []schedule{}), ".signers[].Name: removed"},
		"embedded field":     {struct{ schedule }{}, objectWith("schedule", schedule{}), ".Epoch: removed"},
		"ambiguous field":    {schedule{}, ambiguous{schedule{}, term{}}, ".Epoch: removed"},
		"other value":        {receipt{}, []receipt{}, "send .: json changed"},
		"field of marshaler": {variant{}, renamedVariant{}, ".stake: removed"},
		"type of marshaler":  {variant{}, quotedVariant{}, ".amount: json changed"},
	} {
		t.Run(name, func(t *testing.T) {
			releases := record(t, readCommands(t, commandPrinting(c.old)))
			checkVerdict(t, releases, readCommands(t, commandPrinting(c.current)), c.message)
		})
	}
}

func TestUnknownOutputs(t *testing.T) {
	for message, cmd := range map[string]*cobra.Command{
		"send does not declare its result": commandPrinting(),
		"cannot derive .Height of send":    commandPrinting(struct{ Height any }{}),
		"cannot derive .raw of send":       commandPrinting(objectWith("raw", json.RawMessage{})),
		"cannot derive .* of send":         commandPrinting(map[string]any{}),
		"cannot derive . of send":          commandPrinting(struct{ json.Marshaler }{}),
	} {
		if _, err := describe.Programs(cmd); err == nil || !strings.Contains(err.Error(), message) {
			t.Errorf("got the error %v, want %q", err, message)
		}
	}
}
