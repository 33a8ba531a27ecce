// Package suitetest tells a test how the suite runs it: in which tier, and with which seed. It also makes the
// test cache see the files that other programs read for a test.
//
// Importing it isolates the tests from the host. They do not see the user's variables, such as POSNET_DIR, and the
// processes that they start end with the test binary, even if it panics or is killed.
//
// Call its functions in a test, not in TestMain or in the initializer of a variable. The test cache notices only
// the files and environment variables that are read while the tests run. Only RunWithProgram is meant for TestMain.
package suitetest

import (
	"flag"
	"hash/crc32"
	"os"
	"os/exec"
	"testing"
)

const (
	// FullVariable is the environment variable that selects the second tier if it is not empty.
	FullVariable = "POSNET_TEST_FULL"

	// fullPrefix begins the message of a test that leaves work to the second tier. hack/suite selects the tests of
	// that tier by it.
	fullPrefix = "runs in make test-full: "
)

func isFull() bool {
	return os.Getenv(FullVariable) != ""
}

// FullOnly skips a test unless the second tier runs. For a whole package, see secondtier.
func FullOnly(t testing.TB, reason string) {
	t.Helper()

	if !isFull() {
		t.Skip(fullPrefix + reason)
	}
}

// Long leaves a test to the merge check, which runs it with the sizes and the seed of the first tier. Use it for a
// simulation or a search that takes a third of a processor second or more, if a quicker test covers that kind of
// behavior. Any -run that matches the test runs it, too.
func Long(t testing.TB) {
	t.Helper()

	if !includesLongTests() {
		t.Skip(fullPrefix + "a long test, which -run also selects")
	}
}

// Sample is Long for a part of a test. It returns all cases where long tests run, and otherwise one in every stride
// cases, but at least one. The test's name decides on the first, so that subtests with similar lists try different ones.
func Sample[T any](t testing.TB, cases []T, stride int) []T {
	t.Helper()

	if includesLongTests() || len(cases) == 0 {
		return cases
	}
	t.Log(fullPrefix + "all cases, which -run also selects")

	var sample []T
	first := crc32.ChecksumIEEE([]byte(t.Name())) % uint32(min(stride, len(cases)))
	for i := int(first); i < len(cases); i += stride {
		sample = append(sample, cases[i])
	}
	return sample
}

func includesLongTests() bool {
	isSelected := flag.Lookup("test.run").Value.String() != ""

	return isSelected || isFull()
}

// ByTier returns quick in the first tier and full in the second, such as a number of seeds.
func ByTier[T any](t testing.TB, quick, full T) T {
	t.Helper()

	if isFull() {
		return full
	}

	t.Log(fullPrefix + "a larger size")
	return quick
}

// SkipMissing skips a test that needs a program which is not installed. In CI it fails the test, because CI installs
// all programs. The message names the program and how to install it.
func SkipMissing(t testing.TB, message string) {
	t.Helper()

	if os.Getenv("CI") == "true" {
		t.Fatal(message)
	}

	// The test cache would repeat the skip after the program is installed.
	if err := preventCaching(); err != nil {
		t.Logf("after the installation, run this test with -count=1: %v", err)
	}
	t.Skip(message)
}

// NeedProgram calls SkipMissing unless a program is in the PATH.
func NeedProgram(t testing.TB, name string) {
	t.Helper()

	if _, err := exec.LookPath(name); err != nil {
		SkipMissing(t, name+" is not in the PATH: install it")
	}
}
