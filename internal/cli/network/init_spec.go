package network

import (
	"fmt"
	"io"
	"strings"

	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifests/document"
	"github.com/posnet/posnet/node/blockbuilder"
)

// documentSeparator ends the network of a sample that also has a test.
const documentSeparator = "\n---"

// withSpecs returns the sample with the values of --spec.
func (s sample) withSpecs(specs []string, out io.Writer) (sample, error) {
	for _, spec := range specs {
		edit, warnings, err := manifest.ParseEdit(spec)
		printWarnings(out, warnings)
		if err == nil {
			s.text, err = s.withEdit(edit)
		}
		if err != nil {
			return s, usage.Errorf("--spec is invalid: %s", strings.TrimPrefix(err.Error(), ": "))
		}
	}

	return s, nil
}

// withEdit returns the text of a sample whose network has further settings. That network loses its comments, which
// could now be wrong, and lists its defaults.
func (s sample) withEdit(edit []byte) (string, error) {
	networkText, test, hasTest := strings.Cut(s.text, documentSeparator)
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

	merged, err := document.EncodeYAML(map[string]any{
		"apiVersion": network.APIVersion, "kind": network.Kind,
		"metadata": map[string]string{"name": network.Name}, "spec": network.Spec,
	})
	text := fmt.Sprintf("# The sample %s with other settings.\n%s", s.name, merged)
	if hasTest {
		text += documentSeparator + test
	}

	return text, err
}
