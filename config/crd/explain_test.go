package crd_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"

	"github.com/posnet/posnet/config/crd"
)

// brokenLine matches a line break within a paragraph, which "kubectl explain" keeps when it wraps the text.
var brokenLine = regexp.MustCompile(`\S\n[\w("']`)

// "kubectl explain" prints nothing but the description of a field.
func TestDescriptions(t *testing.T) {
	for kind, text := range map[string]string{"PosNetwork": crd.PosNetworks, "PosTest": crd.PosTests, "PosSnapshot": crd.PosSnapshots} {
		checkDescriptions(t, kind, structuralSchema(t, text))
	}
}

func checkDescriptions(t *testing.T, path string, s *schema.Structural) {
	t.Helper()
	if brokenLine.MatchString(s.Description) {
		t.Errorf("%s has a line break within a paragraph", path)
	}

	_, isObject := s.Default.Object.(map[string]any)
	_, sentence, _ := strings.Cut(s.Description, "The default is ")
	if s.Default.Object != nil && !isObject && !strings.HasPrefix(strings.TrimPrefix(sentence, `"`), fmt.Sprint(s.Default.Object)) {
		t.Errorf("%s does not mention its default %v", path, s.Default.Object)
	}

	for name, property := range s.Properties {
		checkDescriptions(t, path+"."+name, &property)
	}
	if s.Items != nil {
		checkDescriptions(t, path+"[]", s.Items)
	}
}
