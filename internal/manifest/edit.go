package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/posnet/posnet/internal/manifest/document"
)

// ParseEdit converts a part of the spec of a network from YAML to the JSON for Merge. As in a manifest, a value that
// YAML does not read as it is written is an error, and a doubtful spelling gives a warning.
func ParseEdit(text string) (edit []byte, warnings []string, err error) {
	const hint = `it must be one object with fields of a network's spec, such as "logLevel: debug"`

	objects, err := document.Parse([]byte(text))
	switch lookalike, hasLookalike := document.FindLookalike([]byte(text)); {
	case len(objects) != 1 && hasLookalike:
		return nil, nil, &lookalike
	case len(objects) != 1 && assignment.MatchString(text):
		return nil, nil, fmt.Errorf("it must be YAML: write %.200q", assignmentToYAML(text))
	case err != nil && strings.Contains(text, ": "):
		return nil, nil, fmt.Errorf("%w: %s", err, hint)
	case len(objects) != 1:
		return nil, nil, errors.New(hint)
	}

	spelling := &spellingCheck{}
	root, _ := objects[0].Written() // Parse keeps the spelling of each object
	spelling.value("spec", root, loadSchema().Properties["spec"], false)
	if len(spelling.problems) > 0 {
		return nil, nil, errors.New(withoutLine(spelling.problems[0]))
	}
	for _, p := range spelling.warnings {
		warnings = append(warnings, withoutLine(p))
	}

	for name, value := range objects[0].Fields {
		if value == nil { // "staking:" would leave staking off
			return nil, nil, fmt.Errorf("%.64q has no value: write the new one; {} only adds a missing section, such as staking", name)
		}
	}

	edit, err = json.Marshal(objects[0].Fields)
	return edit, warnings, err
}

// assignment matches the form that helm --set takes, such as builder.when=manual. A comma may begin another one.
var assignment = regexp.MustCompile(`^[a-zA-Z]+(\.[a-zA-Z]+)*=[^,]+$`)

func assignmentToYAML(text string) string {
	path, value, _ := strings.Cut(strings.TrimPrefix(text, "spec."), "=")

	return strings.ReplaceAll(path, ".", ": {") + ": " + value + strings.Repeat("}", strings.Count(path, "."))
}

// withoutLine describes a problem of a text that is not a file.
func withoutLine(p Problem) string {
	p.Line = 0

	return strings.TrimPrefix(p.String(), ": ")
}
