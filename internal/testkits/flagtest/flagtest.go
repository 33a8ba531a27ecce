// Package flagtest checks what the flags of all programs have in common.
package flagtest

import (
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

	var check func(cmd *cobra.Command, path []string)
	check = func(cmd *cobra.Command, path []string) {
		checkFlag := func(flag *pflag.Flag) {
			for _, args := range emptyArguments(flag) {
				// With --help, a command that accepts the value does nothing.
				line := slices.Concat(path, args, []string{"--help"})
				err := run(line)

				isRefused := err != nil && strings.Contains(err.Error(), "--"+flag.Name)
				if isRefused == slices.Contains(exceptions, flag.Name) {
					t.Errorf("%s %q: got the error %v", root.Name(), line, err)
				}
			}
		}
		cmd.LocalFlags().VisitAll(checkFlag)
		cmd.InheritedFlags().VisitAll(checkFlag)

		for _, child := range cmd.Commands() {
			check(child, append(slices.Clone(path), child.Name()))
		}
	}
	check(root, nil)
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
