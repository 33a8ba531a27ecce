// Package quantity finds quantities that take too long to parse. To parse or compare 1e-999999999 computes all of its
// digits, and cannot be canceled. Check an object with this package before converting it to a type of the API.
package quantity

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// maxBytes is far more than a real quantity has. To parse one takes quadratic time, and each volume claim has a copy.
const maxBytes = 1000

var hugeExponent = regexp.MustCompile(`[eE][-+]?[0-9]{3}`)

// ErrHuge states the limits of a quantity.
var ErrHuge = fmt.Errorf("a quantity must have at most %d characters, and its exponent at most two digits", maxBytes)

// Check returns ErrHuge if a value with the types of JSON contains a quantity beyond the limits.
func Check(document any) error {
	if hasHuge(place{}, document) {
		return ErrHuge
	}
	return nil
}

// Unmarshal is json.Unmarshal after Check.
func Unmarshal(text []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // a quantity is parsed from the digits of a number

	var document any
	if err := decoder.Decode(&document); err != nil {
		return err
	}
	if err := Check(document); err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// Locate returns the path of the first quantity for which Check fails, such as spec.validators[0].storage.size.
func Locate(document any) string { return strings.TrimPrefix(locate(place{}, document), ".") }

func locate(p place, value any) string {
	switch v := value.(type) {
	case []any:
		for i, item := range v {
			if hasHuge(p, item) {
				return fmt.Sprintf("[%d]%s", i, locate(p, item))
			}
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if hasHuge(p.child(key), v[key]) {
				return "." + key + locate(p.child(key), v[key])
			}
		}
	}
	return ""
}

// place is the end of a value's path. It identifies a quantity without a schema, which the edit in a test's step lacks.
type place struct{ parent, name string }

func (p place) child(name string) place { return place{p.name, name} }

// isQuantity ignores case, as encoding/json does.
func (p place) isQuantity() bool {
	isResource := strings.EqualFold(p.parent, "limits") || strings.EqualFold(p.parent, "requests")
	isVolumeSize := strings.EqualFold(p.parent, "storage") && strings.EqualFold(p.name, "size")

	return isResource || isVolumeSize
}

func hasHuge(p place, value any) bool {
	switch v := value.(type) {
	case string:
		return p.isQuantity() && (len(v) > maxBytes || hugeExponent.MatchString(v))
	case json.Number:
		return hasHuge(p, v.String())
	case []any:
		return slices.ContainsFunc(v, func(item any) bool { return hasHuge(p, item) })
	case map[string]any:
		for key, item := range v {
			if hasHuge(p.child(key), item) {
				return true
			}
		}
	}
	return false
}
