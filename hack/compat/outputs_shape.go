package main

import (
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// shape describes JSON values by paths such as ".records[].id". The path of the whole value is empty, and ".*" stands
// for any key of a map.
type shape struct {
	// fields has the JSON types of each path, and "absent" if the field can be omitted.
	fields map[string][]string

	// The parts that the types do not describe. They need samples.
	marshalers map[string][]*types.TypeName // types with their own MarshalJSON
	unknown    map[string]string            // with the reason
}

func newShape() *shape {
	return &shape{fields: map[string][]string{}, marshalers: map[string][]*types.TypeName{}, unknown: map[string]string{}}
}

func displayPath(path string) string {
	return "." + strings.TrimPrefix(path, ".")
}

func (s *shape) add(path string, kinds ...string) {
	for _, kind := range kinds {
		if !slices.Contains(s.fields[path], kind) {
			s.fields[path] = append(s.fields[path], kind)
		}
	}
}

// children returns the paths within an object or an array.
func (s *shape) children(path string) []string {
	var paths []string
	for other := range s.fields {
		if strings.HasPrefix(other, path+".") || strings.HasPrefix(other, path+"[]") {
			paths = append(paths, other)
		}
	}
	return paths
}

// libraryTypes has the JSON types of the types from other modules that encode themselves.
var libraryTypes = map[string][]string{
	"encoding/json.Number": {"number"},
	"math/big.Int":         {"number"},
	"time.Time":            {"string"},
	"log/slog.Level":       {"string"},
	"k8s.io/apimachinery/pkg/api/resource.Quantity":   {"string"},
	"k8s.io/apimachinery/pkg/apis/meta/v1.Duration":   {"string"},
	"k8s.io/apimachinery/pkg/apis/meta/v1.FieldsV1":   {"object"},
	"k8s.io/apimachinery/pkg/apis/meta/v1.MicroTime":  {"string"},
	"k8s.io/apimachinery/pkg/apis/meta/v1.Time":       {"string"},
	"k8s.io/apimachinery/pkg/util/intstr.IntOrString": {"number", "string"},

	// A field of a CRD without a schema. It repeats an object of the manifest.
	"k8s.io/apimachinery/pkg/runtime.RawExtension": {"object"},
}

func hasMethod(t types.Type, name string) bool {
	object, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
	_, isMethod := object.(*types.Func)
	return isMethod && !types.IsInterface(t)
}

// addType adds what encoding/json makes of a type. outer has the types that contain it.
func (s *shape) addType(m *module, path string, t types.Type, outer []types.Type) {
	t = types.Unalias(t)
	named, _ := t.(*types.Named)

	switch pointer, isPointer := t.Underlying().(*types.Pointer); {
	case isPointer:
		s.addType(m, path, pointer.Elem(), outer)
	case libraryTypes[t.String()] != nil:
		s.add(path, libraryTypes[t.String()]...)
	case hasMethod(t, "MarshalJSON") && named != nil && m.contains(named.Obj()) && named.Obj().Exported():
		s.marshalers[path] = append(s.marshalers[path], named.Obj())
	case hasMethod(t, "MarshalJSON"):
		s.unknown[path] = t.String() + " has its own MarshalJSON, and is not an exported type of this module"
	case hasMethod(t, "MarshalText"):
		s.add(path, "string")
	case slices.ContainsFunc(outer, func(other types.Type) bool { return types.Identical(t, other) }):
		s.add(path, "recursive")
	default:
		s.addUnderlying(m, path, t, append(outer, t))
	}
}

func (s *shape) addUnderlying(m *module, path string, t types.Type, outer []types.Type) {
	switch u := t.Underlying().(type) {
	case *types.Basic:
		s.add(path, basicKind(u))
	case *types.Struct:
		s.add(path, "object")
		s.addFields(m, path, u, outer)
	case *types.Map:
		s.add(path, "object")
		s.addType(m, path+".*", u.Elem(), outer)
	case *types.Array:
		s.add(path, "array")
		s.addType(m, path+"[]", u.Elem(), outer)
	case *types.Slice:
		if types.Identical(u.Elem(), types.Typ[types.Byte]) {
			s.add(path, "string")
			return
		}
		s.add(path, "array")
		s.addType(m, path+"[]", u.Elem(), outer)
	default:
		s.unknown[strings.TrimSuffix(path, ".*")] = "a value has the type " + t.String()
	}
}

func basicKind(t *types.Basic) string {
	switch {
	case t.Info()&types.IsBoolean != 0:
		return "boolean"
	case t.Info()&types.IsString != 0:
		return "string"
	}
	return "number"
}

func (s *shape) addFields(m *module, path string, t *types.Struct, outer []types.Type) {
	for _, f := range jsonFields(t) {
		child := path + "." + f.name
		_, isPointer := f.Type().Underlying().(*types.Pointer)
		_, isStruct := f.Type().Underlying().(*types.Struct)

		switch {
		case slices.Contains(f.options, "omitzero"), slices.Contains(f.options, "omitempty") && !isStruct:
			s.add(child, "absent")
		case isPointer:
			s.add(child, "null")
		}

		if slices.Contains(f.options, "string") {
			s.add(child, "string")
		} else {
			s.addType(m, child, f.Type(), outer)
		}
	}
}

type jsonField struct {
	*types.Var
	name    string
	options []string
	depth   int // of embedding
}

// jsonFields returns the fields that encoding/json writes. Of those with the same name, that is the least deeply
// embedded one, if there is only one.
func jsonFields(t *types.Struct) []jsonField {
	all := embeddedFields(t, nil)
	return slices.DeleteFunc(slices.Clone(all), func(f jsonField) bool {
		return slices.ContainsFunc(all, func(other jsonField) bool {
			return other.Var != f.Var && other.name == f.name && other.depth <= f.depth
		})
	})
}

func embeddedFields(t *types.Struct, outer []*types.Struct) []jsonField {
	if slices.Contains(outer, t) {
		return nil
	}

	var all []jsonField
	for i := range t.NumFields() {
		tag := reflect.StructTag(t.Tag(i)).Get("json")
		name, options, _ := strings.Cut(tag, ",")
		field := t.Field(i)

		content := field.Type().Underlying()
		if pointer, ok := content.(*types.Pointer); ok {
			content = pointer.Elem().Underlying()
		}
		embedded, isStruct := content.(*types.Struct)
		isEmbedded := isStruct && field.Embedded()

		switch {
		case tag == "-", !field.Exported() && !isEmbedded:
		case isEmbedded && name == "":
			all = append(all, embeddedFields(embedded, append(outer, t))...)
		case name == "":
			all = append(all, jsonField{field, field.Name(), strings.Split(options, ","), len(outer)})
		default:
			all = append(all, jsonField{field, name, strings.Split(options, ","), len(outer)})
		}
	}
	return all
}
