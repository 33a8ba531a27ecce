package local_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest"
)

// The tests of this package do not call validator.Main, so a validator would run them again.
func TestStartWithoutMain(t *testing.T) {
	m, err := manifest.Load("../../../config/samples/dev.yaml")
	if err != nil {
		t.Fatal(err)
	}

	dir := filepath.Join(t.TempDir(), "networks")
	if _, err := supervisor.Start(supervisor.Options{Manifest: m, Dir: dir}); err == nil || !strings.Contains(err.Error(), "validator.Main") {
		t.Errorf("got %v", err)
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("files were created")
	}
}
