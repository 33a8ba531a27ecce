package speclimits

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The cache shares the template of a network among its StatefulSets, but cannot always do so. A starting operator
// decodes a whole list before it caches an item, and a series of edits can leave each StatefulSet another template.
// So the estimate counts a template once for each node that gets it.
//
// It counts decoded bytes, not those of the manifest: an empty term of an affinity has three bytes in JSON, and 48 in Go.
// For example, 100 validators can each have an annotation of 140 KiB, or an affinity with 2,500 names of hosts.
const (
	// maxNetworkBytes leaves a starting operator most of its 512 MiB, although it gets each template twice, in the list of
	// StatefulSets and in that of pods, and has both the encoded and the decoded form.
	maxNetworkBytes = 16 << 20
	// workingCopies is how many more times a value counts, for its validation, the requests that write it, and their errors.
	workingCopies = 8

	// maxTestBytes of a test's spec in JSON. It is twice the size of 50 steps that each change 100 stakes. The cache keeps
	// a test as maps, which take up to 40 times as much.
	maxTestBytes = 512 << 10
	// maxStoredTestBytes of a test with its status and annotations. etcd stores 1,536 KiB by default. The rest is for the growth
	// of one observation, the verdict, and the managed fields, which the cache lacks.
	maxStoredTestBytes = 1408 << 10
)

// largeField is a field whose size the schema does not limit enough.
type largeField struct {
	path  *field.Path
	bytes int64 // of all its copies
}

func totalBytes(fields []largeField) (total int64) {
	for _, f := range fields {
		total += f.bytes
	}

	return total
}

func checkMemory(spec *v1alpha1.PosNetworkSpec, baseline int64) *field.Error {
	fields := largeFields(spec)
	total := totalBytes(fields)
	if total <= max(maxNetworkBytes, baseline) {
		return nil
	}

	largest := slices.MaxFunc(fields, func(a, b largeField) int { return cmp.Compare(a.bytes, b.bytes) })
	detail := fmt.Sprintf("the network could take %s of the operator's memory, and the limit is %s",
		mebibytes(total), mebibytes(maxNetworkBytes))
	if baseline > maxNetworkBytes {
		detail += ", or its previous " + mebibytes(baseline)
	}

	return field.Forbidden(largest.path, fmt.Sprintf("%s: shorten this field, whose copies take %s", detail, mebibytes(largest.bytes)))
}

func mebibytes(bytes int64) string {
	return strings.TrimSuffix(fmt.Sprintf("%.1f", float64(bytes)/(1<<20)), ".0") + " MiB"
}

// largeFields leaves out all other fields, so that an edit of a stake or a reset never counts as growth.
func largeFields(spec *v1alpha1.PosNetworkSpec) []largeField {
	root := field.NewPath("spec")
	fields := []largeField{
		{root.Child("api", "networkPolicyPeers"), workingCopies * referencedBytes(reflect.ValueOf(spec.API.NetworkPolicyPeers))},
		{root.Child("api", "service", "annotations"), workingCopies * referencedBytes(reflect.ValueOf(spec.API.Service.Annotations))},
	}

	var nodes int64
	for i, v := range spec.Validators {
		replicas := int64(ptr.Deref(v.Replicas, 1))
		nodes += replicas

		if v.Template != nil {
			fields = append(fields, templateFields(root.Child("validators").Index(i).Child("template"), v.Template, replicas)...)
		}
	}

	return append(fields, templateFields(root.Child("template"), &spec.Template, nodes)...)
}

func templateFields(path *field.Path, template *v1alpha1.NodeTemplate, nodes int64) (fields []largeField) {
	for f, value := range reflect.ValueOf(*template).Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		fields = append(fields, largeField{path.Child(name), (nodes + workingCopies) * referencedBytes(value)})
	}

	return fields
}

// referencedBytes returns the memory that a decoded value points to, without the value itself.
func referencedBytes(v reflect.Value) (bytes int64) {
	wholeBytes := func(v reflect.Value) int64 { return int64(v.Type().Size()) + referencedBytes(v) }

	switch v.Kind() {
	case reflect.String:
		bytes = int64(v.Len())
	case reflect.Pointer:
		if !v.IsNil() {
			bytes = wholeBytes(v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			bytes += wholeBytes(v.Index(i))
		}
	case reflect.Map:
		for key, item := range v.Seq2() {
			bytes += wholeBytes(key) + wholeBytes(item)
		}
	case reflect.Struct:
		for f, item := range v.Fields() {
			if f.IsExported() { // the others are caches, such as the text of a quantity
				bytes += referencedBytes(item)
			}
		}
	default: // a number or a boolean
	}

	return bytes
}

// CheckTest returns an error if a test that has not begun is too large. Its edits must also pass Check.
func CheckTest(spec *v1alpha1.PosTestSpec) field.ErrorList {
	text, err := json.Marshal(spec)
	switch path := field.NewPath("spec", "steps"); {
	case err != nil:
		return field.ErrorList{field.InternalError(path, err)}
	case len(text) > maxTestBytes:
		const format = "the test has %d KiB, and the limit is %d KiB: shorten apply, or split the test"
		return field.ErrorList{field.Forbidden(path, fmt.Sprintf(format, len(text)>>10, maxTestBytes>>10))}
	}

	return nil
}

// CheckStoredTest returns an error if a test must end, because its next status may be too large to store. A test whose status
// cannot be written would keep its faults forever.
func CheckStoredTest(t *v1alpha1.PosTest) error {
	text, err := json.Marshal(t)
	if err == nil && len(text) > maxStoredTestBytes {
		const format = "the test has %d KiB with its status, and the limit is %d KiB: split the test"
		return fmt.Errorf(format, len(text)>>10, maxStoredTestBytes>>10)
	}

	return err
}
