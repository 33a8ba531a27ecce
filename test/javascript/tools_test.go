package javascript_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/version"
)

// oldestNode is the oldest version of Node that posnet supports.
const oldestNode = "26.2"

// missingTool returns what to install, or "" if the tests can run.
var missingTool = sync.OnceValue(findMissingTool)

func findMissingTool() string {
	const advice = "install Node " + oldestNode + " or later with npm"

	for _, program := range []string{"node", "npm"} {
		if _, err := exec.LookPath(program); err != nil {
			return program + " is missing: " + advice
		}
	}

	output, _ := run("", nil, "node", "--version") // the output of a failure is no version
	output = strings.TrimSpace(output)
	if v, err := version.ParseGeneric(output); err != nil || v.LessThan(version.MustParseGeneric(oldestNode)) {
		return fmt.Sprintf("node has the version %q: %s", output, advice)
	}

	if _, err := os.Stat(tool("jest")); err != nil {
		return `the npm packages of hack/page are missing: run "npm ci --prefix hack/page"`
	}

	return ""
}
