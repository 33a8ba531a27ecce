package crd_test

import (
	"context"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/config/crd"
)

// maxAnnotationBytes is the maximum size of an annotation. "kubectl apply" stores the whole object
// in one.
const maxAnnotationBytes = 256 << 10

// TestSchemaIsValid runs the validation of the API server: the schema is structural, its defaults
// are valid, and its rules compile and do not exceed the cost limit.
func TestSchemaIsValid(t *testing.T) {
	for _, text := range []string{crd.PosNetworks, crd.PosTests, crd.PosSnapshots} {
		checkSchema(t, text)
	}
}

func checkSchema(t *testing.T, text string) {
	t.Helper()
	annotation, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if size := len(annotation); size > maxAnnotationBytes {
		t.Errorf("the CRD has %d bytes of JSON, kubectl apply accepts at most %d", size, maxAnnotationBytes)
	}

	var v1 apiextensionsv1.CustomResourceDefinition
	if err := yaml.UnmarshalStrict([]byte(text), &v1); err != nil {
		t.Fatal(err)
	}
	apiextensionsv1.SetDefaults_CustomResourceDefinition(&v1)
	apiextensionsv1.SetDefaults_CustomResourceDefinitionSpec(&v1.Spec)
	// The API server sets the stored versions.
	v1.Status.StoredVersions = []string{v1.Spec.Versions[0].Name}

	var internal apiextensions.CustomResourceDefinition
	if err := apiextensionsv1.Convert_v1_CustomResourceDefinition_To_apiextensions_CustomResourceDefinition(&v1, &internal, nil); err != nil {
		t.Fatal(err)
	}
	for _, err := range validation.ValidateCustomResourceDefinition(context.Background(), &internal) {
		t.Error(err)
	}
}
