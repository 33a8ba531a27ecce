package manual_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestGoTestExample runs the Go tests of test-in-go.md in a module of their own, with the program in the PATH.
func TestGoTestExample(t *testing.T) {
	t.Parallel()
	suitetest.DependOnSources(t)

	dir := t.TempDir()
	root, err := filepath.Abs(repositoryDir)
	if err != nil {
		t.Fatal(err)
	}

	// With the requirements of posnet, the module needs no download.
	module := strings.Replace(readText(t, repositoryDir+"go.mod"), "module github.com/posnet/posnet", "module shop", 1) +
		"\nrequire github.com/posnet/posnet v0.0.0\nreplace github.com/posnet/posnet => " + root + "\n"
	os.WriteFile(filepath.Join(dir, "go.mod"), []byte(module), 0o600)
	os.WriteFile(filepath.Join(dir, "go.sum"), []byte(readText(t, repositoryDir+"go.sum")), 0o600)
	for i, block := range manualtest.Read(t, docsDir+"test-in-go.md").Blocks("go", "") {
		os.WriteFile(filepath.Join(dir, fmt.Sprintf("example%d_test.go", i)), []byte(block.Code), 0o600)
	}
	if err := os.Symlink(buildPosnet(t), filepath.Join(dir, "posnet")); err != nil {
		t.Fatal(err)
	}

	cmd := exec.CommandContext(t.Context(), "go", "test", "-v", "-vet=off")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "PATH="+dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: TestPayment") {
		t.Errorf("%v\n%s", err, out)
	}
}
