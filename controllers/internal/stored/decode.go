package stored

import (
	"encoding/json"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/internal/manifest/quantity"
)

// Decode converts an object to its Go type. It omits the values that do not fit, and returns an error for each
// of them that is not in the status, which the operator replaces anyway.
func Decode[T any](u *unstructured.Unstructured) (*T, field.ErrorList) {
	o, err := convert[T](u.Object)
	if err == nil {
		return o, nil
	}

	p := &pruner[T]{}
	valid := p.prune(u.Object, nil, 0, func(document any) any { return document })
	if o, err = convert[T](valid); err != nil {
		p.errs = append(p.errs, field.InternalError(field.NewPath("spec"), err))
	}
	return o, p.errs
}

// convert uses JSON, because the converter of apimachinery truncates integers that overflow.
func convert[T any](document any) (*T, error) {
	o := new(T)
	if err := quantity.Check(document); err != nil {
		return o, err
	}

	text, err := json.Marshal(document)
	if err != nil {
		return o, err
	}
	return o, utiljson.Unmarshal(text, o)
}

// maxErrors limits the memory of a decoded object, which can have thousands of invalid quantities.
const maxErrors = 100

// maxDepth limits the search for invalid values, each level of which decodes the value again. The types have fewer
// levels, but the edit in a test's step can have thousands.
const maxDepth = 20

// pruner finds the values that do not fit T by decoding each one alone: the errors of types such as Quantity do
// not name their field.
type pruner[T any] struct {
	errs field.ErrorList
}

// prune returns a value without its invalid parts; nil: it is invalid as a whole. wrap returns a document that
// contains nothing but its argument, at path.
func (p *pruner[T]) prune(value any, path *field.Path, depth int, wrap func(any) any) any {
	_, err := convert[T](wrap(value))
	if err == nil {
		return value
	}

	canDescend := depth < maxDepth
	if object, ok := value.(map[string]any); ok && canDescend && p.fits(wrap(map[string]any{})) {
		valid := map[string]any{}
		for _, key := range slices.Sorted(maps.Keys(object)) {
			valid[key] = p.prune(object[key], path.Child(key), depth+1, func(v any) any { return wrap(map[string]any{key: v}) })
		}
		maps.DeleteFunc(valid, func(_ string, v any) bool { return v == nil })
		return valid
	}
	if list, ok := value.([]any); ok && canDescend && p.fits(wrap([]any{})) {
		valid := make([]any, len(list))
		for i, item := range list {
			valid[i] = p.prune(item, path.Index(i), depth+1, func(v any) any { return wrap([]any{v}) })
		}
		return valid
	}

	if path.Root().String() != "status" && len(p.errs) < maxErrors {
		p.errs = append(p.errs, field.Invalid(path, value, err.Error()))
	}
	return nil
}

func (*pruner[T]) fits(document any) bool {
	_, err := convert[T](document)
	return err == nil
}
