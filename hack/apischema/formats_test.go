package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"reflect"
	"strings"
	"testing"
)

// forEachDocument calls test with each document that nodes serve, and with the Go types of its schemas.
func forEachDocument(t *testing.T, test func(t *testing.T, document object, types map[string]reflect.Type)) {
	t.Chdir("../..")

	for name, build := range documents {
		t.Run(name, func(t *testing.T) {
			c, err := newComponents()
			if err != nil {
				t.Fatal(err)
			}
			build(c)

			text, err := os.ReadFile("node/rpc/schemas/" + name)
			if err != nil {
				t.Fatal(err)
			}

			var document object
			if err := json.Unmarshal(text, &document); err != nil {
				t.Fatal(err)
			}

			test(t, document, c.types)
		})
	}
}

// visit calls f for each object in a JSON value, at any depth.
func visit(path string, value any, f func(path string, s object)) {
	switch value := value.(type) {
	case object:
		f(path, value)
		for key, child := range value {
			visit(path+"/"+key, child, f)
		}
	case []any:
		for i, child := range value {
			visit(fmt.Sprint(path, "/", i), child, f)
		}
	}
}

// Generators for Java, C# and Go read an integer without a format into 32 bits.
func TestFormatsHoldTheLimitsOfIntegers(t *testing.T) {
	forEachDocument(t, func(t *testing.T, document object, _ map[string]reflect.Type) {
		visit("#", document, func(path string, s object) {
			if s["type"] != "integer" || s["const"] != nil || s["format"] == "int64" {
				return
			}

			low, _ := s["minimum"].(float64)
			high, _ := s["maximum"].(float64)
			if s["format"] != "int32" || low < math.MinInt32 || high > math.MaxInt32 {
				t.Errorf("%s has the format %v, and the limits %v and %v", path, s["format"], s["minimum"], s["maximum"])
			}
		})
	})
}

func TestFormatsHoldTheGoTypes(t *testing.T) {
	forEachDocument(t, func(t *testing.T, document object, types map[string]reflect.Type) {
		checked := 0
		for name, structType := range types {
			for _, field := range reflect.VisibleFields(structType) {
				key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				property := lookUp(document, "components", "schemas", name, "properties", key)

				visit(name+"."+key, property, func(path string, s object) {
					if s["type"] != "integer" && s["type"] != "number" {
						return
					}

					checked++
					if want := narrowestFormat(field.Type); s["format"] != want {
						t.Errorf("%s has the format %v, want %s for %v", path, s["format"], want, field.Type)
					}
				})
			}
		}

		if checked == 0 {
			t.Error("the document has no numbers")
		}
	})
}

// lookUp returns nil if a key is missing.
func lookUp(value any, keys ...string) any {
	for _, key := range keys {
		parent, _ := value.(object)
		value = parent[key]
	}

	return value
}

// narrowestFormat returns the format for the numbers in a value of a type.
func narrowestFormat(t reflect.Type) string {
	switch zero := reflect.Zero(t); {
	case zero.CanFloat():
		return "double"
	case zero.CanInt() && t.OverflowInt(math.MaxInt32+1), zero.CanUint() && t.OverflowUint(math.MaxInt32+1):
		return "int32"
	case zero.CanInt(), zero.CanUint():
		return "int64"
	default:
		return narrowestFormat(t.Elem())
	}
}
