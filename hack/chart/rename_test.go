package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// An overlay with the configuration of the manual leaves no reference to an old name.
func TestOverlayRenamesReferences(t *testing.T) {
	enterRepository(t)

	configuration := manualtest.Read(t, "docs/platforms.md").First("yaml", "nameReference:")

	dir := t.TempDir()
	for name, text := range map[string]string{
		"references.yaml":    configuration.Code,
		"kustomization.yaml": "{nameSuffix: -new, resources: [objects.yaml], configurations: [references.yaml]}",
		"objects.yaml": `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: old}
spec: {ledger: {snapshot: old}, reset: {snapshot: old, afterSnapshot: old}}
---
{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: old}, spec: {network: old}}
---
{apiVersion: posnet.dev/v1alpha1, kind: PosSnapshot, metadata: {name: old}, spec: {network: old}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: posnet-snapshot-old}}`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	out, err := runTool(t.Context(), "kustomize", "build", dir)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(out, "old\n") || !strings.Contains(out, "posnet-snapshot-old-new\n") {
		t.Errorf("got\n%s", out)
	}
}
