package manual_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const networkTestsPage = docsDir + "network-tests.md"

var (
	// exampleName matches the name of a test, which is also that of its file.
	exampleName = regexp.MustCompile(`metadata: \{name: (\w+)\}`)
	// stepFieldRow matches a table row that begins with a field of a step, and captures the YAML and the field's name.
	stepFieldRow = regexp.MustCompile("(?m)^\\| `((\\w+): [^`]+)` \\|")
	// scriptBlock matches a block of shell commands.
	scriptBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	// tableRowCells matches a row of a table, and captures it without the outer bars.
	tableRowCells = regexp.MustCompile(`(?m)^\| (.*) \|$`)
)

// TestNetworkTestCommands runs the commands of network-tests.md with the tests that the page shows.
func TestNetworkTestCommands(t *testing.T) {
	t.Parallel()

	examples, commands := words(yamlBlock, readText(t, networkTestsPage)), readCommands(t, networkTestsPage)
	if len(examples) == 0 || len(commands) < 5 {
		t.Fatalf("%s lacks tests or commands", networkTestsPage)
	}

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	for _, example := range examples {
		s.saveTest(example)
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

// TestComparisonOfSettings runs the loop of network-tests.md. The table must have exactly the figures that it prints.
func TestComparisonOfSettings(t *testing.T) {
	suitetest.NeedProgram(t, "jq")
	t.Parallel()

	_, section, _ := strings.Cut(readText(t, networkTestsPage), "\n## Compare settings\n")
	section, _, _ = strings.Cut(section, "\n## ")
	tests, scripts, rows := words(yamlBlock, section), words(scriptBlock, section), words(tableRowCells, section)
	if len(tests) != 1 || len(scripts) != 1 || len(rows) < 3 {
		t.Fatalf("the section needs a test, a script and a table:\n%s", section)
	}

	var want strings.Builder
	latencies := strings.Split(rows[0], " | ")[1:]
	for _, row := range rows[2:] {
		cells := strings.Split(row, " | ")
		for i, figure := range cells[1:] {
			fmt.Fprintln(&want, cells[0], latencies[i], figure)
		}
	}

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	s.saveTest(tests[0])

	cmd := programtest.Program{Path: "sh", Dir: s.dir, Env: programtest.Home(s.dir)}.Command(t.Context(), "-ec", scripts[0])
	cmd.Env = append(cmd.Env, "PATH="+filepath.Dir(s.program)+string(os.PathListSeparator)+os.Getenv("PATH"))
	var errs strings.Builder
	cmd.Stderr = &errs

	if got, err := cmd.Output(); err != nil || string(got) != want.String() {
		t.Errorf("the loop prints\n%s\nbut the table has\n%s\nerror: %v\n%s", got, &want, err, &errs)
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

			checkHolds := documentedCommand{
				line:  "test -f row.yaml -f quickstart.yaml --simulate",
				shown: "…\nHeld example " + name + " …\n…",
			}
			checkOutput(t, checkHolds, s.execute(checkHolds.line))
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
