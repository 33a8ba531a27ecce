package describe

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
)

const (
	// maxNumber limits numbers, so that each value of an enumeration occurs, such as each type of record.
	maxNumber = 32

	// sampleCount gives some thirty samples for each value of a number.
	sampleCount = 1000

	// maxDepth ends recursive types.
	maxDepth = 12
)

// sampledShapes is a cache: many commands print the same types.
var sampledShapes = map[reflect.Type]shape{}

// sample returns what a type with its own MarshalJSON makes of random values.
func sample(t reflect.Type) shape {
	if s, exists := sampledShapes[t]; exists {
		return s
	}

	s := shape{}
	random := rand.New(rand.NewPCG(1, 1))
	for range sampleCount {
		value := reflect.New(t)
		fill(value.Elem(), random, maxDepth)

		var decoded any
		if json.Unmarshal(encode(value.Interface()), &decoded) == nil {
			s.addSample("", decoded)
		}
	}
	if len(s) == 0 {
		s.add("", unknown)
	}

	sampledShapes[t] = s
	return s
}

// addSample adds a decoded JSON value. A null has no type.
func (s shape) addSample(path string, value any) {
	switch value := value.(type) {
	case bool:
		s.add(path, "boolean")
	case float64:
		s.add(path, "number")
	case string:
		s.add(path, "string")
	case []any:
		s.add(path, "array")
		for _, element := range value {
			s.addSample(path+"[]", element)
		}
	case map[string]any:
		s.add(path, "object")
		for key, element := range value {
			s.addSample(path+"."+key, element)
		}
	}
}

// encode returns nil if the value is invalid for its type.
func encode(value any) []byte {
	defer func() { _ = recover() }()

	text, _ := json.Marshal(value)
	return text
}

// fill sets all exported parts of a value.
func fill(v reflect.Value, random *rand.Rand, depth int) {
	switch kind := v.Kind(); {
	case depth == 0:
	case kind == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), random, depth-1)
		}
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(random.Int64N(maxNumber))
	case v.CanUint():
		v.SetUint(random.Uint64N(maxNumber))
	case v.CanFloat():
		v.SetFloat(random.Float64())
	case kind == reflect.Bool:
		v.SetBool(random.IntN(2) == 0)
	case kind == reflect.String:
		v.SetString("*")
	default:
		fillContainer(v, random, depth-1)
	}
}

func fillContainer(v reflect.Value, random *rand.Rand, depth int) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), random, depth)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), random, depth)
	case reflect.Array:
		for i := range v.Len() {
			fill(v.Index(i), random, depth)
		}
	case reflect.Map:
		key := reflect.New(v.Type().Key()).Elem()
		element := reflect.New(v.Type().Elem()).Elem()
		fill(key, random, depth)
		fill(element, random, depth)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, element)
	}
}
