package output

import (
	"encoding/json"
	"fmt"
	"io"
	"reflect"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
)

// Format is the value of --output: json, yaml, or empty for text. It prints only results of the type T, so the flag
// declares the output of its command. "make compat" compares that declaration with the releases.
type Format[T any] string

// AddFlag adds --output to a command, and checks it in the command's PreRunE.
func (f *Format[T]) AddFlag(cmd *cobra.Command) {
	cmd.Flags().VarP(f, "output", "o", "format of the result: json or yaml")
	cmd.PreRunE = func(*cobra.Command, []string) error { return usage.CheckOutput(*f, "", "json", "yaml") }
}

// Set implements pflag.Value.
func (f *Format[T]) Set(value string) error {
	*f = Format[T](value)
	return nil
}

// String implements pflag.Value.
func (f Format[T]) String() string { return string(f) }

// Type implements pflag.Value.
func (Format[T]) Type() string { return "string" }

// ResultTypes returns the types that the command can print.
func (Format[T]) ResultTypes() []reflect.Type { return alternatives(reflect.TypeFor[T]()) }

// Print prints the result of a command, or else the text with a final newline.
func (f Format[T]) Print(cmd *cobra.Command, result T, text string) error {
	if f != "" {
		return f.PrintObject(cmd.OutOrStdout(), result)
	}

	_, err := fmt.Fprintln(Escaping(cmd.OutOrStdout()), text)
	return err
}

// PrintObject prints a result as kubectl does, in JSON or YAML.
func (f Format[T]) PrintObject(out io.Writer, result T) error {
	return printObject(out, string(f), selectAlternative(result))
}

// PrintLine prints a result as one line of JSON.
func (Format[T]) PrintLine(out io.Writer, result T) error {
	return json.NewEncoder(out).Encode(selectAlternative(result))
}
