package webhook

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// A test that an earlier release has accepted as a hook must still run and end.
func TestOnlyANewHelmTestHookIsRejected(t *testing.T) {
	testWith := func(annotations map[string]string) object {
		test := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"network": "alpha"}}}
		test.SetAnnotations(annotations)
		return test
	}
	plain := testWith(nil)
	hook := testWith(map[string]string{helmHookAnnotation: "test"})
	annotatedHook := testWith(map[string]string{helmHookAnnotation: "test", "example.org/note": "x"})

	for name, tt := range map[string]struct {
		old, updated object
		isRejected   bool
	}{
		"the hook is added":        {plain, hook, true},
		"the hook is removed":      {hook, plain, false},
		"a stored hook is updated": {hook, annotatedHook, false},
	} {
		if _, err := (testValidator{}).ValidateUpdate(t.Context(), tt.old, tt.updated); (err != nil) != tt.isRejected {
			t.Errorf("%s: got the error %v", name, err)
		}
	}

	for test, isRejected := range map[object]bool{plain: false, hook: true} {
		if _, err := (testValidator{}).ValidateCreate(t.Context(), test); (err != nil) != isRejected {
			t.Errorf("the creation with %v has the error %v", test.GetAnnotations(), err)
		}
	}
}
