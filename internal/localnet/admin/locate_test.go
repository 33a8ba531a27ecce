package admin

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/posnet/posnet/internal/localnet/state"
)

// enterTree creates empty files in a new directory, which it returns. The working directory is then app/src in it.
func enterTree(t *testing.T, files ...string) (root string) {
	t.Helper()

	tree := fstest.MapFS{"app/src/main.go": {}}
	for _, file := range files {
		tree[file] = &fstest.MapFile{}
	}

	root = t.TempDir()
	if err := os.CopyFS(root, tree); err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Join(root, "app", "src"))
	t.Setenv(DirEnv, "")

	return root
}

func wantLocated(t *testing.T, want string) {
	t.Helper()

	if got := Locate("", false).Dir; filepath.Clean(got) != filepath.FromSlash(want) {
		t.Errorf("a command uses %s, want %s", got, want)
	}
}

func TestLocateStaysInTheProject(t *testing.T) {
	for name, tt := range map[string]struct {
		files []string // in addition to a network two levels above the working directory
		want  string
	}{
		"no project":              {nil, "../../.posnet"},
		"a git repository":        {[]string{"app/.git/HEAD"}, ".posnet"},
		"a git worktree":          {[]string{"app/.git"}, ".posnet"},
		"a manifest":              {[]string{"app/posnet.yaml"}, ".posnet"},
		"the root of the project": {[]string{".git/HEAD", "posnet.yaml"}, "../../.posnet"},
		"a nearer network":        {[]string{"app/.posnet/dev/genesis.json"}, "../.posnet"},
		"a start that has failed": {[]string{"app/.posnet/dev/" + state.MarkerFile}, "../../.posnet"},
	} {
		t.Run(name, func(t *testing.T) {
			enterTree(t, append(tt.files, ".posnet/dev/genesis.json")...)
			wantLocated(t, tt.want)
		})
	}
}

func TestOnlyAdviceUsesTheHomeDirectory(t *testing.T) {
	home := enterTree(t, ".posnet/dev/genesis.json")
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)

	wantLocated(t, ".posnet")
	if dir, isFound := ParentDir(); !isFound || dir != filepath.FromSlash("../../.posnet") {
		t.Errorf("the advice names %q", dir)
	}
}

func TestLocateStopsAtTheDirectoryOfAnotherUser(t *testing.T) {
	root := enterTree(t, ".posnet/dev/genesis.json")
	if err := os.Chown(filepath.Join(root, "app"), os.Geteuid()+1, -1); err != nil {
		t.Skipf("this user cannot make the change: %v", err)
	}

	wantLocated(t, ".posnet")
}

func TestLocatePrefersANamedDirectory(t *testing.T) {
	enterTree(t, ".posnet/dev/genesis.json")
	t.Setenv(DirEnv, "variable")

	wantLocated(t, "variable")
	if got := Locate("flag", true).Dir; got != "flag" {
		t.Errorf("with --dir, a command uses %s", got)
	}
}
