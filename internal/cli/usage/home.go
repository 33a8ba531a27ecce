package usage

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// A shell expands "~" only at the start of a word without quotes, so not in --dir=~/chains. posnet would create a directory of
// that name, and a user who removes it with "rm -r ~" loses the home directory. So this file expands it in all paths.

// pathFlags are the flags whose value is a path, a list of paths, or a pattern for paths.
var pathFlags = slices.Concat(fileFlags, []string{"dir", "each", "webhook-cert-dir"})

// ExpandHome replaces the first element of a path with the home directory, if it is "~".
func ExpandHome(path string) (string, error) {
	if first, _, _ := strings.Cut(filepath.ToSlash(path), "/"); first != "~" {
		return path, nil
	}

	home, err := os.UserHomeDir()
	if err != nil {
		return "", Errorf("cannot expand ~ in %.80q: %w: write the full path", path, err)
	}
	return home + path[len("~"):], nil
}

// ExpandHomeInVariable expands the path in an environment variable, for this process and its children.
func ExpandHomeInVariable(name string) error {
	path, err := ExpandHome(os.Getenv(name))
	if err != nil || path == "" {
		return err
	}

	return os.Setenv(name, path)
}

// expandHomeInCommands expands the paths in the flags and arguments of a command, and of all commands below it.
func expandHomeInCommands(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if slices.Contains(pathFlags, flag.Name) && strings.HasPrefix(flag.Value.Type(), "string") {
			flag.Value = pathValue{Value: flag.Value, hasName: flag.Name == "node"}
		}
	})

	if check := cmd.Args; check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) (err error) {
			if i, exists := findPathArgument(cmd, args); exists {
				if args[i], err = ExpandHome(args[i]); err != nil { // cobra runs the command with the same slice
					return err
				}
			}
			return check(cmd, args)
		}
	}

	for _, child := range cmd.Commands() {
		expandHomeInCommands(child)
	}
}

// findPathArgument returns the index of the argument that the usage line calls SOURCE or COMMAND. Only that command knows
// which of its own arguments are paths.
func findPathArgument(cmd *cobra.Command, args []string) (index int, exists bool) {
	switch {
	case strings.Contains(cmd.Use, "[SOURCE]"):
		index = 0
	case strings.Contains(cmd.Use, "-- COMMAND"):
		index = cmd.ArgsLenAtDash()
	default:
		return 0, false
	}

	return index, index >= 0 && index < len(args)
}

// pathValue is the value of a flag with a path, or with a list of paths. It expands them while the flags are parsed, so that
// completions see the result, too.
type pathValue struct {
	pflag.Value
	hasName bool // each value is NAME=PATH
}

// Set implements pflag.Value.
func (v pathValue) Set(text string) error {
	text, err := v.expand(text)
	if err != nil {
		return err
	}
	if err := v.Value.Set(text); err != nil {
		return err
	}

	// A list can have found further paths after commas.
	list, isList := v.Value.(pflag.SliceValue)
	if !isList {
		return nil
	}

	paths := list.GetSlice()
	for i, path := range paths {
		if paths[i], err = v.expand(path); err != nil {
			return err
		}
	}
	return list.Replace(paths)
}

func (v pathValue) expand(text string) (string, error) {
	start := 0
	if v.hasName {
		start = strings.Index(text, "=") + 1
	}

	path, err := ExpandHome(text[start:])
	return text[:start] + path, err
}
