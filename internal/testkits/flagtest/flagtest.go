// Package flagtest checks what the flags of all programs have in common.
package flagtest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// CheckEmptyValues gives each flag of each command an empty value, and expects an error that names the flag. run executes
// the program as its main function does. The flags in exceptions must accept the value.
func CheckEmptyValues(t *testing.T, root *cobra.Command, run func(args []string) error, exceptions ...string) {
	t.Helper()

	visitFlags(root, nil, func(path []string, flag *pflag.Flag) {
		for _, args := range emptyArguments(flag) {
			// With --help, a command that accepts the value does nothing.
			line := slices.Concat(path, args, []string{"--help"})
			err := run(line)

			isRefused := err != nil && strings.Contains(err.Error(), "--"+flag.Name)
			if isRefused == slices.Contains(exceptions, flag.Name) {
				t.Errorf("%s %q: got the error %v", root.Name(), line, err)
			}
		}
	})
}

// CheckHomePaths gives each string flag of each command a path that begins with "~/". The flags in texts must keep it, and all
// others must expand it. root must be ready to run.
func CheckHomePaths(t *testing.T, root *cobra.Command, texts ...string) {
	t.Helper()

	const home = "/home/Doe, Jane"
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)

	visitFlags(root, nil, func(path []string, flag *pflag.Flag) {
		if !strings.HasPrefix(flag.Value.Type(), "string") {
			return
		}

		value := "~/a"
		switch {
		case flag.Value.Type() == "stringSlice":
			value = "a,~/a"
		case strings.Contains(flag.Usage, "NAME=PATH"):
			value = "dave=~/a"
		}

		err := flag.Value.Set(value)
		isExpanded := err == nil && strings.Contains(flag.Value.String(), home+"/a")
		if isExpanded == slices.Contains(texts, flag.Name) {
			t.Errorf("%s %q --%s=%s: got %q and the error %v", root.Name(), path, flag.Name, value, flag.Value, err)
		}
	})
}

// CheckIntegers checks that each integer flag of each command reads decimal digits, and no others. root must be ready to run.
func CheckIntegers(t *testing.T, root *cobra.Command) {
	t.Helper()

	const refused = "an error"
	values := map[string]string{
		"0": "0", "00": "0", "7": "7", "010": "10", "08": "8", "0100": "100", "1_000": "1000", "0_10": "10",
		"0x10": refused, "0b10": refused, "0o10": refused, "00x10": refused, "0-1": refused,
	}

	visitFlags(root, nil, func(path []string, flag *pflag.Flag) {
		kind := flag.Value.Type()
		if !strings.Contains(kind, "int") {
			return
		}

		cases := maps.Clone(values)
		if strings.HasPrefix(kind, "int") {
			cases["-010"] = "-10"
		}

		for text, want := range cases {
			got := refused
			if flag.Value.Set(text) == nil {
				got = flag.Value.String()
			}
			if got != want {
				t.Errorf("%s %q --%s=%s: got %s, want %s", root.Name(), path, flag.Name, text, got, want)
			}
		}
	})
}

// visitFlags calls visit with each flag of a command and of those below it. path has the words that select a command.
func visitFlags(cmd *cobra.Command, path []string, visit func(path []string, flag *pflag.Flag)) {
	for _, flags := range []*pflag.FlagSet{cmd.LocalFlags(), cmd.InheritedFlags()} {
		flags.VisitAll(func(flag *pflag.Flag) { visit(path, flag) })
	}

	for _, child := range cmd.Commands() {
		visitFlags(child, append(slices.Clone(path), child.Name()), visit)
	}
}

// emptyArguments returns the ways in which an unset variable can reach a flag.
func emptyArguments(flag *pflag.Flag) [][]string {
	empty := "--" + flag.Name + "="
	repeated := []string{empty + "a", empty}

	switch flag.Value.Type() {
	case "stringArray":
		return [][]string{{empty}, repeated}
	case "stringSlice":
		return [][]string{{empty}, repeated, {empty + "a,"}}
	}
	return [][]string{{empty}}
}
