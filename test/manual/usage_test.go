package manual_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

var (
	// inlineCommand matches a command in the text, and blockCommand one in a code block.
	inlineCommand = regexp.MustCompile("`((?:kubectl )?posnet [^`]+)`")
	blockCommand  = regexp.MustCompile(`(?m)^(?:\$ )?((?:kubectl )?posnet [^#|\n]+)`)
	// substitution matches a command within another one, whose flags are its own.
	substitution = regexp.MustCompile(`\$\([^)]*\)`)

	commandName = regexp.MustCompile(`^[a-z]+$`)
	flagName    = regexp.MustCompile(`^--?[a-z][a-z0-9-]*`)
)

// TestUsage checks that the help lists all commands and flags that the pages name, also where no test runs them.
func TestUsage(t *testing.T) {
	t.Parallel()

	h := &helpTexts{dir: t.TempDir(), texts: map[string]string{}}
	for _, name := range []string{"posnet", "kubectl-posnet"} {
		if err := os.Symlink(buildPosnet(t), filepath.Join(h.dir, name)); err != nil {
			t.Fatal(err)
		}
	}

	for _, page := range repositoryFiles(t, ".md") {
		if filepath.Base(page) == "CHANGELOG.md" {
			continue // it names removed flags
		}

		prose, blocks := manualtest.Read(t, page).Split()
		commands := words(inlineCommand, prose)
		for _, block := range blocks {
			commands = append(commands, words(blockCommand, block.Code)...)
		}

		for _, command := range commands {
			line := substitution.ReplaceAllString(command, "VALUE")
			args := strings.Fields(strings.Replace(line, "kubectl posnet", "kubectl-posnet", 1))
			if word := h.unknownWord(t, args); word != "" {
				t.Errorf("%s has %q, but the help does not list %s", page, command, word)
			}
		}
	}
}

// helpTexts has the output of --help, by command.
type helpTexts struct {
	dir   string // has the programs
	texts map[string]string
}

func (h *helpTexts) get(t *testing.T, command []string) string {
	t.Helper()

	key := strings.Join(command, " ")
	if h.texts[key] == "" {
		program := programtest.Program{Path: filepath.Join(h.dir, command[0])}
		out, err := program.CombinedOutput(t.Context(), append(slices.Clone(command[1:]), "--help")...)
		if err != nil {
			t.Fatal(err)
		}
		h.texts[key] = out
	}

	return h.texts[key]
}

// unknownWord returns the first subcommand or flag that the help does not list, or "".
func (h *helpTexts) unknownWord(t *testing.T, args []string) string {
	t.Helper()

	depth := 1
	help := h.get(t, args[:depth])
	for depth < len(args) && commandName.MatchString(args[depth]) && strings.Contains(help, " [command]") {
		if !strings.Contains(help, "\n  "+args[depth]+" ") {
			return args[depth]
		}
		depth++
		help = h.get(t, args[:depth])
	}

	for _, arg := range args[depth:] {
		if arg == "--" {
			break
		}

		name := flagName.FindString(arg)
		if name != "" && !regexp.MustCompile(`(?m)^ +(-\w, )?`+name+`[ ,]`).MatchString(help) {
			return name
		}
	}

	return ""
}
