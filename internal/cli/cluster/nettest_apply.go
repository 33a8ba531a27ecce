package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/test"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/nettest"
)

// applyTimeout limits one kubectl apply, which has no limit of its own. It leaves time for an interactive login.
const applyTimeout = 5 * time.Minute

var errNoTest = errors.New("the files contain no PosTest")

// batch is the input of one kubectl apply.
type batch struct {
	flags   []string
	objects []map[string]any // for standard input

	test *v1alpha1.PosTest // the only object, if it must wait for its turn
}

// isURL reports whether kubectl downloads the objects, which this program then never sees.
func (b batch) isURL() bool { return len(b.objects) == 0 }

// readBatches validates all local files, and returns their objects in order. URLs are left to kubectl. With
// oneByOne, each test is a batch of its own.
func readBatches(files []string, oneByOne bool, errs io.Writer) ([]batch, error) {
	local := slices.DeleteFunc(slices.Clone(files), document.IsURL)
	objects, err := test.LoadFiles(local)
	if err != nil {
		return nil, err
	}
	test.Warn(errs, objects.Notices...)
	for _, t := range objects.Tests {
		if _, mistakes := nettest.New(t); len(mistakes) > 0 {
			return nil, fmt.Errorf("%s: test %s: %w", objects.Source(t), t.Name, mistakes.ToAggregate())
		}
	}
	if len(objects.Tests) == 0 && len(local) == len(files) {
		return nil, errNoTest
	}

	var batches []batch
	for _, url := range files {
		if document.IsURL(url) {
			batches = append(batches, batch{flags: []string{"--filename=" + url}})
		}
	}

	fromFiles, err := groupObjects(objects.Unstructured, oneByOne)
	return append(batches, fromFiles...), err
}

func groupObjects(objects []map[string]any, oneByOne bool) ([]batch, error) {
	var batches, tests []batch
	for _, object := range objects {
		// A report is a valid test, but its status can have fields that the CRD lacks. kubectl would reject those.
		if object["kind"] == v1alpha1.TestKind {
			object = maps.Clone(object)
			delete(object, "status")
		}

		// Client-side apply copies an object into an annotation, which is too small for snapshots. It also drops each null.
		flags := []string{"--filename=-"}
		isSnapshot := document.Object{Fields: object}.String("data", v1alpha1.SnapshotDataKey) != ""
		if isSnapshot || removesField(object) {
			flags = append(flags, "--server-side")
		}
		if oneByOne && object["kind"] == v1alpha1.TestKind {
			text, err := json.Marshal(object)
			if err != nil {
				return nil, err
			}

			b := batch{flags: flags, objects: []map[string]any{object}, test: &v1alpha1.PosTest{}}
			if err := json.Unmarshal(text, b.test); err != nil {
				return nil, err
			}
			tests = append(tests, b)
			continue
		}

		if len(batches) == 0 || !slices.Equal(batches[len(batches)-1].flags, flags) {
			batches = append(batches, batch{flags: flags})
		}

		last := &batches[len(batches)-1]
		last.objects = append(last.objects, object)
	}
	return append(batches, tests...), nil
}

// removesField reports whether an object is a test with a step that sets a field of the network to null.
func removesField(object map[string]any) bool {
	steps, _, _ := unstructured.NestedFieldNoCopy(object, "spec", "steps")
	list, _ := steps.([]any)

	return object["kind"] == v1alpha1.TestKind && slices.ContainsFunc(list, func(step any) bool {
		fields, _ := step.(map[string]any)
		return fields["apply"] != nil && manifest.ContainsNull(fields["apply"])
	})
}

// flagsToRepeat returns the flags of a command that applies the same batches again.
func (c *cluster) flagsToRepeat(batches []batch) []string {
	if slices.ContainsFunc(batches, batch.isURL) {
		return c.forAnyNamespace().flags()
	}

	var namespaces []string
	for _, b := range batches {
		for _, object := range b.objects {
			namespaces = append(namespaces, document.Object{Fields: object}.String("metadata", "namespace"))
		}
	}
	return c.replayFlags(namespaces)
}

// encodeBatch returns the input of kubectl apply. No flag sets a namespace only for the objects that name none, so it writes
// that of the context into them. kubectl removes it again if a kind has no namespace.
func (c *cluster) encodeBatch(ctx context.Context, b batch) (input []byte, err error) {
	kept, err := c.keptContext()
	if err != nil {
		return nil, err
	}

	usesContext := c.namespace == "" && kept.namespace != ""
	for _, object := range b.objects {
		own, _, _ := unstructured.NestedFieldNoCopy(object, "metadata", "namespace") // kubectl refuses one that is no string
		if hasNone := own == nil || own == ""; usesContext && hasNone {
			(&unstructured.Unstructured{Object: object}).SetNamespace(kept.namespace)
		}

		text, err := json.Marshal(object)
		if err != nil {
			return nil, err
		}
		input = fmt.Appendf(input, "%s\n", text)
	}
	return input, nil
}

// apply applies a batch, and returns the tests among its objects with the namespaces that kubectl has chosen.
func (c *cluster) apply(ctx context.Context, b batch) ([]*v1alpha1.PosTest, error) {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()

	input, err := c.encodeBatch(ctx, b)
	if err != nil {
		return nil, err
	}
	out, err := c.forAnyNamespace().run(ctx, input, append([]string{"apply", fieldManager, "--output=json"}, b.flags...)...)
	if err != nil {
		return nil, err
	}

	var list struct {
		Items []json.RawMessage `json:"items"`
	}
	if err := json.Unmarshal(out, &list); err != nil {
		return nil, fmt.Errorf("kubectl apply: %w", err)
	}
	if list.Items == nil { // kubectl prints a single object without a list
		list.Items = []json.RawMessage{out}
	}

	var tests []*v1alpha1.PosTest
	for _, item := range list.Items {
		t := &v1alpha1.PosTest{}
		err := json.Unmarshal(item, &t.TypeMeta)
		if err == nil && t.Kind == v1alpha1.TestKind {
			err = json.Unmarshal(item, t)
			tests = append(tests, t)
		}
		if err != nil {
			return nil, fmt.Errorf("kubectl apply: %w", err)
		}
	}
	return tests, nil
}
