package install_test

import (
	"path/filepath"
	"strings"
	"testing"
)

func (c checkout) testNPM(t *testing.T) {
	t.Parallel()
	user := newProject(t)
	user.copyTestdata(t, "start.cjs", "transfer.mjs")
	host := platforms[hostPlatform]

	// The client installs alone, and has no program.
	user.mustRun(t, "npm", "install", c.released(npmClient))
	user.mustFail(t, "install the file posnet-"+host.npmPlatform, "node", "start.cjs")
	followLinks(t, filepath.Join(user.dir, "node_modules", "posnet-client", "README.md"))

	user.mustRun(t, "npm", "install", c.released(host.npmPackage()))
	user.sendTransfer(t, "npx", "posnet")
	user.mustRun(t, "npx", "posnet", "manual", "getting-started")
	checkLicenses(t, filepath.Join(user.dir, "node_modules", "posnet-"+host.npmPlatform))

	if lock := readFile(t, filepath.Join(user.dir, "package-lock.json")); strings.Contains(lock, "hasInstallScript") {
		t.Errorf("a package has an install script:\n%s", lock)
	}

	// Unlike npx and npm test, node does not add the package's command to the PATH.
	elsewhere := shell{dir: t.TempDir(), env: user.env}
	elsewhere.mustRun(t, "node", filepath.Join(user.dir, "transfer.mjs"))
	elsewhere.mustRun(t, "node", "--no-experimental-require-module", filepath.Join(user.dir, "start.cjs"))
	user.checkPrecedence(t, "node", "start.cjs")

	// Jest has a module system of its own.
	user.copyTestdata(t, "jest.test.cjs")
	user.mustRun(t, "node", filepath.Join(c.dir, "hack/page/node_modules/.bin/jest"), "--testMatch=**/jest.test.cjs")
}

// newProject returns a user with Node in an empty project.
func newProject(t *testing.T) shell {
	user := newUser(t, "node", "npm", "npx")
	writeFile(t, filepath.Join(user.dir, "package.json"), "{}")

	return user
}
