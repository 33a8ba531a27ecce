package manual_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
)

var (
	// shellCommand matches a line with its indented continuations.
	shellCommand = regexp.MustCompile(`(?m)^\S.*(?:\n .*)*`)
	assignment   = regexp.MustCompile(`^\w+=`)
	// chainQuery matches the commands that change nothing, and can come before their block on a busy host.
	chainQuery = regexp.MustCompile(`^posnet call( pool| blocks)+$`)
)

// TestDialogues runs the commands for the sample classroom with bash, Node and nc, and checks what they
// print. Only the ports differ from the text.
func TestDialogues(t *testing.T) {
	t.Parallel()
	suitetest.NeedProgram(t, "node")
	suitetest.NeedProgram(t, "nc")

	_, short := splitReadme(t)
	for name, page := range map[string]*manualtest.Page{"README": short, "manual": manualtest.Read(t, docsDir+"dialogues.md")} {
		t.Run(name, func(t *testing.T) { runDialogues(t, page) })
	}
}

func runDialogues(t *testing.T, page *manualtest.Page) {
	r := &dialogueReader{shell: shell{t: t, program: buildPosnet(t), dir: t.TempDir()}}
	defer r.stopNetwork()

	blocks := page.All()
	for len(blocks) > 0 {
		block := blocks[0]
		blocks = blocks[1:]

		switch {
		case block.Language == "console":
			r.runDialogue(block.Code)
		case block.Language == "sh" && block.Next != nil && block.Next.Language == "text":
			r.runScript(block.Code, block.Next.Code)
			blocks = blocks[1:]
		default:
			t.Fatalf("this block is neither a dialogue nor a script followed by its output:\n%s", block.Code)
		}
	}
}

// dialogueReader copies commands into a terminal.
type dialogueReader struct {
	shell
	assignments string // repeated before each command, because each gets a new bash
}

// runScript compares the output of all commands of an sh block with the one that the page shows.
func (r *dialogueReader) runScript(script, shown string) {
	r.t.Helper()

	commands := shellCommand.FindAllString(strings.ReplaceAll(script, "bin/posnet ", "posnet "), -1)
	last := commands[len(commands)-1]

	var earlier strings.Builder
	for _, command := range commands[:len(commands)-1] {
		earlier.WriteString(r.runCommand(command))
	}

	finish := func() error {
		output := withoutTransientNotes(earlier.String() + r.runCommand(last))
		if !matchesShown(shown, output) {
			return fmt.Errorf("%sprints\n%s\nbut the page shows\n%s", script, output, shown)
		}

		return nil
	}

	if chainQuery.MatchString(last) {
		await.NoError(r.t, "the output on the page", finish)
	} else if err := finish(); err != nil {
		r.t.Fatal(err)
	}
}

func (r *dialogueReader) runCommand(command string) (output string) {
	r.t.Helper()

	if strings.HasPrefix(command, "posnet up ") {
		return r.execute(strings.TrimPrefix(command, "posnet ")) // on free ports
	}
	if assignment.MatchString(command) {
		r.assignments += command + "\n"
		return ""
	}

	ctx, cancel := context.WithTimeout(r.t.Context(), await.Timeout)
	defer cancel()

	out, err := r.bash(ctx, command).CombinedOutput()
	if err != nil {
		r.t.Fatalf("%s: %v\n%s", command, err, out)
	}

	return string(out)
}

// runDialogue starts the command of a console block, and ends it after the last line of the block.
func (r *dialogueReader) runDialogue(transcript string) {
	r.t.Helper()

	ctx, cancel := context.WithTimeout(r.t.Context(), await.Timeout)
	defer cancel()

	command, dialogue, _ := strings.Cut(strings.TrimPrefix(transcript, "$ "), "\n")
	cmd := r.bash(ctx, command)
	cmd.Stderr = r.t.Output()

	keyboard, err := cmd.StdinPipe()
	if err != nil {
		r.t.Fatal(err)
	}
	screen, err := cmd.StdoutPipe()
	if err != nil {
		r.t.Fatal(err)
	}

	if err := cmd.Start(); err != nil {
		r.t.Fatal(err)
	}
	defer func() {
		cancel()
		_ = cmd.Wait() // it reports the kill
	}()

	playDialogue(r.t, dialogue, screen, keyboard)
}

// bash prepares a command with the ports of the running network. With exec, the end of ctx kills the command itself.
func (r *dialogueReader) bash(ctx context.Context, command string) *exec.Cmd {
	r.t.Helper()

	var alice struct{ Listen config.Listen }
	file := filepath.Join(r.dir, ".posnet", "classroom", "alice", "config.json")
	if err := json.Unmarshal([]byte(readText(r.t, file)), &alice); err != nil {
		r.t.Fatal(err)
	}

	ports := strings.NewReplacer(
		"localhost:9000", strings.Replace(alice.Listen.API, "127.0.0.1:", "localhost:", 1),
		"localhost 9090", strings.Replace(alice.Listen.Console, "127.0.0.1:", "localhost ", 1),
	)
	path := "PATH=" + filepath.Dir(r.program) + string(os.PathListSeparator) + os.Getenv("PATH")
	bash := programtest.Program{Path: "bash", Dir: r.dir, Env: append(programtest.Home(r.dir), path)}

	return bash.Command(ctx, "-c", r.assignments+"exec "+ports.Replace(command))
}
