package local

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/node/blockbuilder"
)

// documentSeparator ends the network of a sample that also has a test.
const documentSeparator = "\n---"

// SpecEdits are the values of --spec, as JSON for manifest.Merge.
type SpecEdits [][]byte

// ParseSpecEdits reads the values of --spec, and warns about doubtful spellings.
func ParseSpecEdits(specs []string, out io.Writer) (SpecEdits, error) {
	var edits SpecEdits
	for _, spec := range specs {
		edit, warnings, err := manifest.ParseEdit(spec)
		printWarnings(out, warnings)
		if err != nil {
			return nil, invalidSpec(err)
		}
		edits = append(edits, edit)
	}

	return edits, nil
}

// Apply merges the edits into a network, in their order. The network must be valid after each.
func (edits SpecEdits) Apply(network *v1alpha1.PosNetwork) error {
	for _, edit := range edits {
		if err := MergeEdit(network, edit); err != nil {
			return invalidSpec(err)
		}
	}

	return nil
}

// MergeEdit changes a network, unless the edit would make it invalid.
func MergeEdit(network *v1alpha1.PosNetwork, edit []byte) error {
	merged, err := manifest.Merge(network, edit)
	if err != nil {
		return errors.New(strings.TrimPrefix(err.Error(), ": "))
	}
	if _, err := blockbuilder.Compile(merged.Spec.Builder.When); err != nil {
		return fmt.Errorf("spec.builder.when: %w", err)
	}

	*network = *merged
	return nil
}

func invalidSpec(err error) error {
	return usage.Errorf("--spec is invalid: %s", strings.TrimPrefix(err.Error(), ": "))
}

// withSpecs returns the sample with the values of --spec. With any value, its network loses its comments, which could
// now be wrong, and lists its defaults.
func (s sample) withSpecs(specs []string, out io.Writer) (sample, error) {
	edits, err := ParseSpecEdits(specs, out)
	if err != nil || len(edits) == 0 {
		return s, err
	}

	networkText, test, hasTest := strings.Cut(s.text, documentSeparator)
	network, err := manifest.Read(s.name, strings.NewReader(networkText))
	if err == nil {
		err = edits.Apply(network)
	}
	if err != nil {
		return s, err
	}
	if err := manifest.CheckRegions(network); err != nil {
		return s, invalidSpec(err)
	}

	merged, err := document.EncodeYAML(map[string]any{
		"apiVersion": network.APIVersion, "kind": network.Kind,
		"metadata": map[string]string{"name": network.Name}, "spec": network.Spec,
	})
	s.text = fmt.Sprintf("# The sample %s with other settings.\n%s", s.name, merged)
	if hasTest {
		s.text += documentSeparator + test
	}

	return s, err
}
