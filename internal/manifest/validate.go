package manifest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/manifest/quantity"
)

// validate sets the defaults of an object and validates it, as an API server does when it
// creates the object. The status is removed, because only the operator writes it.
func validate(object document.Object, s *schema) error {
	delete(object.Fields, "status")

	v := &validator{object: object}
	if err := quantity.Check(object.Fields); err != nil { // first, because rules parse even invalid values
		v.add(quantity.Locate(object.Fields), "%v", err)
		return v.error()
	}

	v.validate("", object.Fields, s)
	v.addMisread(s)
	if len(v.problems) == 0 { // the rules expect valid values
		v.checkRules("", object.Fields, s)
	}
	return v.error()
}

type validator struct {
	object   document.Object
	problems []Problem
}

// maxProblems limits the time to find their lines.
const maxProblems = 1000

func (v *validator) add(path, format string, args ...any) {
	if len(v.problems) < maxProblems {
		v.problems = append(v.problems, Problem{Field: path, Message: fmt.Sprintf(format, args...)})
	}
}

// error returns the problems in the order of the file, nil if there are none.
func (v *validator) error() error {
	if len(v.problems) == 0 {
		return nil
	}
	for i, p := range v.problems {
		if p.Line == 0 {
			v.problems[i].Line = v.object.Locate(p.Field)
		}
	}
	slices.SortFunc(v.problems, func(a, b Problem) int {
		return cmp.Or(a.Line-b.Line, strings.Compare(a.Field, b.Field), strings.Compare(a.Message, b.Message))
	})
	return &Error{Problems: v.problems}
}

func fieldPath(object, name string) string { return strings.TrimPrefix(object+"."+name, ".") }

func itemPath(list string, i int) string { return fmt.Sprintf("%s[%d]", list, i) }

// validate checks types and ranges of a value and of all values in it, and sets defaults.
func (v *validator) validate(path string, value any, s *schema) {
	if s.isOpaque() {
		return
	}
	hasType := s.hasType(value)
	if !hasType || !s.isInRange(value) {
		v.addInvalid(path, value, s)
	}
	if !hasType {
		return
	}
	switch value := value.(type) {
	case map[string]any:
		v.validateObject(path, value, s)
	case []any:
		if s.MaxItems != nil { // of a list that is too long, the first items are enough
			value = value[:min(len(value), int(*s.MaxItems)+1)]
		}
		for i, item := range value {
			v.validate(itemPath(path, i), item, s.Items)
		}
		v.checkDuplicates(path, value, s)
	}
}

// addInvalid reports a value of the wrong type or out of range. If a rule rejects the value, too,
// the message of the rule is more specific than the range.
func (v *validator) addInvalid(path string, value any, s *schema) {
	if len(v.problems) == maxProblems {
		return
	}

	if s.isScalar() {
		for _, r := range s.Rules {
			if message := r.check(value); message != "" {
				v.add(path, "%s is invalid: %s", quoteValue(value), message)
				return
			}
		}
	}
	v.add(path, "%s is invalid: must be %s", quoteValue(value), s.describe())
}

func (v *validator) validateObject(path string, object map[string]any, s *schema) {
	for name, value := range object {
		switch {
		case s.child(name) == nil:
			v.add(fieldPath(path, name), "unknown field: known fields are %s", strings.Join(slices.Sorted(maps.Keys(s.Properties)), ", "))
		case value == nil: // as if the field were missing
			delete(object, name)
		}
	}
	for name, property := range s.Properties {
		if _, exists := object[name]; !exists && property.Default != nil {
			object[name] = property.defaultValue()
		}
	}
	for _, name := range s.Required {
		if _, exists := object[name]; !exists {
			v.add(fieldPath(path, name), "is required: must be %s", s.Properties[name].describe())
		}
	}
	for name, value := range object {
		if property := s.child(name); property != nil {
			v.validate(fieldPath(path, name), value, property)
		}
	}
}

// checkDuplicates checks that the items of a set, or the keys of the items of a map, are unique.
func (v *validator) checkDuplicates(path string, list []any, s *schema) {
	if s.ListType != "set" && s.ListType != "map" {
		return
	}
	seen := map[string]bool{}
	for i, item := range list {
		place := itemPath(path, i)
		if s.ListType == "map" {
			place = fieldPath(place, s.ListMapKeys[0])
		}
		key := itemKey(item, s)
		id, _ := json.Marshal(key) // every value is from JSON
		if seen[string(id)] {
			v.add(place, "%s is a duplicate", quoteValue(key))
		}
		seen[string(id)] = true
	}
}

// checkRules evaluates the CEL rules for a valid value and for all values in it.
func (v *validator) checkRules(path string, value any, s *schema) {
	if s.isOpaque() {
		return
	}
	for _, r := range s.Rules {
		message := r.check(value)
		switch field, text, found := strings.Cut(message, ": "); {
		case message == "":
		case found && field == "metadata.name": // a rule of the whole object, which cannot have a path
			v.add(field, "%s", text)
		case s.isScalar():
			v.add(path, "%s is invalid: %s", quoteValue(value), message)
		default:
			v.add(path+r.FieldPath, "%s", message)
		}
	}
	switch value := value.(type) {
	case map[string]any:
		for name, one := range value {
			if property := s.child(name); property != nil {
				v.checkRules(fieldPath(path, name), one, property)
			}
		}
	case []any:
		for i, item := range value {
			v.checkRules(itemPath(path, i), item, s.Items)
		}
	}
}

// maxQuotedBytes limits how much of the file an error quotes.
const maxQuotedBytes = 100

// quoteValue returns a value as JSON, or its type and size if it has many values.
func quoteValue(value any) string {
	switch value := value.(type) {
	case []any:
		return fmt.Sprintf("a list of %d items", len(value))
	case map[string]any:
		return fmt.Sprintf("an object of %d fields", len(value))
	}
	text, err := json.Marshal(value)
	if err != nil { // a number that JSON does not have
		return fmt.Sprint(value)
	}
	return printable.Truncate(string(text), maxQuotedBytes)
}
