// Command commands writes docs/reference/commands.md from the help of posnet and of kubectl posnet, and
// docs/overview.md from the README. It runs in the root of the repository.
//
//	go run ./hack/commands      # "make manifests" runs this
//	go run ./hack/commands DIR  # writes the pages below DIR
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const (
	pageFile = "docs/reference/commands.md"

	localName  = "posnet"
	pluginName = "kubectl posnet"
)

func main() {
	flag.Parse()

	if err := generate(context.Background(), cmp.Or(flag.Arg(0), ".")); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func generate(ctx context.Context, out string) error {
	dir, err := os.MkdirTemp("", "posnet-commands-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // the system deletes temporary files later

	p := program{path: filepath.Join(dir, "posnet.exe")} // only Windows needs the extension
	if log, err := exec.CommandContext(ctx, "go", "build", "-o", p.path, "./cmd/posnet").CombinedOutput(); err != nil {
		return fmt.Errorf("build posnet: %w\n%s", err, log)
	}

	text, err := p.reference(ctx)
	if err != nil {
		return err
	}

	if err := writePage(filepath.Join(out, pageFile), text); err != nil {
		return err
	}

	readme, err := os.ReadFile(readmeFile)
	if err != nil {
		return err
	}
	return writePage(filepath.Join(out, overviewFile), overview(string(readme)))
}

func writePage(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text), 0o644)
}

// program is a build of cmd/posnet.
type program struct{ path string }

// reference returns the text of the page.
func (p program) reference(ctx context.Context) (string, error) {
	local, err := p.readCommands(ctx, localName, "")
	if err != nil {
		return "", err
	}

	plugin, err := p.readCommands(ctx, pluginName, "")
	if err != nil {
		return "", err
	}

	return render(local, plugin), nil
}

// readCommands returns a command of posnet or of kubectl posnet, followed by all commands below it.
func (p program) readCommands(ctx context.Context, name, path string) ([]*command, error) {
	c := &command{program: name, path: path}

	cmd := exec.CommandContext(ctx, p.path, strings.Fields(path+" --help")...)
	cmd.Args[0] = executableName(name) // the name of the process selects the commands
	cmd.Env = []string{}               // a variable such as POSNET_DIR changes the default of a flag
	cmd.Stderr = os.Stderr

	help, err := cmd.Output()
	if err == nil {
		err = c.parseHelp(string(help))
	}
	if err != nil {
		return nil, fmt.Errorf("%s --help: %w", c.name(), err)
	}

	commands := []*command{c}
	for _, group := range c.groups {
		for _, sub := range group.entries {
			below, err := p.readCommands(ctx, name, c.pathOf(sub))
			if err != nil {
				return nil, err
			}
			commands = append(commands, below...)
		}
	}

	return commands, nil
}

// executableName returns the name of a program's file, such as kubectl-posnet.
func executableName(program string) string { return strings.ReplaceAll(program, " ", "-") }
