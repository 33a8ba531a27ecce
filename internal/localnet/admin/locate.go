package admin

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/localnet/state"
)

// DirEnv is the variable that replaces DefaultDir.
const DirEnv = "POSNET_DIR"

// StartDir returns the directory in which a network starts without --dir. Like git init, it ignores the parents.
func StartDir() string { return cmp.Or(os.Getenv(DirEnv), DefaultDir) }

// Locate returns the scope of a command that uses an existing network. flag is the value of --dir.
func Locate(flag string, hasFlag bool) Scope {
	usual := chooseDir(surroundings{flag: flag, hasFlag: hasFlag, variable: os.Getenv(DirEnv), path: readPath()})
	if parent, name, isNetwork := splitNetworkDir(usual.Dir); isNetwork {
		usual.Dir = parent
		usual.only = name
	}

	testDir, isInTest := TestDir()
	if !isInTest {
		return usual
	}

	var stored []storedNetwork
	for _, name := range Stored(usual.Dir) {
		stored = append(stored, readStored(usual.Dir, name))
	}
	return confine(usual, stored, testDir)
}

// TestDir returns the directory with the network of the test that runs this process. It is empty for a cluster.
func TestDir() (dir string, isInTest bool) { return os.LookupEnv(TestDirEnv) }

// ParentDir returns the nearest directory with networks above the working directory, even if it is too general for
// Locate, as ~/.posnet is. Only advice may use it.
func ParentDir() (dir string, isFound bool) {
	parent, isFound := findParent(readPath())

	return parent.dir, isFound
}

// ProjectManifest returns the path of the posnet.yaml in the working directory, or in the project that contains it.
func ProjectManifest() (path string, isFound bool) {
	project, isFound := findManifest(readPath())

	return filepath.Join(filepath.Dir(project.dir), DefaultManifest), isFound
}

// splitNetworkDir recognizes the directory of one network, which commands print, and returns its parent. If the user
// has started further networks inside it, it counts as their parent instead.
func splitNetworkDir(path string) (parent, name string, isNetwork bool) {
	if !isRegular(filepath.Join(path, state.MarkerFile)) || len(dirsWith(path, state.MarkerFile)) > 0 {
		return "", "", false
	}

	path = realPath(path)
	return ShortPath(filepath.Dir(path)), filepath.Base(path), true
}

// CheckStart returns an error if the command of a test would continue or replace a chain of the developer.
func CheckStart(dir string, hasFlag bool, name string) error {
	if _, isInTest := TestDir(); isInTest && !hasFlag && readStored(dir, name).isProtected() {
		return protectedError(dir, name)
	}
	return nil
}

// StartsForTest reports whether a network that this process is about to start will belong to the command of a test.
func StartsForTest(dir, name string) bool {
	_, isInTest := TestDir()

	return isInTest && !readStored(dir, name).isProtected()
}

func readStored(dir, name string) storedNetwork {
	start, _ := ReadStart(dir, name) // a network without it is the developer's

	return storedNetwork{name: name, hasChain: HasChain(dir, name), isStartedByTest: start.ByTest}
}

// readPath describes the working directory and its parents.
func readPath() (path []level) {
	for dir := realPath("."); ; dir = filepath.Dir(dir) {
		networks := filepath.Join(dir, DefaultDir)
		l := level{
			dir:         ShortPath(networks),
			hasManifest: exists(filepath.Join(dir, DefaultManifest)),
			isShared:    isShared(dir),
			isForeign:   belongsToOtherUser(dir) || belongsToOtherUser(networks),
		}
		l.isProject = l.hasManifest || exists(filepath.Join(dir, ".git"))
		l.hasNetworks = !l.isForeign && len(Started(networks)) > 0

		path = append(path, l)
		if l.isShared {
			return path
		}
	}
}

func isShared(dir string) bool {
	info, err := os.Stat(dir)
	if err != nil || info.Mode()&fs.ModeSticky != 0 {
		return true
	}

	home, _ := os.UserHomeDir() // without one, no directory is the same
	parent := filepath.Dir(dir) // the root is its own parent

	return slices.ContainsFunc([]string{home, os.TempDir(), parent}, func(other string) bool { return isSameFile(dir, other) })
}

func exists(path string) bool {
	_, err := os.Lstat(path)

	return err == nil
}

// realPath returns an absolute path without symbolic links, or the path itself if it does not exist.
func realPath(path string) string {
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil || filepath.IsAbs(resolved) {
		return cmp.Or(resolved, path)
	}

	working, err := os.Getwd()
	if err != nil {
		return path
	}
	return filepath.Join(realPath(working), resolved)
}

// ShortPath makes an absolute path relative to the working directory, if that is shorter. In a directory that the user
// has entered through a symbolic link, it avoids "..", on whose meaning programs disagree.
func ShortPath(path string) string {
	working := realPath(".")
	relative, err := filepath.Rel(working, path)
	if err != nil || len(relative) > len(path) {
		return path
	}

	if entered, _ := os.Getwd(); entered != working && strings.HasPrefix(relative, "..") {
		return path
	}
	return relative
}
