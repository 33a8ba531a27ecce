package output

import "reflect"

// OneOf is the first field of a result with several forms. The other fields are exported pointers, and only the one
// that is set is printed. If none is set, the output is an empty object.
type OneOf struct{}

func (OneOf) hasAlternatives() {}

type union interface{ hasAlternatives() }

func alternatives(t reflect.Type) []reflect.Type {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if !t.Implements(reflect.TypeFor[union]()) {
		return []reflect.Type{t}
	}

	var all []reflect.Type
	for i := 1; i < t.NumField(); i++ {
		all = append(all, alternatives(t.Field(i).Type)...)
	}
	return all
}

func selectAlternative(result any) any {
	if _, ok := result.(union); !ok {
		return result
	}

	fields := reflect.Indirect(reflect.ValueOf(result))
	for i := 1; i < fields.NumField(); i++ {
		if !fields.Field(i).IsNil() {
			return selectAlternative(fields.Field(i).Interface())
		}
	}
	return struct{}{}
}
