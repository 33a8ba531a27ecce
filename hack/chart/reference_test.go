package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// Each field of a spec has an entry or a heading, or its object names another one that describes this field.
func TestReferenceHasAllSpecFields(t *testing.T) {
	for _, kind := range []string{"PosNetwork", "PosSnapshot", "PosTest"} {
		text, err := os.ReadFile(filepath.Join("../..", crdDir, "posnet.dev_"+strings.ToLower(kind)+"s.yaml"))
		if err != nil {
			t.Fatal(err)
		}

		var crd apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(text, &crd); err != nil {
			t.Fatal(err)
		}

		page, err := reference(kind, string(text))
		if err != nil {
			t.Fatal(err)
		}
		spec, _, _ := strings.Cut(page, "## status")

		for _, path := range fieldPaths("", crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]) {
			described := path
			for object, other := range layouts[kind+".spec"].sameFields {
				described = strings.Replace(described, object+".", other+".", 1)
			}

			if !strings.Contains(spec, "\n- `"+described+"` (") && !strings.Contains(spec, "\n### spec."+described+"\n") {
				t.Errorf("the reference of %s does not describe spec.%s", kind, path)
			}
		}
	}
}

// fieldPaths returns the paths of all fields below an object, except those within types of Kubernetes.
func fieldPaths(prefix string, object apiextensionsv1.JSONSchemaProps) []string {
	var paths []string
	for name, field := range object.Properties {
		path := prefix + name
		if field.Items != nil {
			path, field = path+"[]", *field.Items.Schema
		}

		paths = append(paths, path)
		if name != "template" && name != "networkPolicyPeers" && name != "resources" {
			paths = append(paths, fieldPaths(path+".", field)...)
		}
	}

	return paths
}

func TestReferenceDescriptions(t *testing.T) {
	for comment, want := range map[string]string{
		"won is the number of blocks.": "The number of blocks.",
		"hibernate stops all nodes.":   "Stops all nodes.",
		"image of the nodes.":          "The image of the nodes.",
		"logLevel of the nodes.":       "The log level of the nodes.",
		"state is Running at first.":   "`state` is Running at first.",
	} {
		name, _, _ := strings.Cut(comment, " ")
		if got := description(name, schema{Description: comment}); got != want {
			t.Errorf("%q became %q, want %q", comment, got, want)
		}
	}
}
