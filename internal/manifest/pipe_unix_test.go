//go:build unix

package manifest

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

const pipedManifest = "{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: alpha}, spec: {validators: [{name: a, stake: 1}]}}"

// TestReloadOfPipe checks that a pipe without a writer does not block.
func TestReloadOfPipe(t *testing.T) {
	path := filepath.Join(t.TempDir(), "network.yaml")
	if err := os.WriteFile(path, []byte(pipedManifest), 0o600); err != nil {
		t.Fatal(err)
	}
	f, _, err := Open(path)
	if err == nil {
		err = os.Remove(path)
	}
	if err == nil {
		err = syscall.Mkfifo(path, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	_, first := f.Reload()
	_, err = f.Reload()
	if first != nil || err == nil || !strings.Contains(err.Error(), "not a regular file") {
		t.Errorf("Reload returns the errors %v and %v", first, err)
	}
}

// TestOpenPipe reads a manifest as posnet up -f <(command) does.
func TestOpenPipe(t *testing.T) {
	path := filepath.Join(t.TempDir(), "network.yaml")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	written := make(chan error, 1)
	go func() { written <- os.WriteFile(path, []byte(pipedManifest), 0o600) }()
	f, network, err := Open(path)
	if err != nil || network.Name != "alpha" || <-written != nil {
		t.Fatalf("Open returns %+v, %v", network, err)
	}
	for range 3 {
		if network, err := f.Reload(); network != nil || err != nil {
			t.Errorf("Reload returns %+v, %v", network, err)
		}
	}
}
