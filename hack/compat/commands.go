package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// programs is a directory with the programs of a tree.
type programs struct {
	dir   string
	helps map[string]helpResult // by command line
}

type helpResult struct {
	text string
	err  error
}

func newPrograms(dir string) *programs { return &programs{dir: dir, helps: map[string]helpResult{}} }

func (p *programs) path(name string) string { return filepath.Join(p.dir, name) }

func (p *programs) build(ctx context.Context, source string) error {
	for _, name := range []string{"posnet", "node", "operator"} {
		if err := p.copy(ctx, source, name); err != nil {
			return err
		}
	}
	return os.Link(p.path("posnet"), p.path("kubectl-posnet"))
}

// copy takes a program from the build cache. Unlike go build, go run links it only if it has changed.
func (p *programs) copy(ctx context.Context, source, name string) error {
	_, err := output(ctx, "go", "run", "-C", source, "-exec", "cp", "./cmd/"+name, p.path(name))
	return err
}

// help returns the help of a command such as "posnet key new". Cobra parses the flags, and runs nothing.
func (p *programs) help(ctx context.Context, command string, flags ...string) (string, error) {
	words := slices.Concat(strings.Fields(command), []string{"--help"}, flags)
	line := strings.Join(words, " ")

	result, exists := p.helps[line]
	if !exists {
		result.text, result.err = output(ctx, p.path(words[0]), words[1:]...)
		p.helps[line] = result
	}
	return result.text, result.err
}

// hasCommand reports whether a subcommand exists, even if it is hidden, deprecated or an alias. For any other word,
// Cobra fails or prints the help of the parent.
func (p *programs) hasCommand(ctx context.Context, command string) bool {
	last := strings.LastIndexByte(command, ' ')
	if last < 0 {
		return false
	}

	own, err := p.help(ctx, command)
	parent, parentErr := p.help(ctx, command[:last])
	return err == nil && parentErr == nil && own != parent
}

// hasFlag reports whether a command accepts a flag with a type of value, even if it is hidden or deprecated.
func (p *programs) hasFlag(ctx context.Context, command, flag, valueType string) bool {
	_, err := p.help(ctx, command, flag)
	isBoolean := err == nil
	if valueType == "" {
		return isBoolean
	}

	example := "1"
	switch {
	case valueType == "duration":
		example = "1s"
	case strings.HasPrefix(valueType, "string"):
		example = "text"
	}
	_, err = p.help(ctx, command, flag, example)
	return !isBoolean && err == nil
}

func (f features) addPrograms(ctx context.Context, bin *programs) error {
	commands := []string{"posnet", "kubectl-posnet", "node", "operator"}

	// This command is hidden, but the operator runs it in images of other releases.
	if bin.hasCommand(ctx, "node load") {
		commands = append(commands, "node load")
	}

	for _, command := range commands {
		if err := f.addCommand(ctx, bin, command); err != nil {
			return err
		}
	}
	return nil
}

var (
	// flagLine matches a line such as "  -o, --output string   format".
	flagLine = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)(?: (\S+))?  `)

	// commandLine matches a line such as "  up   Run a network", under any heading. It also matches other text.
	commandLine = regexp.MustCompile(`(?m)^  ([a-z][\w-]*) +[A-Z]`)
)

// addCommand adds a command with the flags and subcommands that its help lists.
func (f features) addCommand(ctx context.Context, bin *programs, command string) error {
	help, err := bin.help(ctx, command)
	if err != nil {
		return err
	}

	f["command "+command] = nil
	for _, match := range flagLine.FindAllStringSubmatch(help, -1) {
		if match[2] != "--help" {
			f["flag "+command+" "+match[2]] = attributes{"shorthand": match[1], "value": match[3]}
		}
	}

	for _, match := range commandLine.FindAllStringSubmatch(help, -1) {
		child := command + " " + match[1]
		if !bin.hasCommand(ctx, child) {
			continue
		}
		if err := f.addCommand(ctx, bin, child); err != nil {
			return err
		}
	}
	return nil
}

// addHidden adds the commands and flags of a release that the programs accept although no help lists them.
func (f features) addHidden(ctx context.Context, bin *programs, release features) {
	for name, old := range release {
		if _, listed := f[name]; listed {
			continue
		}

		kind, rest, _ := strings.Cut(name, " ")
		command, flag, _ := strings.Cut(rest, " --")
		switch {
		case kind == "command" && bin.hasCommand(ctx, command):
			f[name] = nil
		case kind == "flag" && bin.hasFlag(ctx, command, "--"+flag, old["value"]):
			f[name] = attributes{"value": old["value"]}
			if short := old["shorthand"]; short != "" && bin.hasFlag(ctx, command, short, old["value"]) {
				f[name]["shorthand"] = short
			}
		}
	}
}
