package v1alpha1_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
)

// declaredKinds returns the types of the package that implement runtime.Object.
func declaredKinds(t *testing.T) []string {
	t.Helper()

	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}

	var kinds []string
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		for _, declaration := range file.Decls {
			if method, ok := declaration.(*ast.FuncDecl); ok && method.Name.Name == "DeepCopyObject" {
				receiver := method.Recv.List[0].Type.(*ast.StarExpr).X.(*ast.Ident)
				kinds = append(kinds, receiver.Name)
			}
		}
	}

	if !slices.Contains(kinds, v1alpha1.Kind) {
		t.Fatalf("the kinds in the sources are %v, without %s", kinds, v1alpha1.Kind)
	}
	return kinds
}

// A scheme that the kinds were added to knows them by their names, as a client
// for a cluster needs it.
func TestAddToScheme(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	for _, kind := range declaredKinds(t) {
		object, err := scheme.New(v1alpha1.GroupVersion.WithKind(kind))
		if err != nil {
			t.Fatal(err)
		}
		if _, ok := object.(metav1.ListInterface); ok == !strings.HasSuffix(kind, "List") {
			t.Errorf("%s: %T", kind, object)
		}
		kinds, _, err := scheme.ObjectKinds(object)
		if err != nil || len(kinds) != 1 || kinds[0].Kind != kind || kinds[0].GroupVersion().String() != "posnet.dev/v1alpha1" {
			t.Errorf("%s is known as %v, %v", kind, kinds, err)
		}
	}
}
