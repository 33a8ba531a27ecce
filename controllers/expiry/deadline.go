package expiry

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Delay is how long the test of an experiment outlasts its verdict. A command that is only slow can still read the result,
// and save the logs.
const Delay = 15 * time.Minute

// deadline returns when a test must be deleted, and whether it expires at all.
func deadline(test *unstructured.Unstructured) (at time.Time, expires bool) {
	if _, isExperiment := test.GetLabels()[v1alpha1.LabelExperiment]; !isExperiment || test.GetDeletionTimestamp() != nil {
		return time.Time{}, false
	}

	verdict, _, _ := unstructured.NestedString(test.Object, "status", "verdict")
	text, _, _ := unstructured.NestedString(test.Object, "status", "completionTime")
	completion, err := time.Parse(time.RFC3339, text)
	if verdict == "" || err != nil {
		return time.Time{}, false
	}

	return completion.Add(Delay), true
}
