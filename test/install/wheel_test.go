package install_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/basics/release"
)

func (c checkout) testWheel(t *testing.T) {
	t.Parallel()
	user := newUser(t)
	user.copyTestdata(t, "start.py", "test_transfer.py")
	python := c.newEnvironment(t, user)
	wheel := c.released(platforms[hostPlatform].wheel())

	// The pure wheel has no program.
	user.mustRun(t, python, "-m", "pip", "install", c.released(pureWheel))
	user.mustFail(t, "install the wheel for your platform", python, "start.py")
	user.mustFail(t, "with pip install --force-reinstall", python, "-m", "posnet", "up")
	user.mustRun(t, python, "-m", "pip", "install", "--force-reinstall", "--no-deps", wheel) // the test is offline
	user.mustRun(t, python, "-m", "posnet", "--version")
	user.mustRun(t, python, "-m", "pip", "uninstall", "--yes", "posnet-client")

	// "pip install --target" records a wrong path for the program.
	user.mustRun(t, python, "-m", "pip", "install", "--no-deps", "--target", "target", wheel)
	user.mustRun(t, "PYTHONPATH=target", python, "start.py")
	checkLicenses(t, filepath.Join(user.dir, "target", "posnet_client-"+release.Version+".dist-info", "licenses"))
	followLinks(t, filepath.Join(user.dir, "target", "posnet_client-"+release.Version+".dist-info", "METADATA"))

	// Of the two wheels in the release, pip prefers that for the platform.
	user.mustRun(t, python, "-m", "pip", "install", "--find-links", c.released(""), "posnet-client")
	user.withPath(filepath.Dir(python)).sendTransfer(t, "posnet")

	// From here on, the environment is not activated.
	user.mustFail(t, "posnet", "posnet", "--version")
	user.sendTransfer(t, python, "-m", "posnet")
	user.mustRun(t, python, "-m", "pytest", "test_transfer.py")
	user.checkPrecedence(t, python, "start.py")

	check(t, os.Chmod(filepath.Join(filepath.Dir(python), "posnet"), 0o644))
	user.mustFail(t, "make that file executable", python, "start.py")
	user.mustFail(t, "make that file executable", python, "-m", "posnet", "up")
}

// newEnvironment creates a virtual environment in a user's directory, and returns the path of its interpreter.
func (c checkout) newEnvironment(t *testing.T, user shell) string {
	dir := filepath.Join(user.dir, "venv")
	script, err := filepath.Abs("testdata/environment.py")
	check(t, err)

	c.mustRun(t, "bash", "hack/python.sh", "python3", script, dir)
	return filepath.Join(dir, "bin", "python")
}
