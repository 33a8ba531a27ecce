package manual_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

const networkTestsPage = docsDir + "network-tests.md"

var (
	// exampleName matches the name of a test, which is also that of its file.
	exampleName = regexp.MustCompile(`metadata: \{name: (\w+)\}`)
	// stepFieldRow matches a table row that begins with a field of a step, and captures the YAML and the field's name.
	stepFieldRow = regexp.MustCompile("(?m)^\\| `((\\w+): [^`]+)` \\|")
)

// TestNetworkTestCommands runs the commands of network-tests.md with the tests that the page shows.
func TestNetworkTestCommands(t *testing.T) {
	t.Parallel()

	page := manualtest.Read(t, networkTestsPage)
	commands := page.PosnetCommands()
	if len(commands) < 5 {
		t.Fatalf("%s lacks commands", networkTestsPage)
	}

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	for _, example := range page.Blocks("yaml", manifestStart) {
		s.saveTest(example.Code)
	}

	for _, c := range commands {
		checkOutput(t, c, s.execute(c.Line))
	}

	for file, want := range map[string]string{"report.html": "no quorum", "report.xml": `<property name="replay"`} {
		if !strings.Contains(readText(t, filepath.Join(s.dir, file)), want) {
			t.Errorf("%s lacks %q", file, want)
		}
	}
}

func TestExperiments(t *testing.T) {
	t.Parallel()
	runExperiments(t, docsDir+"experiments.md")
}

func TestRegions(t *testing.T) {
	t.Parallel()
	runExperiments(t, docsDir+"regions.md")
}

func TestBandwidth(t *testing.T) {
	t.Parallel()
	runExperiments(t, docsDir+"bandwidth.md")
}

// runExperiments runs the commands of a page. A seed determines each number, so the tables must be exact.
func runExperiments(t *testing.T, path string) {
	t.Helper()

	page := manualtest.Parse(t, path, strings.ReplaceAll(readText(t, path), " \\\n   ", ""))
	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	for _, example := range page.Blocks("yaml", manifestStart) {
		s.saveTest(example.Code)
	}

	commands := page.PosnetCommands()
	if len(commands) < 3 {
		t.Fatalf("%s lacks commands", path)
	}

	for _, c := range commands {
		if !strings.Contains(c.Line, "--simulate") {
			continue // processes take minutes, and their numbers vary
		}

		s.expectLines(c.Line, c.Shown)
	}
}

// expectLines runs a command, which must print each line that a page shows. A line can end early with "…".
func (s *shell) expectLines(command, shown string) {
	s.t.Helper()

	s.mayFail = strings.Contains(shown, "\nFailed: ")
	output := s.execute(command)
	for line := range strings.Lines(shown) {
		if !strings.Contains(output, strings.TrimSuffix(line, "…\n")) {
			s.t.Errorf("posnet %s does not print\n%s\nbut\n%s", command, line, output)
		}
	}
}

// A reader of "Change a rule" has the stock posnet in the PATH, with which a failure of the own build would pass.
func TestReplayRunsTheProgramThatPrintedIt(t *testing.T) {
	t.Parallel()

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	s.saveTest(strings.Replace(fmt.Sprintf(oneStepTest, "until: blocks > 0"), "quickstart", "dev", 1))
	if err := os.WriteFile(filepath.Join(s.dir, "posnet"), []byte("#!/bin/sh\nexit 1\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	for dir, want := range map[string]string{s.dir: s.program, filepath.Dir(s.program): "posnet"} {
		program := programtest.Program{Path: s.program, Dir: s.dir, Env: append(programtest.Home(s.dir), "PATH="+dir)}
		if report := program.MustRun(t, "test", "-f", "row.yaml", "--simulate", "-o", "json"); !strings.Contains(report, `"`+want+" test ") {
			t.Errorf("with %s in the PATH, the replay command does not run %s:\n%s", dir, want, report)
		}
	}
}

// oneStepTest is a test with a placeholder for a field of its step.
const oneStepTest = `apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: row}
spec:
  network: quickstart
  load: {rate: 5}
  steps:
    - name: example
      %s
`

// TestStepFields pastes each fault and condition from the tables of network-tests.md into a step, and simulates it.
func TestStepFields(t *testing.T) {
	t.Parallel()

	rows := stepFieldRow.FindAllStringSubmatch(readText(t, networkTestsPage), -1)
	if len(rows) == 0 {
		t.Fatalf("%s has no table with fields of a step", networkTestsPage)
	}

	for _, row := range rows {
		field, name := row[1], row[2]

		t.Run(name, func(t *testing.T) {
			s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
			s.execute("init quickstart -f quickstart.yaml")
			s.saveTest(fmt.Sprintf(oneStepTest, field))

			checkHolds := manualtest.Command{
				Line:  "test -f row.yaml -f quickstart.yaml --simulate",
				Shown: "…\nHeld example " + name + " …\n…",
			}
			checkOutput(t, checkHolds, s.execute(checkHolds.Line))
		})
	}
}

// saveTest writes a PosTest to NAME.yaml.
func (s *shell) saveTest(manifest string) {
	s.t.Helper()

	name := exampleName.FindStringSubmatch(manifest)
	if name == nil {
		s.t.Fatalf("this test has no name:\n%s", manifest)
	}

	if err := os.WriteFile(filepath.Join(s.dir, name[1]+".yaml"), []byte(manifest), 0o600); err != nil {
		s.t.Fatal(err)
	}
}
