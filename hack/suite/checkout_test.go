package main

import (
	"go/version"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func gitLines(t *testing.T, args ...string) []string {
	t.Helper()

	out, err := job{dir: root}.command(t.Context(), "git", args...).Output()
	check(t, err)
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

func TestNoModuleNeedsANewerGoThanTheReadme(t *testing.T) {
	readme, err := os.ReadFile(filepath.Join(root, "README.md"))
	check(t, err)
	oldest := "go" + string(regexp.MustCompile(`Go (1\.\d+)`).FindSubmatch(readme)[1]) + ".0"

	directive := regexp.MustCompile(`(?m)^(?:go |toolchain go)(\S+)`)
	for _, path := range gitLines(t, "ls-files", "*go.mod") {
		text, err := os.ReadFile(filepath.Join(root, path))
		check(t, err)

		for _, match := range directive.FindAllStringSubmatch(string(text), -1) {
			if version.Compare("go"+match[1], oldest) > 0 {
				t.Errorf("%s has %q, but the README allows %s", path, match[0], oldest)
			}
		}
	}
}

func TestDependabotListsEveryModule(t *testing.T) {
	config, err := os.ReadFile(filepath.Join(root, ".github", "dependabot.yml"))
	check(t, err)

	for _, file := range gitLines(t, "ls-files", "*go.mod", "*package.json", ":!*/testdata/*") {
		if dir := path.Dir("/" + file); !strings.Contains(string(config), " - "+dir+"\n") {
			t.Errorf("%s gets no updates: add %s to .github/dependabot.yml", file, dir)
		}
	}
}

func TestGitForWindowsChecksOutTheSameBytes(t *testing.T) {
	unix, windows := t.TempDir()+"/", t.TempDir()+"/"
	gitLines(t, "-c", "core.autocrlf=false", "checkout-index", "--all", "--prefix", unix)
	gitLines(t, "-c", "core.autocrlf=true", "checkout-index", "--all", "--prefix", windows)

	if out, err := exec.Command("diff", "-rq", unix, windows).CombinedOutput(); err != nil {
		t.Errorf("set the line ends of these files in .gitattributes (%v):\n%.1000s", err, out)
	}
}

func TestToolThatCannotBeBuiltIsReported(t *testing.T) {
	stubs := t.TempDir()
	for _, name := range []string{"go", "micromamba"} {
		const script = "#!/bin/sh\n[ \"$1\" = env ] && exit\necho 'no route to the proxy' >&2\nexit 1\n"
		check(t, os.WriteFile(filepath.Join(stubs, name), []byte(script), 0o700))
	}
	host := job{dir: root, env: []string{"PATH=" + stubs + ":" + os.Getenv("PATH"), "XDG_CACHE_HOME=" + stubs, "LC_ALL=C", "MAKEFLAGS="}}

	// Only the line of make itself may follow the reason.
	want := regexp.MustCompile(`no route to the proxy\ncannot build the tool [\w-]+: .*\nmake.*\n$`)
	for _, target := range []string{"verify", "manifests", "chart-tools", "lint-workflows"} {
		out, err := host.command(t.Context(), "make", "--silent", "--no-print-directory", "GO=go", target).CombinedOutput()
		if err == nil || !want.Match(out) {
			t.Errorf("make %s: got %v and:\n%s", target, err, out)
		}
	}
}
