package cli

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/testkits/freeport"
)

var (
	// flagsInUsage matches the flags in a usage line. What remains are the positional arguments.
	flagsInUsage = regexp.MustCompile(`\[?--?[a-z]+ [A-Z]+(\.\.\.)?\]?`)
	// pathInHelp matches the help of a flag whose value is a path.
	pathInHelp = regexp.MustCompile(`^files\b|(?i)\b(file|director(y|ies)|path|posnet program)\b`)
	// choicesInHelp matches the help of a flag that lists its values.
	choicesInHelp = regexp.MustCompile(`: ([a-z]+(?:(?:, | or )[a-z]+)+)$`)
)

// Each command completes its arguments and the values of its flags, and offers files only for a path.
// No network runs and kubectl is missing, which completion must not report. cmd/posnet has scripts with networks.
func TestEveryCommandCompletes(t *testing.T) {
	home := isolate(t)

	for _, newProgram := range []func(string) *cobra.Command{newRoot, newPluginRoot} {
		walk(newProgram("v1"), nil, func(cmd *cobra.Command, path []string) {
			complete := func(words ...string) ([]string, bool) {
				return completeWords(t, newProgram("v1"), slices.Concat(path, words))
			}

			checkArguments(t, cmd, complete)
			cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) { checkFlag(t, cmd, flag, complete) })
		})
	}

	if written, err := os.ReadDir(home); err != nil || len(written) > 0 {
		t.Errorf("completion has written %v (error: %v)", written, err)
	}
}

// completer returns the candidates for the last word, and whether the shell adds files or directories.
type completer func(words ...string) (candidates []string, hasPaths bool)

func checkArguments(t *testing.T, cmd *cobra.Command, complete completer) {
	t.Helper()

	arguments := strings.Fields(flagsInUsage.ReplaceAllString(cmd.Use, ""))[1:]
	if len(arguments) > 0 && cmd.ValidArgsFunction == nil {
		t.Errorf("%s does not complete %s: set ValidArgsFunction", cmd.CommandPath(), arguments)
	}

	isPath := slices.Contains(arguments, "[SOURCE]")
	if _, hasPaths := complete(""); hasPaths != isPath {
		t.Errorf("%s offers paths for its first argument: %t, want %t", cmd.CommandPath(), hasPaths, isPath)
	}

	isPath = strings.Contains(cmd.Use, "-- COMMAND")
	if _, hasPaths := complete("--", "first", ""); hasPaths != isPath {
		t.Errorf("%s offers paths for its second argument: %t, want %t", cmd.CommandPath(), hasPaths, isPath)
	}
}

func checkFlag(t *testing.T, cmd *cobra.Command, flag *pflag.Flag, complete completer) {
	t.Helper()
	if flag.NoOptDefVal != "" || flag.Hidden {
		return
	}

	candidates, hasPaths := complete("--"+flag.Name, "")
	if isPath := pathInHelp.MatchString(flag.Usage); hasPaths != isPath {
		t.Errorf("%s --%s offers paths: %t, but its help is %q", cmd.CommandPath(), flag.Name, hasPaths, flag.Usage)
	}

	if match := choicesInHelp.FindStringSubmatch(flag.Usage); match != nil {
		choices := strings.Split(strings.ReplaceAll(match[1], " or ", ", "), ", ")
		if !slices.Equal(candidates, choices) {
			t.Errorf("%s --%s offers %q, want %q", cmd.CommandPath(), flag.Name, candidates, choices)
		}
	}
}

// isolate leaves commands an empty directory, which it returns, no programs and no node.
func isolate(t *testing.T) string {
	t.Helper()

	ports, err := freeport.Allocate(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)
	t.Setenv("POSNET_URL", ports.Address(0))

	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{"XDG_CONFIG_HOME", "HOME", "AppData", "PATH", "POSNET_DIR"} {
		t.Setenv(name, dir)
	}
	return dir
}

func walk(cmd *cobra.Command, path []string, visit func(*cobra.Command, []string)) {
	visit(cmd, path)
	for _, sub := range cmd.Commands() {
		if !sub.Hidden { // only posnet itself runs it
			walk(sub, append(slices.Clone(path), sub.Name()), visit)
		}
	}
}

// completeWords requests a completion as a shell does.
func completeWords(t *testing.T, root *cobra.Command, words []string) (candidates []string, hasPaths bool) {
	t.Helper()

	var out, errs strings.Builder
	root.SetArgs(append([]string{cobra.ShellCompNoDescRequestCmd}, words...))
	root.SetOut(&out)
	root.SetErr(&errs)
	if err := execute(t.Context(), root); err != nil || strings.Count(errs.String(), "\n") != 1 { // cobra names the directive
		t.Fatalf("completion of %q: %v: %s", words, err, errs.String())
	}

	lines := strings.Fields(out.String())
	last := len(lines) - 1
	directive, err := strconv.Atoi(strings.TrimPrefix(lines[last], ":"))
	if err != nil {
		t.Fatalf("completion of %q: %v", words, err)
	}
	return lines[:last], cobra.ShellCompDirective(directive)&cobra.ShellCompDirectiveNoFileComp == 0
}
