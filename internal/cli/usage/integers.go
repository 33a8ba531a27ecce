package usage

import (
	"errors"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// decimalInteger has the sign of an integer, and its digits without leading zeros.
var decimalInteger = regexp.MustCompile(`^([+-]?)(?:0_?)*([0-9][0-9_]*)$`)

// readIntegersAsDecimal changes the integer flags of a program. pflag reads Go's literals, so that 010 would be 8, and scripts
// get such values from date or seq -w.
func readIntegersAsDecimal(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if kind := flag.Value.Type(); strings.HasPrefix(kind, "int") || strings.HasPrefix(kind, "uint") {
			flag.Value = decimalValue{flag.Value}
		}
	})

	for _, child := range cmd.Commands() {
		readIntegersAsDecimal(child)
	}
}

// decimalValue is the value of a flag with an integer.
type decimalValue struct{ pflag.Value }

// Set implements pflag.Value.
func (v decimalValue) Set(text string) error {
	match := decimalInteger.FindStringSubmatch(text)
	if match == nil {
		return errors.New("must be an integer in decimal digits")
	}

	sign, digits := match[1], match[2]
	return v.Value.Set(sign + digits)
}
