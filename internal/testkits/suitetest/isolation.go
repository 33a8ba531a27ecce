package suitetest

import (
	"crypto/rand"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// OwnerVariable marks the processes that a test binary has started, directly or not. Its value is unique to one run
// of the binary. A test that gives a program a new environment must pass this variable on.
const OwnerVariable = "POSNET_TEST_OWNER"

// suiteVariables are the variables with the prefix POSNET_ that are meant for the tests.
var suiteVariables = []string{FullVariable, SeedVariable, SearchVariable, "POSNET_TEST_LOG", "POSNET_PICTURES"}

// hostVariables are the user's other settings that would change a test.
var hostVariables = []string{
	"NO_COLOR",
	"KUBERNETES_SERVICE_HOST", "POD_NAMESPACE", "POD_APP_NAME", "POD_SERVICE_ACCOUNT", // posnet behaves differently in a pod
	"USE_EXISTING_CLUSTER", // envtest would write to the user's cluster
}

// init isolates each test binary that links this package, so that no TestMain can forget it.
func init() {
	// Some tests start their own binary as a node or as the posnet command, with variables of their choice.
	isStartedByTest := os.Getenv(OwnerVariable) != ""
	if isStartedByTest || !isOwnTest() {
		return
	}

	if err := isolate(); err != nil {
		panic(fmt.Errorf("isolate the tests from the host: %w", err))
	}
}

// isOwnTest reports whether this process is a test of posnet. The tests of users also link this package, through
// public kits such as internal/testkits/kubetest, and their environment must stay as it is.
func isOwnTest() bool {
	info, ok := debug.ReadBuildInfo()
	return testing.Testing() && ok && strings.HasPrefix(info.Path, module+"/")
}

// isolate hides the user's settings from the tests, and ties the processes that they start to this one.
func isolate() error {
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); isUserSetting(name) {
			if err := os.Unsetenv(name); err != nil {
				return err
			}
		}
	}

	owner := rand.Text()
	if err := startWatchdog(OwnerVariable + "=" + owner); err != nil {
		return err
	}
	return os.Setenv(OwnerVariable, owner) // only now, or the watchdog would kill itself
}

func isUserSetting(name string) bool {
	if strings.HasPrefix(name, "POSNET_") {
		return !slices.Contains(suiteVariables, name)
	}
	return slices.Contains(hostVariables, name)
}
