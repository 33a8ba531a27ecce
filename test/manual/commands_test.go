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
	"github.com/posnet/posnet/internal/testkits/programtest"
)

var (
	posnetLine = regexp.MustCompile(`(?m)^(?:make posnet && )?(?:bin/)?posnet (.+?)(?:\s+#.*)?$`)
	shellWord  = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)
)

// blockOrHeading matches a code block with its language and its content, or the start of a heading.
var blockOrHeading = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)```|^#")

// documentedCommand is a posnet command of a page.
type documentedCommand struct {
	line  string // without "posnet"
	shown string // its output, if the page has it
}

// readCommands returns the commands of a page.
func readCommands(t *testing.T, page string) []documentedCommand {
	t.Helper()

	return parseCommands(readText(t, page))
}

// parseCommands returns the commands of a text. In a console block, the output follows each "$ posnet". After an sh
// block, the next block of the section is the output of the last command, if it is a text block.
func parseCommands(text string) (commands []documentedCommand) {
	followsCommand := false
	for _, block := range blockOrHeading.FindAllStringSubmatch(text, -1) {
		language, content := block[1], block[2]

		switch {
		case language == "console" && strings.HasPrefix(content, "$ posnet "): // others may need a second program
			commands = append(commands, parseTranscript(content)...)
		case language == "sh":
			for _, line := range words(posnetLine, content) {
				commands = append(commands, documentedCommand{line: line})
			}
		case language == "text" && followsCommand:
			commands[len(commands)-1].shown = content
		}

		followsCommand = language == "sh" && posnetLine.MatchString(content)
	}

	return commands
}

// parseTranscript returns the posnet commands of a console block.
func parseTranscript(content string) (commands []documentedCommand) {
	for _, entry := range strings.Split("\n"+content, "\n$ ")[1:] {
		typed, shown, _ := strings.Cut(entry, "\n")
		if line := posnetLine.FindStringSubmatch(typed); line != nil {
			commands = append(commands, documentedCommand{line: line[1], shown: shown})
		}
	}

	return commands
}

// TestCommands runs the posnet commands of the README and of the first pages in their order, in a directory
// that has only the samples, and checks what they print. A network that would occupy the terminal runs in the
// background until the next "up". Apart from that, only addresses and the duration of the load differ from the text.
func TestCommands(t *testing.T) {
	t.Parallel()

	pages := map[string]int{
		"getting-started.md": 8, "teach.md": 1, "break.md": 1, "build.md": 1, "staking.md": 8, "node.md": 5, "pruning.md": 3,
		"cli.md": 4, "accounts.md": 5, "local-networks.md": 2,
	}
	for page, least := range pages {
		t.Run(filepath.Base(page), func(t *testing.T) {
			t.Parallel()

			dir := t.TempDir()
			if err := os.CopyFS(filepath.Join(dir, "config", "samples"), samples.Files); err != nil {
				t.Fatal(err)
			}
			runPage(t, page, readCommands(t, docsDir+page), dir, least)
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

	commands := readCommands(t, docsDir+"troubleshooting.md")
	if len(commands) == 0 {
		t.Error("troubleshooting.md has no commands")
	}
	for _, c := range commands {
		checkOutput(t, c, s.execute(c.line))
	}
}

// runPage runs the commands of a page, which must have at least so many.
func runPage(t *testing.T, page string, commands []documentedCommand, dir string, least int) {
	t.Helper()

	if len(commands) < least {
		t.Errorf("%s has %d posnet commands, want at least %d", page, len(commands), least)
	}

	s := &shell{t: t, program: buildPosnet(t), dir: dir}
	defer s.stopNetwork()

	for _, c := range commands {
		if !laggingQuery.MatchString(c.line) {
			checkOutput(t, c, s.execute(c.line))
			continue
		}

		await.NoError(t, "the output in "+page, func() error { return compareOutput(c, s.execute(c.line)) })
	}
}

// laggingQuery matches the commands that change nothing, and whose result can lag on a busy host: it depends on
// reports of peers, on an index, or on evidence that has yet to reach a block.
var laggingQuery = regexp.MustCompile(`^(status|history|delegations|events|logs|fault list)\b`)

// shell runs documented commands.
type shell struct {
	t            *testing.T
	program, dir string
	isRunning    bool // a network may run
}

// execute runs a command of a page, and returns its output.
func (s *shell) execute(line string) string {
	s.t.Helper()
	args := shellWord.FindAllString(line, -1)
	for i := range args {
		if quote := args[i][:1]; quote == "'" || quote == `"` {
			args[i] = strings.Trim(args[i], quote)
		}
	}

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

	if err := cmd.Run(); err != nil {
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
