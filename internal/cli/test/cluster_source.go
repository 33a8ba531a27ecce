package test

import (
	"errors"
	"fmt"
	"io"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/document"
)

// clusterSource has the tests of the files, each with the spec of its temporary network. Unlike a laptop, it looks for no
// network outside the files, and supplies no test.
type clusterSource struct {
	objects *manifest.Objects
	errs    io.Writer
}

func (s clusterSource) cases(edit networkEditor) (cases []testCase, err error) {
	if len(s.objects.Tests) == 0 {
		return nil, errors.New("the files contain no PosTest")
	}
	Warn(s.errs, s.objects.Notices...)
	Warn(s.errs, describeUnapplied(s.objects)...)

	for _, t := range s.objects.Tests {
		n, err := networkOf(t, s.objects.Networks)
		if err != nil {
			return nil, fmt.Errorf("test %s: %w", t.Name, err)
		}

		c := testCase{test: t.DeepCopy(), network: n.DeepCopy(), testFile: s.objects.Source(t), snapshots: s.objects.Snapshots}
		makeTemporary(&c.network.Spec)
		if err := edit(c.network); err != nil {
			return nil, err
		}
		cases = append(cases, c)
	}
	return cases, nil
}

// namespaces returns that of each test and network. It is empty for an object that names none.
func (s clusterSource) namespaces() (names []string) {
	for _, t := range s.objects.Tests {
		names = append(names, t.Namespace)
	}
	for _, n := range s.objects.Networks {
		names = append(names, n.Namespace)
	}

	return names
}

// describeUnapplied names the objects of other kinds. A pod may need one, such as a pull secret.
func describeUnapplied(objects *manifest.Objects) (notices []string) {
	for _, fields := range objects.Unstructured {
		o := document.Object{Fields: fields}
		isSnapshot := o.String("kind") == v1alpha1.SnapshotKind || o.String("data", v1alpha1.SnapshotDataKey) != ""

		if kind := o.String("kind"); kind != v1alpha1.Kind && kind != v1alpha1.TestKind && !isSnapshot {
			notices = append(notices, fmt.Sprintf("an experiment does not apply %.64q %.253q", kind, o.String("metadata", "name")))
		}
	}

	return notices
}
