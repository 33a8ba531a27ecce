package fieldmanager_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/manifest/fieldmanager"
)

func entry(manager string, second int64, fields string) metav1.ManagedFieldsEntry {
	return metav1.ManagedFieldsEntry{Manager: manager, Time: new(metav1.Unix(second, 0)), FieldsV1: metav1.NewFieldsV1(fields)}
}

var entries = []metav1.ManagedFieldsEntry{
	entry("helm", 10, `{"f:spec":{"f:api":{"f:forwardTo":{}}}}`),
	entry("flux", 20, `{"f:spec":{"f:api":{".":{}}}}`),
	entry("helm", 20, `{"f:spec":{"f:api":{"f:service":{}}}}`),
	entry("kubectl", 15, `{"f:spec":{"f:image":{}}}`),
	entry("operator", 30, `{"f:status":{"f:height":{}}}`),
	{Manager: "empty"},
}

func TestOwners(t *testing.T) {
	for path, want := range map[string]string{"spec api forwardTo": "helm", "spec api": "flux helm", "spec paused": ""} {
		if got := strings.Join(fieldmanager.Owners(entries, strings.Fields(path)...), " "); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

func TestLastEditors(t *testing.T) {
	for since, want := range map[time.Time]string{time.Unix(5, 0): "flux helm", time.Unix(20, 900): "flux helm", time.Unix(21, 0): ""} {
		if got := strings.Join(fieldmanager.LastEditors(entries, since), " "); got != want {
			t.Errorf("since %v: got %q, want %q", since, got, want)
		}
	}
}
