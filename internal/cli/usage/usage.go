// Package usage checks arguments and flags, and maps errors to exit codes.
package usage

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// Prepare applies the rules for the flags and arguments of all programs: a flag must not be empty, and a path can begin with "~/".
func Prepare(root *cobra.Command) {
	expandHomeInCommands(root) // first, because it needs the lists of pflag itself
	refuseEmptyFlags(root)
	readIntegersAsDecimal(root)
}

// Args accepts the named arguments, such as "ACCOUNT AMOUNT", or one that is optional, such as
// "[NETWORK]".
func Args(names string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		want, isOptional := len(strings.Fields(names)), strings.HasPrefix(names, "[")
		switch {
		case len(args) == want || isOptional && len(args) == 0:
			return nil
		case want == 0:
			return Errorf("%s accepts no arguments: received %q", cmd.CommandPath(), args)
		case isOptional:
			return Errorf("%s accepts one %s: received %q", cmd.CommandPath(), strings.ToLower(strings.Trim(names, "[]")), args)
		case want == 1:
			return Errorf("%s requires the argument %s: received %d", cmd.CommandPath(), names, len(args))
		}
		return Errorf("%s requires the arguments %s: received %d", cmd.CommandPath(), names, len(args))
	}
}

// CheckOutput returns an error unless the value of --output is one of the formats.
func CheckOutput[S ~string](value S, formats ...string) error {
	if slices.Contains(formats, string(value)) {
		return nil
	}
	formats = slices.DeleteFunc(formats, func(f string) bool { return f == "" })
	return Errorf("--output %q is invalid: must be %s", value, strings.Join(formats, " or "))
}

// CheckTimeout returns an error unless the value of --timeout is positive.
func CheckTimeout(timeout time.Duration) error {
	if timeout <= 0 {
		return Errorf("--timeout %v is invalid: must be greater than 0, such as 30s", timeout)
	}
	return nil
}

// MaxNameBytes is the limit of the names of networks and validators in a manifest.
const MaxNameBytes = 24

// networkName matches the names of networks. kubectl would take others for a flag or for several arguments,
// and they could be paths in the name of a report.
var networkName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,22}[a-z0-9])?$`)

// CheckNetworkName returns an error unless name is empty or a valid name of a network.
func CheckNetworkName(name string) error {
	if name != "" && !networkName.MatchString(name) {
		return Errorf("%.80q is not the name of a network: must be 1 to %d lower-case letters, digits or hyphens, with a letter or digit at both ends", name, MaxNameBytes)
	}
	return nil
}
