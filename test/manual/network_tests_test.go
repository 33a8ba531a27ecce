package manual_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestNetworkTestCommands runs the commands of network-tests.md with the test that the page shows.
func TestNetworkTestCommands(t *testing.T) {
	t.Parallel()

	const page = docsDir + "network-tests.md"
	example, commands := yamlBlock.FindStringSubmatch(readText(t, page)), readCommands(t, page)
	if example == nil || len(commands) < 5 {
		t.Fatalf("%s lacks the test or commands", page)
	}

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	if err := os.WriteFile(filepath.Join(s.dir, "outage.yaml"), []byte(example[1]), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, c := range commands {
		checkOutput(t, c, s.execute(c.line))
	}

	for file, want := range map[string]string{"report.html": "no quorum", "report.xml": `<property name="replay"`} {
		if !strings.Contains(readText(t, filepath.Join(s.dir, file)), want) {
			t.Errorf("%s lacks %q", file, want)
		}
	}
}
