package manual_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var (
	// sourceEdit matches a file, and the line that a page replaces in it.
	sourceEdit = regexp.MustCompile("`(\\S+\\.go)`:\n\n```diff\n-(.*)\n\\+(.*)\n```")
	// commandBlock matches a block of commands, and their output.
	commandBlock = regexp.MustCompile("```sh\n([^`]*)\n```\n\n```text\n([^`]*)\n```")
)

// TestOwnNode runs the commands of own-node.md. The edit is an overlay of the compiler, so that the sources stay
// unchanged.
func TestOwnNode(t *testing.T) {
	t.Parallel()

	text, err := os.ReadFile(docsDir + "own-node.md")
	if err != nil {
		t.Fatal(err)
	}
	edit := sourceEdit.FindStringSubmatch(string(text))
	blocks := commandBlock.FindAllStringSubmatch(string(text), -1)
	if edit == nil || len(blocks) < 4 || len(blocks) != strings.Count(string(text), "```sh") {
		t.Fatal("own-node.md lacks the edit, commands or their output")
	}

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	defer s.stopNetwork()
	if err := os.CopyFS(filepath.Join(s.dir, "config", "samples"), samples.Files); err != nil {
		t.Fatal(err)
	}
	overlay := writeOverlay(t, edit[1], edit[2], edit[3])

	for _, block := range blocks {
		var output string
		for line := range strings.SplitSeq(block[1], "\n") {
			switch command, isPosnet := strings.CutPrefix(line, "posnet "); {
			case line == "git restore "+edit[1]:
				overlay = ""
			case line == "go build -o bin/ ./cmd/node":
				buildNode(t, filepath.Join(s.dir, "bin")+"/", overlay)
			case !isPosnet:
				t.Fatalf("unknown command %q", line)
			case strings.HasPrefix(command, "test "):
				s.expectVerdict(command, block[2])
			default:
				output += s.execute(command)
			}
		}

		if !strings.Contains(block[1], "posnet test ") && !matchesShown(block[2], output) {
			t.Errorf("%s prints\n%s\nbut the page shows\n%s", block[1], output, block[2])
		}
	}
}

// A node with invalid proposals follows the chain, so that only its peers can report it.
func TestOwnNodeWithInvalidProposals(t *testing.T) {
	t.Parallel()

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	const line = "block.Header.Proof = proof"
	buildNode(t, s.dir, writeOverlay(t, "node/engine/proposer/builder.go", line, line+"; block.Header.State[0]++"))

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

// writeOverlay returns the path of an overlay that replaces a line of a file of the repository.
func writeOverlay(t *testing.T, file, before, after string) string {
	t.Helper()

	root, err := suitetest.Root()
	if err != nil {
		t.Fatal(err)
	}
	original := filepath.Join(root, file)
	source, err := os.ReadFile(original)
	if err != nil || strings.Count(string(source), before) != 1 {
		t.Fatalf("%s must have the line %q once: %v", file, before, err)
	}

	edited := filepath.Join(t.TempDir(), "edited.go")
	if err := os.WriteFile(edited, []byte(strings.Replace(string(source), before, after, 1)), 0o600); err != nil {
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
	out, err := posnet.Command(s.t.Context(), strings.Fields(command)...).CombinedOutput()

	want := strings.NewReplacer(" … ", " .*", "…", ".*").Replace(regexp.QuoteMeta(line))
	if !regexp.MustCompile("(?m)^"+want+"$").Match(out) || (err == nil) != strings.HasPrefix(line, "Passed") {
		s.t.Errorf("posnet %s: %v\n%s\nbut the page shows\n%s", command, err, out, line)
	}
}
