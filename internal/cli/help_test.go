package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/testkits/helptest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var (
	flagInHelp = regexp.MustCompile(`(?:^|[\s(\["])(--[a-z][-a-z0-9]*|-[a-z]\b)`)
	// commandInHelp matches a quoted command, which can be another one than that of the help.
	commandInHelp = regexp.MustCompile(`"((?:kubectl\s)?posnet\s[^"]+)"`)
	// commandInExample matches a command up to a comment, a redirection or a substitution.
	commandInExample = regexp.MustCompile(`(?m)(?:^ +|\| )((?:kubectl )?posnet [^#|<>$\n]+)`)
)

func forEachCommand(visit func(*cobra.Command)) {
	for _, root := range []*cobra.Command{newRoot("v1"), newPluginRoot("v1")} {
		walk(root, nil, func(cmd *cobra.Command, _ []string) { visit(cmd) })
	}
}

// hasFlag reports whether a command or one of its subcommands accepts a flag, such as -o or --output.
func hasFlag(cmd *cobra.Command, flag string) bool {
	cmd.InitDefaultHelpFlag() // it also merges the inherited flags

	name := strings.TrimLeft(flag, "-")
	if cmd.Flag(name) != nil || len(name) == 1 && cmd.Flags().ShorthandLookup(name) != nil {
		return true
	}
	return slices.ContainsFunc(cmd.Commands(), func(sub *cobra.Command) bool { return hasFlag(sub, flag) })
}

func checkFlagsExist(t *testing.T, helpOf, meant *cobra.Command, text string) {
	t.Helper()

	for _, match := range flagInHelp.FindAllStringSubmatch(text, -1) {
		if !hasFlag(meant, match[1]) {
			t.Errorf("the help of %s names %s, which %s rejects", helpOf.CommandPath(), match[1], meant.CommandPath())
		}
	}
}

// checkCommandLine checks that the command of a line and its flags exist.
func checkCommandLine(t *testing.T, helpOf *cobra.Command, line string) {
	t.Helper()

	line, _, _ = strings.Cut(line, " -- ")
	root, words := newRoot("v1"), strings.Fields(line)
	if words[0] == "kubectl" {
		root, words = newPluginRoot("v1"), words[1:]
	}

	meant, rest, err := root.Find(words[1:])
	if err != nil || meant.HasSubCommands() && len(rest) > 0 && !strings.HasPrefix(rest[0], "-") {
		t.Errorf("the help of %s names %q, which is no command", helpOf.CommandPath(), line)
		return
	}

	checkFlagsExist(t, helpOf, meant, line)
}

func helpText(cmd *cobra.Command) string {
	return strings.Join([]string{cmd.Use, cmd.Short, cmd.Long, cmd.LocalFlags().FlagUsages()}, "\n")
}

// commandLines returns the examples of a command without their comments, and the commands that its help quotes.
func commandLines(cmd *cobra.Command) (lines []string) {
	for line := range strings.Lines(cmd.Example) {
		line, _, _ = strings.Cut(line, " # ")
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}

	for _, match := range commandInHelp.FindAllStringSubmatch(helpText(cmd), -1) {
		lines = append(lines, strings.Join(strings.Fields(match[1]), " "))
	}
	return lines
}

// linesWithRows returns the command lines that the table runs or excuses.
func linesWithRows(t *testing.T) map[string]bool {
	table := helptest.Read(t)
	lines := map[string]bool{}
	for _, session := range table.Sessions {
		for _, row := range session.Rows {
			if row.Prints+row.Effect+row.Until == "" {
				t.Errorf("the row of %q checks no effect", row.Run)
			}
			for _, place := range session.Places {
				lines[session.Line(row, place)] = true
			}
		}
	}
	t.Logf("%d lines run, and %d do not", len(lines), len(table.NotRun))

	for line, reason := range table.NotRun {
		if lines[line] || reason == "" {
			t.Errorf("%q needs either a row or a reason", line)
		}
		lines[line] = true
	}
	return lines
}

// TestHelpExamples in cmd/posnet and in controllers runs the rows.
func TestEveryCommandLineInTheHelpHasARow(t *testing.T) {
	const file = "internal/testkits/helptest/examples.yaml"
	hasRow := linesWithRows(t)

	isInHelp := map[string]bool{}
	forEachCommand(func(cmd *cobra.Command) {
		for _, line := range commandLines(cmd) {
			isInHelp[line] = true
			if !hasRow[line] {
				t.Errorf("no test runs %q from the help of %s: add it to %s", line, cmd.CommandPath(), file)
			}
		}
	})

	for line := range hasRow {
		if !isInHelp[line] {
			t.Errorf("no help has %q: remove it from %s", line, file)
		}
	}
}

func TestHelpNamesOnlyWhatExists(t *testing.T) {
	suitetest.Long(t)

	forEachCommand(func(cmd *cobra.Command) {
		help := helpText(cmd)
		checkFlagsExist(t, cmd, cmd, commandInHelp.ReplaceAllString(help, ""))

		if strings.Contains(help, "docs/") {
			t.Errorf("the help of %s names a file that needs a clone: refer to posnet manual", cmd.CommandPath())
		}

		quoted := commandInHelp.FindAllStringSubmatch(help, -1)
		for _, match := range append(quoted, commandInExample.FindAllStringSubmatch(cmd.Example, -1)...) {
			checkCommandLine(t, cmd, match[1])
		}
	})
}

// An example of the plugin without "kubectl" would use a network on this host.
func TestEveryCommandHasAnExample(t *testing.T) {
	forEachCommand(func(cmd *cobra.Command) {
		if !cmd.HasSubCommands() && !strings.Contains(cmd.Example, cmd.CommandPath()) {
			t.Errorf("no example of %s runs this command", cmd.CommandPath())
		}
	})
}

// A help marks a required flag with "(required)", and no other with that word.
func TestOptionalFlagsDoNotSeemRequired(t *testing.T) {
	forEachCommand(func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if strings.HasPrefix(flag.Usage, "required") {
				t.Errorf("%s --%s seems to be required: %s", cmd.CommandPath(), flag.Name, flag.Usage)
			}
		})
	})
}
