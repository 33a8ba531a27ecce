package usage

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// mayBeEmpty lists the flags that refuseEmptyFlags leaves alone.
var mayBeEmpty = []string{
	"cursor",    // the first page, so that a loop needs no special case
	"namespace", // that of the context, as in kubectl
	"data",      // no data, for a script with an optional reference
}

// refuseEmptyFlags makes an empty value an error in the flags of a program. The unset variable of a script would
// otherwise count as no flag, or as a value such as the host "", which means all addresses.
//
// The check is part of parsing, because afterwards a list no longer shows that one of its flags was empty.
func refuseEmptyFlags(root *cobra.Command) {
	wrapStringFlags(root)

	explain := root.FlagErrorFunc()
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if empty, isEmpty := errors.AsType[usageError](err); isEmpty {
			return empty
		}
		return explain(cmd, err)
	})
}

func wrapStringFlags(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if !strings.HasPrefix(flag.Value.Type(), "string") || slices.Contains(mayBeEmpty, flag.Name) {
			return
		}

		flag.Value = nonEmptyValue{Value: flag.Value, name: flag.Name}
		if flag.DefValue == "[]" { // the help hides it only for the lists of pflag itself
			flag.DefValue = ""
		}
	})

	for _, child := range cmd.Commands() {
		wrapStringFlags(child)
	}
}

// nonEmptyValue is the value of a flag with a string, or with a list of strings.
type nonEmptyValue struct {
	pflag.Value
	name string
}

// Set implements pflag.Value.
func (v nonEmptyValue) Set(text string) error {
	hasCommas := v.Type() == "stringSlice"

	switch {
	case text == "":
		return Errorf("--%s is empty: give it a value, or omit the flag", v.name)
	case hasCommas && slices.Contains(strings.Split(text, ","), ""):
		return Errorf("--%s %.80q has an empty item: give it a value, or remove its comma", v.name, text)
	}

	return v.Value.Set(text)
}
