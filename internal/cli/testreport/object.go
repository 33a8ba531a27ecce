package testreport

import (
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/output"
)

// Objects is the output of the command test.
type Objects struct {
	output.OneOf
	Test *testObject
	List *testList
}

// testObject is a PosTest whose status can also have results. Because -f ignores a status, it stays valid as input.
type testObject struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   v1alpha1.PosTestSpec `json:"spec"`
	Status testStatus           `json:"status,omitzero"`
}

type testStatus struct {
	v1alpha1.PosTestStatus `json:",inline"`

	Results     []experiment.Row        `json:"results,omitempty"`
	Differences []experiment.Difference `json:"differences,omitempty"`
}

// testList is a PosTestList.
type testList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []testObject `json:"items"`
}

// Object returns one run as a PosTest, and several as a PosTestList.
func Object(runs []*Run) Objects {
	if len(runs) == 1 {
		return Objects{Test: runs[0].object()}
	}

	list := &testList{}
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.TestKind + "List"))
	for _, r := range runs {
		list.Items = append(list.Items, *r.object())
	}
	return Objects{List: list}
}

func (r *Run) object() *testObject {
	t := r.Test.DeepCopy()
	t.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.TestKind))

	// The input can be the report of another run.
	maps.DeleteFunc(t.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, v1alpha1.ReportPrefix) })

	// As annotations, facts leave the object valid for -f.
	for _, f := range r.Facts() {
		metav1.SetMetaDataAnnotation(&t.ObjectMeta, f.Key, f.Value)
	}
	if r.Command != nil {
		metav1.SetMetaDataAnnotation(&t.ObjectMeta, v1alpha1.AnnotationReportCommandOutput, r.Command.Output)
	}

	status := testStatus{PosTestStatus: t.Status, Results: r.Results}
	if r.Experiment != nil {
		status.Differences = r.Experiment.Differences()
	}
	return &testObject{TypeMeta: t.TypeMeta, ObjectMeta: t.ObjectMeta, Spec: t.Spec, Status: status}
}
