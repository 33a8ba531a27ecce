package test

import (
	"os"
	"slices"
	"testing"

	"github.com/spf13/cobra"
)

func TestOnlyMissingPathsAreSplit(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"Shop, Inc", `the "new" shop`} {
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Skipf("the file system rejects the name: %v", err)
		}
	}

	var f Flags
	cmd := &cobra.Command{}
	f.AddFlags(cmd)
	err := cmd.ParseFlags([]string{"-f", "Shop, Inc", "-f", "a.yaml,b.yaml", "-f", `the "new" shop`, "-f", `"c,d.yaml"`, "-f", "-"})

	if want := []string{"Shop, Inc", "a.yaml", "b.yaml", `the "new" shop`, "c,d.yaml", "-"}; err != nil || !slices.Equal(f.Files, want) {
		t.Errorf("got %q, %v; want %q", f.Files, err, want)
	}
}
