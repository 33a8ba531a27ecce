package manual_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// goTranscripts returns the blocks of commands that run Go programs, with their output.
func goTranscripts(page *manualtest.Page) []manualtest.Block {
	return page.Select("transcript with go run", func(b manualtest.Block) bool {
		return b.Language == "console" && strings.Contains(b.Code, "go run ")
	})
}

// TestGoApplications runs the poll and the notary of build.md. The other programs are tested in test/page,
// test/javascript and examples/python.
func TestGoApplications(t *testing.T) {
	t.Parallel()
	suitetest.DependOnSources(t)

	page := manualtest.Read(t, docsDir+"build.md")
	program, transcripts := page.First("go", ""), goTranscripts(page)
	if len(transcripts) < 2 {
		t.Fatal("build.md lacks the poll or the notary")
	}

	dev, err := manifest.Load(repositoryDir + "config/samples/dev.yaml")
	if err != nil {
		t.Fatal(err)
	}
	network := inprocess.Start(t, topologytest.New(dev), 0)
	address := network.Nodes[0].Addresses().API
	id := network.Genesis.Network().String()

	dir := t.TempDir()
	poll := filepath.Join(dir, "poll.go")
	os.WriteFile(poll, []byte(program.Code), 0o600)
	for _, source := range []string{poll, repositoryDir + "examples/notary"} {
		if out, err := exec.Command("go", "build", "-o", dir, source).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", source, err, out)
		}
	}

	commands := strings.NewReplacer("go run poll.go", "./poll", "go run ./examples/notary", "./notary", "ID", id)
	placeholders := strings.NewReplacer("ID", id, "HEIGHT", `\d+`, "TIME", `\S+`)
	for _, transcript := range transcripts {
		for _, step := range transcript.Transcript() {
			cmd := exec.CommandContext(t.Context(), "sh", "-c", commands.Replace(step.Line)+" || echo exit status $?")
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "POSNET_URL="+address)

			out, err := cmd.CombinedOutput()
			if !regexp.MustCompile("^" + placeholders.Replace(regexp.QuoteMeta(step.Shown)) + "$").Match(out) {
				t.Fatalf("%s prints %q, %v; want %q", step.Line, out, err, step.Shown)
			}
		}
	}

	// The first program must also work on an old network, which has pruned its first blocks.
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "poll"), "tea")
	cmd.Env = append(os.Environ(), "POSNET_URL="+inprocess.StartPruned(t, topologytest.New(dev)).Nodes[0].Addresses().API)
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != "tea 1\n" {
		t.Errorf("on a pruned chain, the poll prints %q, %v", out, err)
	}
}
