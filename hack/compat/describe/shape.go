package describe

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// shape contains the JSON types of paths such as ".records[].id", and "absent" if a field can be omitted. The path of
// the whole value is empty, and ".*" stands for any key of a map.
type shape map[string][]string

// unknown is the JSON type of a value that its Go type does not describe, such as an interface.
const unknown = "unknown"

// libraryTypes contains the JSON types of those types from other modules that random values describe badly.
var libraryTypes = map[string][]string{
	"encoding/json.Number":                           {"number"},
	"k8s.io/apimachinery/pkg/apis/meta/v1.FieldsV1":  {"object"},
	"k8s.io/apimachinery/pkg/apis/meta/v1.MicroTime": {"string"},
	"k8s.io/apimachinery/pkg/apis/meta/v1.Time":      {"string"},

	// A field of a CRD without a schema. It repeats an object of the manifest.
	"k8s.io/apimachinery/pkg/runtime.RawExtension": {"object"},
}

func (s shape) add(path string, kinds ...string) {
	for _, kind := range kinds {
		if !slices.Contains(s[path], kind) {
			s[path] = append(s[path], kind)
		}
	}
}

// addType adds what encoding/json makes of a type. outer lists the types that contain it.
func (s shape) addType(path string, t reflect.Type, outer []reflect.Type) {
	switch known := libraryTypes[t.PkgPath()+"."+t.Name()]; {
	case t.Kind() == reflect.Pointer:
		s.addType(path, t.Elem(), outer)
	case known != nil:
		s.add(path, known...)
	case reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]()):
		for inner, kinds := range sample(t) {
			s.add(path+inner, kinds...)
		}
	case reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		s.add(path, "string")
	case slices.Contains(outer, t):
		s.add(path, "recursive")
	default:
		s.addKind(path, t, append(outer, t))
	}
}

func (s shape) addKind(path string, t reflect.Type, outer []reflect.Type) {
	switch kind := t.Kind(); {
	case kind == reflect.Bool:
		s.add(path, "boolean")
	case t.ConvertibleTo(reflect.TypeFor[float64]()):
		s.add(path, "number")
	case kind == reflect.String, kind == reflect.Slice && t.Elem() == reflect.TypeFor[byte]():
		s.add(path, "string")
	case kind == reflect.Slice, kind == reflect.Array:
		s.add(path, "array")
		s.addType(path+"[]", t.Elem(), outer)
	case kind == reflect.Map:
		s.add(path, "object")
		s.addType(path+".*", t.Elem(), outer)
	case kind == reflect.Struct:
		s.add(path, "object")
		for _, field := range jsonFields(t) {
			s.addField(path+"."+field.name, field, outer)
		}
	default:
		s.add(path, unknown)
	}
}

func (s shape) addField(path string, f *jsonField, outer []reflect.Type) {
	switch kind := f.goType.Kind(); {
	case slices.Contains(f.options, "omitzero"), slices.Contains(f.options, "omitempty") && kind != reflect.Struct:
		s.add(path, "absent")
	case kind == reflect.Pointer:
		s.add(path, "null")
	}

	if slices.Contains(f.options, "string") {
		s.add(path, "string")
	} else {
		s.addType(path, f.goType, outer)
	}
}

type jsonField struct {
	goType  reflect.Type
	name    string
	options []string
	depth   int // of embedding
}

// jsonFields returns the fields that encoding/json writes. Of those with the same name, that is the least deeply
// embedded one, if there is only one.
func jsonFields(t reflect.Type) []*jsonField {
	all := embeddedFields(t, nil)
	return slices.DeleteFunc(slices.Clone(all), func(f *jsonField) bool {
		return slices.ContainsFunc(all, func(other *jsonField) bool {
			return other != f && other.name == f.name && other.depth <= f.depth
		})
	})
}

func embeddedFields(t reflect.Type, outer []reflect.Type) []*jsonField {
	if slices.Contains(outer, t) {
		return nil
	}

	var all []*jsonField
	for field := range t.Fields() {
		tag := field.Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")

		content := field.Type
		if content.Kind() == reflect.Pointer {
			content = content.Elem()
		}
		isEmbedded := field.Anonymous && content.Kind() == reflect.Struct

		switch {
		case tag == "-", !field.IsExported() && !isEmbedded:
		case isEmbedded && name == "":
			all = append(all, embeddedFields(content, append(outer, t))...)
		default:
			all = append(all, &jsonField{field.Type, cmp.Or(name, field.Name), strings.Split(options, ","), len(outer)})
		}
	}
	return all
}
