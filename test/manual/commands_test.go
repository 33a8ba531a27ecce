package manual_test

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

// TestCommands runs the posnet commands of the README and of the first pages in their order, in a directory
// that has only the samples, and checks what they print. A network that would occupy the terminal runs in the
// background until the next "up". Apart from that, only addresses and the duration of the load differ from the text.
func TestCommands(t *testing.T) {
	t.Parallel()

	pages := map[string]int{
		"getting-started.md": 14, "teach.md": 1, "break.md": 1, "build.md": 1, "staking.md": 8, "node.md": 5, "pruning.md": 3,
		"cli.md": 4, "accounts.md": 5, "local-networks.md": 2,
	}
	for page, least := range pages {
		t.Run(filepath.Base(page), func(t *testing.T) {
			t.Parallel()

			dir := t.TempDir()
			if err := os.CopyFS(filepath.Join(dir, "config", "samples"), samples.Files); err != nil {
				t.Fatal(err)
			}
			runPage(t, page, manualtest.Read(t, docsDir+page).PosnetCommands(), dir, least)
		})
	}
}

// TestTroubleshootingCommands runs them on a network with one block.
func TestTroubleshootingCommands(t *testing.T) {
	t.Parallel()

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	defer s.stopNetwork()
	s.execute("up")
	s.execute("send --from dev0 --to dev1 1")

	for _, c := range manualtest.Read(t, docsDir+"troubleshooting.md").PosnetCommands() {
		checkOutput(t, c, s.execute(c.Line))
	}
}

// runPage runs the commands of a page, which must have at least so many.
func runPage(t *testing.T, page string, commands []manualtest.Command, dir string, least int) {
	t.Helper()

	if len(commands) < least {
		t.Errorf("%s has %d posnet commands, want at least %d", page, len(commands), least)
	}

	s := &shell{t: t, program: buildPosnet(t), dir: dir}
	defer s.stopNetwork()

	for _, c := range commands {
		s.mayFail = shownFailure.MatchString(c.Shown)
		if !laggingQuery.MatchString(c.Line) {
			checkOutput(t, c, s.execute(c.Line))
			continue
		}

		await.NoError(t, "the output in "+page, func() error { return compareOutput(c, s.execute(c.Line)) })
	}
}

var shownFailure = regexp.MustCompile(`(?m)^(Failed|Error): `)

// laggingQuery matches the commands that change nothing, and whose result can lag on a busy host: it depends on
// reports of peers, on an index, or on evidence that has yet to reach a block.
var laggingQuery = regexp.MustCompile(`^(status|history|delegations|events|logs|fault list)\b`)

// shell runs documented commands.
type shell struct {
	t            *testing.T
	program, dir string
	isRunning    bool // a network may run
	mayFail      bool // the page shows a failed test or an error
}

// execute runs a command of a page, and returns its output.
func (s *shell) execute(line string) string {
	s.t.Helper()
	args := manualtest.Words(s.t, line)

	switch args[0] {
	case "load":
		args = append(args, "--for", "1s")
	case "up":
		s.stopNetwork()

		flags := []string{"--host=127.0.0.1", "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0"}
		end := slices.Index(args, "--")
		if end < 0 {
			end = len(args)
			s.isRunning = true
		} else if args[end+1] == "posnet" {
			args[end+1] = s.program
		}
		if s.isRunning {
			flags = append(flags, "--detach")
		}
		args = slices.Insert(args, end, flags...)
	}

	return addedFlags.ReplaceAllString(s.run(args...), "")
}

// addedFlags matches the flags that execute adds to posnet up, where advice repeats them.
var addedFlags = regexp.MustCompile(` --host 127\.0\.0\.1( --\w+-port 0)+`)

// run returns what posnet prints on the terminal. The arguments may end with "> FILE".
func (s *shell) run(args ...string) string {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), await.Timeout)
	defer cancel()

	var out strings.Builder
	var stdout io.Writer = &out
	if i := slices.Index(args, ">"); i >= 0 {
		file, err := os.Create(filepath.Join(s.dir, args[i+1]))
		if err != nil {
			s.t.Fatal(err)
		}
		defer file.Close()

		stdout = file
		args = args[:i]
	}

	cmd := programtest.Program{Path: s.program, Dir: s.dir, Env: programtest.Home(s.dir)}.Command(ctx, args...)
	cmd.Stdout = stdout
	cmd.Stderr = &out

	err := cmd.Run()
	isShownFailure := s.mayFail && cmd.ProcessState.ExitCode() > 0
	if err != nil && !isShownFailure {
		s.t.Fatalf("posnet %s: %v\n%s", strings.Join(args, " "), err, out.String())
	}

	return out.String()
}

func (s *shell) stopNetwork() {
	if s.isRunning {
		s.isRunning = false
		s.run("down")
	}
}
