package network

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/internal/manifests/document"
	"github.com/posnet/posnet/node/blockbuilder"
)

// withSpec returns the text of a sample whose network has further settings. That network loses its comments, which
// could now be wrong, and lists its defaults.
func (s sample) withSpec(settings string) (string, error) {
	edit, err := parseSpec(settings)
	if err != nil {
		return "", err
	}

	const separator = "\n---"
	networkText, test, hasTest := strings.Cut(s.text, separator)
	network, err := manifest.Read(s.name, strings.NewReader(networkText))
	if err == nil {
		network, err = manifest.Merge(network, edit)
	}
	if err != nil {
		return "", err
	}
	if _, err := blockbuilder.Compile(network.Spec.Builder.When); err != nil {
		return "", fmt.Errorf("spec.builder.when: %w", err)
	}

	merged, err := yaml.Marshal(map[string]any{
		"apiVersion": network.APIVersion, "kind": network.Kind,
		"metadata": map[string]string{"name": network.Name}, "spec": network.Spec,
	})
	text := fmt.Sprintf("# The sample %s with other settings.\n%s", s.name, merged)
	if hasTest {
		text += separator + test
	}

	return text, err
}

// parseSpec converts YAML to JSON as for a manifest.
func parseSpec(text string) ([]byte, error) {
	const hint = `it must be one object with fields of a network's spec, such as "staking: {}"`

	objects, err := document.Parse([]byte(text))
	switch {
	case err != nil && strings.Contains(text, ": "):
		return nil, fmt.Errorf("%w: %s", err, hint)
	case len(objects) != 1:
		return nil, errors.New(hint)
	}

	for name, value := range objects[0].Fields {
		if value == nil { // "staking:" would leave staking off
			return nil, fmt.Errorf("%.64q has no value: write {} for the defaults", name)
		}
	}

	return json.Marshal(objects[0].Fields)
}
