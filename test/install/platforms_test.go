package install_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/release"
)

// testOtherPlatforms packs a small file in place of the programs, which would take minutes to compile. pip and npm
// must refuse each package on this host, and install its command if they are overruled.
func (c checkout) testOtherPlatforms(t *testing.T) {
	t.Parallel()
	user := newProject(t)
	python := c.newEnvironment(t, user)

	for platform, names := range platforms {
		if platform == hostPlatform {
			continue
		}

		t.Run(strings.ReplaceAll(platform, "/", "-"), func(t *testing.T) {
			program := filepath.Join(t.TempDir(), "program")
			writeFile(t, program, platform)

			c.mustRun(t, "RELEASE_VERSION="+release.Version, "RELEASE_DATE=2026-01-01T00:00:00Z",
				"bin/artifacts", "wheel", platform, program)
			c.mustRun(t, "node", "hack/page/pack.mjs", release.Version, "dist/extra", platform, program)

			command := "posnet"
			if strings.HasPrefix(platform, "windows/") {
				command += ".exe"
			}

			wheel, target := filepath.Join(c.dir, "dist/extra", names.wheel()), t.TempDir()
			tag, _, _ := strings.Cut(names.wheelTag, ".")
			user.mustFail(t, "not a supported wheel", python, "-m", "pip", "install", wheel)
			user.mustRun(t, python, "-m", "pip", "install", "--no-deps", "--platform", tag, "--target", target, wheel)

			archive, project := filepath.Join(c.dir, "dist/extra", names.npmPackage()), newProject(t)
			project.mustFail(t, "EBADPLATFORM", "npm", "install", archive)
			project.mustRun(t, "npm", "install", "--force", archive)

			for _, path := range []string{
				filepath.Join(target, "bin", command),
				filepath.Join(project.dir, "node_modules", "posnet-"+names.npmPlatform, command),
				filepath.Join(project.dir, "node_modules", ".bin", "posnet"),
			} {
				if got := readFile(t, path); got != platform {
					t.Errorf("%s contains %q, want %q", path, got, platform)
				}
			}
		})
	}
}
