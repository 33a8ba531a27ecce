package python_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// environmentTests start many processes, and some need libraries that only the newest set has.
const environmentTests = "test_environments.py"

// testLibraries runs the tests that depend on Python or its libraries with each set of versions in hack/python.sh.
func (in installation) testLibraries(t *testing.T) {
	suitetest.FullOnly(t, "installs other versions of Python")
	t.Parallel()

	for _, set := range []string{"oldest", "newest", "newest-python"} {
		t.Run(set, func(t *testing.T) {
			in.fetchLibraries(t, set)
			env := []string{"PYTHON_LIBRARIES=" + set}

			report := in.pytest(t, env, in.testFile(environmentTests), in.testFile("test_addresses.py"), in.testFile("test_vectors.py"),
				in.testFile("test_other_tests.py"))
			t.Log(report)

			if set == "newest" && strings.Contains(report, " skipped") {
				t.Error("a test was skipped: add its library to the newest set in hack/python.sh")
			}
		})
	}
}

// fetchLibraries installs a set of versions of hack/python.sh, or skips the test.
func (in installation) fetchLibraries(t *testing.T, set string) {
	fetch := exec.CommandContext(t.Context(), "bash", filepath.Join(in.root, "hack/python.sh"), "true")
	fetch.Env = append(fetch.Environ(), "PYTHON_LIBRARIES="+set)
	if out, err := fetch.CombinedOutput(); err != nil {
		suitetest.SkipMissing(t, strings.TrimSpace(string(out)))
	}
}
