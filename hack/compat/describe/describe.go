// Package describe lists the commands, flags and JSON output of a Cobra program. The check links it into its own
// copies of the programs, so it may import only what their module requires.
package describe

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Features contains attributes by names such as "flag posnet up --dir".
type Features map[string]map[string]string

// Print prints the features of programs as JSON, and returns an exit code.
func Print(roots ...*cobra.Command) int {
	f, err := Programs(roots...)
	if err := errors.Join(err, json.NewEncoder(os.Stdout).Encode(f)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

// Programs returns the features of programs, including aliases and those that are hidden or deprecated.
func Programs(roots ...*cobra.Command) (Features, error) {
	f := Features{}

	var err error
	for _, root := range roots {
		root.InitDefaultHelpCmd()
		root.InitDefaultCompletionCmd()
		root.InitDefaultVersionFlag()
		err = errors.Join(err, f.addCommand(root.Name(), root))
	}
	return f, err
}

func (f Features) addCommand(name string, cmd *cobra.Command) error {
	f["command "+name] = nil

	addFlag := func(flag *pflag.Flag) { f["flag "+name+" --"+flag.Name] = flagAttributes(flag) }
	cmd.InheritedFlags().VisitAll(addFlag)
	cmd.LocalFlags().VisitAll(addFlag)

	var err error
	if flag := cmd.Flag("output"); flag != nil {
		err = f.addOutput(name, flag)
	}

	for _, child := range cmd.Commands() {
		for _, word := range append([]string{child.Name()}, child.Aliases...) {
			err = errors.Join(err, f.addCommand(name+" "+word, child))
		}
	}
	return err
}

// flagAttributes describes a flag as its help does.
func flagAttributes(flag *pflag.Flag) map[string]string {
	value, _ := pflag.UnquoteUsage(flag)
	if value != "" && flag.NoOptDefVal != "" {
		value += "[=" + flag.NoOptDefVal + "]"
	}

	attributes := map[string]string{"value": value}
	if flag.Shorthand != "" {
		attributes["shorthand"] = "-" + flag.Shorthand
	}
	return attributes
}

// addOutput adds the fields of all results that the flag --output declares.
func (f Features) addOutput(command string, flag *pflag.Flag) error {
	format, ok := flag.Value.(interface{ ResultTypes() []reflect.Type })
	if !ok {
		return fmt.Errorf("%s does not declare its result: make --output an output.Format", command)
	}

	s := shape{}
	for _, t := range format.ResultTypes() {
		s.addType("", t, nil)
	}

	for path, kinds := range s {
		path = "." + strings.TrimPrefix(path, ".")
		if slices.Contains(kinds, unknown) {
			return fmt.Errorf("cannot derive %s of %s -o json: print a struct with concrete types", path, command)
		}

		slices.Sort(kinds)
		f["output "+command+" "+path] = map[string]string{"json": strings.Join(kinds, ",")}
	}
	return nil
}
