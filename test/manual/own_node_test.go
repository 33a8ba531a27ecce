package manual_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// sourceEdit is a line that a page replaces in a file of the repository.
type sourceEdit struct{ file, before, after string }

var changedLine = regexp.MustCompile(`^-(.*)\n\+(.*)\n$`)

func sourceEdits(t *testing.T, page *manualtest.Page) (edits []sourceEdit) {
	t.Helper()

	for _, block := range page.Files("diff") {
		lines := changedLine.FindStringSubmatch(block.Code)
		if lines == nil {
			t.Fatalf("the edit of %s must replace one line", block.File())
		}
		edits = append(edits, sourceEdit{block.File(), lines[1], lines[2]})
	}

	return edits
}

// TestOwnNode runs the commands of own-node.md. The edit is an overlay of the compiler, so that the sources stay
// unchanged.
func TestOwnNode(t *testing.T) {
	t.Parallel()

	page := manualtest.Read(t, docsDir+"own-node.md")
	edit, examples := sourceEdits(t, page)[0], page.Examples("")
	if len(examples) < 4 || len(examples) != len(page.Blocks("sh", "")) {
		t.Fatal("own-node.md lacks commands or their output")
	}

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	defer s.stopNetwork()
	if err := os.CopyFS(filepath.Join(s.dir, "config", "samples"), samples.Files); err != nil {
		t.Fatal(err)
	}
	overlay := writeOverlay(t, edit)

	for _, example := range examples {
		var output string
		for line := range strings.SplitSeq(strings.TrimSpace(example.Script), "\n") {
			switch command, isPosnet := strings.CutPrefix(line, "posnet "); {
			case line == "git restore "+edit.file:
				overlay = ""
			case line == "go build -o bin/ ./cmd/node":
				buildNode(t, filepath.Join(s.dir, "bin")+"/", overlay)
			case !isPosnet:
				t.Fatalf("unknown command %q", line)
			case strings.HasPrefix(command, "test "):
				s.expectVerdict(command, example.Shown)
			default:
				output += s.execute(command)
			}
		}

		if !strings.Contains(example.Script, "posnet test ") && !matchesShown(example.Shown, output) {
			t.Errorf("%s prints\n%s\nbut the page shows\n%s", example.Script, output, example.Shown)
		}
	}
}

// A node with invalid proposals follows the chain, so that only its peers can report it.
func TestOwnNodeWithInvalidProposals(t *testing.T) {
	t.Parallel()

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	const line = "block.Header.Proof = proof"
	buildNode(t, s.dir, writeOverlay(t, sourceEdit{"node/engine/proposer/builder.go", line, line + "; block.Header.State[0]++"}))

	const files = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: fast}
spec:
  validators: [{name: alice, stake: 7}, {name: dave, stake: 3}]
  builder: {when: "true"}
  consensus: {minBlockInterval: 100ms}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: turns}
spec: {network: fast, steps: [{name: turns, until: "missed.dave >= 5"}]}
`
	if err := os.WriteFile(filepath.Join(s.dir, "posnet.yaml"), []byte(files), 0o600); err != nil {
		t.Fatal(err)
	}

	s.expectVerdict("test --node dave=node",
		`Failed: step "turns": dave has proposed a block that is invalid for alice: … wrong state digest…`)
}

// writeOverlay returns the path of an overlay of the compiler.
func writeOverlay(t *testing.T, edit sourceEdit) string {
	t.Helper()

	root, err := suitetest.Root()
	if err != nil {
		t.Fatal(err)
	}
	original := filepath.Join(root, edit.file)
	source, err := os.ReadFile(original)
	if err != nil || strings.Count(string(source), edit.before) != 1 {
		t.Fatalf("%s must have the line %q once: %v", edit.file, edit.before, err)
	}

	edited := filepath.Join(t.TempDir(), "edited.go")
	if err := os.WriteFile(edited, []byte(strings.Replace(string(source), edit.before, edit.after, 1)), 0o600); err != nil {
		t.Fatal(err)
	}

	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{original: edited}})
	if err == nil {
		err = os.WriteFile(edited+".json", overlay, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}

	return edited + ".json"
}

func buildNode(t *testing.T, dir, overlay string) {
	t.Helper()
	programtest.Program{Path: "go"}.MustRun(t, "build", "-overlay="+overlay, "-o", dir, repositoryDir+"cmd/node")
}

// expectVerdict runs a test that prints a line, in which … stands for any text.
func (s *shell) expectVerdict(command, line string) {
	s.t.Helper()

	posnet := programtest.Program{Path: s.program, Dir: s.dir, Env: []string{"TMPDIR=" + s.dir}} // a failed test keeps its logs
	out, err := posnet.Command(s.t.Context(), manualtest.Words(s.t, command)...).CombinedOutput()

	want := strings.NewReplacer(" … ", " .*", "…", ".*").Replace(regexp.QuoteMeta(strings.TrimSpace(line)))
	if !regexp.MustCompile("(?m)^"+want+"$").Match(out) || (err == nil) != strings.HasPrefix(line, "Passed") {
		s.t.Errorf("posnet %s: %v\n%s\nbut the page shows\n%s", command, err, out, line)
	}
}
