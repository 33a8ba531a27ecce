// Command sampler prints the JSON of random values: one line for each type, with an array of samples. The check
// compiles it within a source tree, together with a file that sets the types.
package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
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

var sampled []reflect.Type

func main() {
	for _, t := range sampled {
		random := rand.New(rand.NewPCG(1, 1))

		var samples []json.RawMessage
		for range sampleCount {
			value := reflect.New(t)
			fill(value.Elem(), random, maxDepth)
			if text := encode(value.Interface()); text != nil {
				samples = append(samples, text)
			}
		}

		if err := json.NewEncoder(os.Stdout).Encode(samples); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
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
