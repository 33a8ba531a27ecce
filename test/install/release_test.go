// Package install_test builds a release for this host, and installs its files as a user without Go would.
package install_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const (
	hostPlatform = runtime.GOOS + "/" + runtime.GOARCH
	pureWheel    = "posnet_client-" + release.Version + "-py3-none-any.whl"
	npmClient    = "posnet-client-" + release.Version + ".tgz"
	npmUniversal = "posnet-universal-" + release.Version + ".tgz"
	archiveDir   = "posnet_" + release.Version + "_" + runtime.GOOS + "_" + runtime.GOARCH
)

// packageNames has the platform in the names of a wheel and of an npm package.
type packageNames struct{ wheelTag, npmPlatform string }

var platforms = map[string]packageNames{
	"linux/amd64":   {"manylinux_2_17_x86_64.musllinux_1_1_x86_64", "linux-x64"},
	"linux/arm64":   {"manylinux_2_17_aarch64.musllinux_1_1_aarch64", "linux-arm64"},
	"darwin/amd64":  {"macosx_13_0_x86_64", "darwin-x64"},
	"darwin/arm64":  {"macosx_13_0_arm64", "darwin-arm64"},
	"windows/amd64": {"win_amd64", "win32-x64"},
	"windows/arm64": {"win_arm64", "win32-arm64"},
}

func (n packageNames) wheel() string {
	return "posnet_client-" + release.Version + "-py3-none-" + n.wheelTag + ".whl"
}

func (n packageNames) npmPackage() string {
	return "posnet-" + n.npmPlatform + "-" + release.Version + ".tgz"
}

// checkout is a copy of the repository, so that the test leaves a developer's dist alone.
type checkout struct{ shell }

func TestRelease(t *testing.T) {
	suitetest.FullOnly(t, "a release, installed with pip and npm")
	suitetest.DependOnSources(t)

	c := newCheckout(t)

	// Without the profile, the compiler finds all packages in the build cache.
	c.mustRun(t, "make", "release", "PLATFORMS="+hostPlatform, "VERSION="+release.Version, keepNodeModules)

	t.Run("files", c.testFiles)
	t.Run("archive", c.testArchive)
	t.Run("wheel", c.testWheel)
	t.Run("npm", c.testNPM)
	t.Run("other platforms", func(t *testing.T) {
		c.testOtherPlatforms(t)
		c.testUniversal(t)
	})

	t.Run("unknown platform", func(t *testing.T) {
		c.mustFail(t, `unknown platform "windows"`, "make", "platform-wheels", "PLATFORMS=windows")
		c.mustFail(t, "PLATFORMS is required", "make", "platform-wheels")
		c.mustFail(t, "usage:", "node", "hack/page/pack.mjs", release.Version, t.TempDir(), "windows", "LICENSE")
	})
}

// keepNodeModules keeps make from running "npm ci" on the packages that the copy shares with the repository.
const keepNodeModules = "NODE_MODULES="

func newCheckout(t *testing.T) checkout {
	root, err := suitetest.Root()
	check(t, err)
	needTools(t, root)

	source := shell{dir: root, env: os.Environ()}
	c := checkout{shell{dir: t.TempDir(), env: append(os.Environ(), "MAKEFLAGS=")}}
	source.mustRun(t, "git", "clone", "--shared", "--no-checkout", ".", c.dir)

	// The copy includes uncommitted changes. With -trimpath, it shares the build cache with the repository.
	files := source.mustRun(t, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	for file := range strings.SplitSeq(strings.TrimSuffix(files, "\x00"), "\x00") {
		content, err := os.ReadFile(filepath.Join(root, file))
		if os.IsNotExist(err) {
			continue // deleted, but not yet committed
		}
		check(t, err)
		writeFile(t, filepath.Join(c.dir, file), string(content))
	}

	const nodeModules = "hack/page/node_modules"
	check(t, os.Symlink(filepath.Join(root, nodeModules), filepath.Join(c.dir, nodeModules)))

	return c
}

func needTools(t *testing.T, root string) {
	for _, program := range []string{"git", "node", "npm"} {
		suitetest.NeedProgram(t, program)
	}

	if out, err := exec.Command("bash", filepath.Join(root, "hack/python.sh"), "true").CombinedOutput(); err != nil {
		suitetest.SkipMissing(t, strings.TrimSpace(string(out)))
	}
	if _, err := os.Stat(filepath.Join(root, "hack/page/node_modules/esbuild")); err != nil {
		suitetest.SkipMissing(t, `the npm packages of hack/page are missing: run "npm ci --prefix hack/page"`)
	}
}

// released returns the path of a file of the release.
func (c checkout) released(name string) string { return filepath.Join(c.dir, "dist/release", name) }

func (c checkout) testFiles(t *testing.T) {
	host := platforms[hostPlatform]
	want := []string{
		archiveDir + ".tar.gz", host.wheel(), host.npmPackage(), pureWheel, npmClient, npmUniversal,
		"posnet_" + release.Version + ".sbom.json",
	}

	checksums := readFile(t, c.released("checksums.txt"))
	for _, name := range want {
		line := fmt.Sprintf("%x  %s\n", sha256.Sum256([]byte(readFile(t, c.released(name)))), name)
		if !strings.Contains(checksums, line) {
			t.Errorf("checksums.txt lacks the line %q", line)
		}
	}

	entries, err := os.ReadDir(c.released(""))
	check(t, err)
	for _, entry := range entries {
		if entry.Name() != "checksums.txt" && !slices.Contains(want, entry.Name()) {
			t.Errorf("a release for %s has the file %s", hostPlatform, entry.Name())
		}
	}
}

func (c checkout) testArchive(t *testing.T) {
	t.Parallel()
	user := newUser(t, "tar", "gzip")

	user.mustRun(t, "tar", "-xzf", c.released(archiveDir+".tar.gz"))
	user.withPath(filepath.Join(user.dir, archiveDir)).sendTransfer(t, "posnet")

	checkLicenses(t, filepath.Join(user.dir, archiveDir))

	for _, name := range []string{"README.md", "README.zh-CN.md"} {
		readme := filepath.Join(user.dir, archiveDir, name)
		followLinks(t, readme)
		user.runReadme(t, readme)
	}
}
