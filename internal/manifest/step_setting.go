package manifest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/document"
)

// EditSteps replaces fields in the steps of a test, and validates the result like a file. Each path begins with the
// name of a step, as in slow.delay.by. Unlike Merge, it replaces a list or an object as a whole, and null removes one.
func EditSteps(t *v1alpha1.PosTest, settings []Setting) error {
	return editTest(t, settings, func(s Setting, spec *yaml.Node) error { return s.replaceIn(fieldValue(spec, "steps"), t.Spec.Steps) })
}

// EditLoad is like EditSteps for the fields of spec.load.
func EditLoad(t *v1alpha1.PosTest, settings []Setting) error {
	field := loadTestSchema().Properties["spec"].Properties["load"]

	return editTest(t, settings, func(s Setting, spec *yaml.Node) error {
		target, err := location{fieldValue(spec, "load"), field, "load"}.find(s.Path, existingItem)
		if err != nil {
			return err
		}
		return s.writeTo(target)
	})
}

func editTest(t *v1alpha1.PosTest, settings []Setting, apply func(s Setting, spec *yaml.Node) error) error {
	spec, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&t.Spec)
	if err != nil {
		return err
	}

	root := &yaml.Node{}
	err = root.Encode(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": v1alpha1.TestKind, "metadata": map[string]any{"name": t.Name}, "spec": spec,
	})
	if err != nil {
		return err
	}

	for _, s := range settings {
		if err := apply(s, fieldValue(root, "spec")); err != nil {
			return err
		}
	}

	edited, err := decodeTest(root)
	if err != nil {
		return err
	}
	t.Spec = edited.Spec
	return nil
}

func stepSchema() *schema { return loadTestSchema().Properties["spec"].Properties["steps"].Items }

func (s Setting) replaceIn(list *yaml.Node, steps []v1alpha1.TestStep) error {
	step, path, err := s.cutStep(steps)
	if err != nil {
		return err
	}
	if path == "name" {
		return errors.New("the name of a step cannot change: select another field")
	}

	node := namedItem(list, "name", step)
	field, parent := stepSchema(), "steps."+step
	if rest, isInEdit := strings.CutPrefix(path, "apply."); isInEdit {
		node = fieldValue(node, "apply")
		field, parent, path = loadSchema().Properties["spec"], parent+".apply", rest
	}

	target, err := location{node, field, parent}.find(path, existingItem)
	if err != nil {
		return err
	}
	return s.writeTo(target)
}

// cutStep splits the path after the name of a step. Names can contain dots, so it takes the longest one that a field follows.
// If there is none, it takes the longest one, whose unknown field is then reported.
func (s Setting) cutStep(steps []v1alpha1.TestStep) (step, path string, err error) {
	var names []string
	for _, step := range steps {
		names = append(names, step.Name)
	}

	for _, name := range slices.SortedFunc(slices.Values(names), func(a, b string) int { return len(b) - len(a) }) {
		rest, isMatch := strings.CutPrefix(s.Path, name+".")
		field, _, _ := strings.Cut(rest, ".")

		switch {
		case isMatch && stepSchema().child(field) != nil:
			return name, rest, nil
		case isMatch && step == "":
			step, path = name, rest
		}
	}

	if step == "" {
		return "", "", fmt.Errorf("%.200q is no step with a field: write NAME.FIELD with one of the names %q", s.Path, names)
	}
	return step, path, nil
}

// existingItem is like namedItem, but a misspelled name must not add an item.
func existingItem(list *yaml.Node, key, name string) (*yaml.Node, error) {
	var names []string
	for _, item := range list.Content {
		if item.Kind != yaml.MappingNode {
			return nil, errors.New("must be a list of objects")
		}
		names = append(names, fieldValue(item, key).Value)
	}

	if i := slices.Index(names, name); i >= 0 {
		return list.Content[i], nil
	}
	return nil, fmt.Errorf("has no entry %.64q: its entries are %q", name, names)
}

// decodeTest reads a test that is in no file, so its problems have no lines.
func decodeTest(root *yaml.Node) (*v1alpha1.PosTest, error) {
	text, err := yaml.Marshal(root)
	if err != nil {
		return nil, err
	}
	objects, err := document.Parse(text)
	if err != nil {
		return nil, err
	}

	t := &v1alpha1.PosTest{}
	err = decode(objects[0], loadTestSchema(), t)
	if invalid, ok := errors.AsType[*Error](err); ok {
		return nil, errors.New(withoutLine(invalid.Problems[0]))
	}
	return t, err
}
