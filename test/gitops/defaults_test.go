package gitops_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/fluxcd/pkg/ssa/utils"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

// Only files of these modules are read, so go.mod does not require them.
const (
	prometheusOperator = "github.com/prometheus-operator/prometheus-operator@v0.85.0"
	gatewayAPI         = "sigs.k8s.io/gateway-api@v1.3.0"

	prometheusCRDs = "example/prometheus-operator-crd/monitoring.coreos.com_"
)

// With server-side apply, Argo CD reports an object as OutOfSync forever if its CRD adds a default inside an atomic list.
// So posnet's objects of other projects' kinds state all defaults.
func TestForeignKindsAddNoDefaults(t *testing.T) {
	c := kubetest.Shared()
	namespace := c.Namespace(t)

	for kind, tt := range map[string]struct{ module, definition, manifests string }{
		"ServiceMonitor": {prometheusOperator, prometheusCRDs + "servicemonitors.yaml", "config/prometheus/*.yaml"},
		"PrometheusRule": {prometheusOperator, prometheusCRDs + "prometheusrules.yaml", "config/alerts/alerts.yaml"},
		"HTTPRoute":      {gatewayAPI, "config/crd/standard/gateway.networking.k8s.io_httproutes.yaml", "config/samples/access/*.yaml"},
	} {
		definition := readObjects(t, filepath.Join(download(t, tt.module), tt.definition), "CustomResourceDefinition")[0]
		check(t, c.Client.Create(t.Context(), definition))

		for _, written := range readObjects(t, root+tt.manifests, kind) {
			stored := written.DeepCopy()
			stored.SetNamespace(namespace)
			await.NoError(t, "the API server accepts the "+kind, func() error {
				return c.Client.Create(t.Context(), stored, client.DryRunAll, client.FieldValidation("Strict"))
			})

			if got, want := stored.Object["spec"], written.Object["spec"]; !reflect.DeepEqual(got, want) {
				t.Errorf("the %s %s is stored as\n%v\nbut written as\n%v", kind, written.GetName(), got, want)
			}
		}
	}
}

// download returns the directory of a module.
func download(t *testing.T, module string) string {
	t.Helper()
	result := programtest.Program{Path: "go", Dir: t.TempDir()}.Run(t.Context(), "mod", "download", "-json", module)
	if result.Err != nil {
		t.Fatal(result)
	}

	var downloaded struct{ Dir string }
	check(t, json.Unmarshal([]byte(result.Stdout), &downloaded))
	return downloaded.Dir
}

// readObjects returns the objects of a kind in the files that match a pattern. It fails if there are none.
func readObjects(t *testing.T, pattern, kind string) (found []*unstructured.Unstructured) {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	check(t, err)

	for _, path := range paths {
		text, err := os.ReadFile(path)
		check(t, err)
		objects, err := utils.ReadObjects(bytes.NewReader(text))
		check(t, err)

		for _, o := range objects {
			if o.GetKind() == kind {
				found = append(found, o)
			}
		}
	}

	if len(found) == 0 {
		t.Fatalf("%s has no %s", pattern, kind)
	}
	return found
}
