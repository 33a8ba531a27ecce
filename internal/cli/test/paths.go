package test

import (
	"os"
	"strings"

	"github.com/spf13/pflag"
)

// keepPathsWhole keeps a list flag from splitting the path of an existing file, such as "Shop, Inc/test.yaml".
func keepPathsWhole(flag *pflag.Flag) {
	list, _ := flag.Value.(pflag.SliceValue) // each list of pflag is one
	flag.Value = pathList{flag.Value, list}
	flag.DefValue = "" // the help would show []
}

// pathList wraps a flag that parses its value as CSV.
type pathList struct {
	pflag.Value
	pflag.SliceValue
}

func (l pathList) Set(value string) error {
	if _, err := os.Stat(value); err == nil {
		value = `"` + strings.ReplaceAll(value, `"`, `""`) + `"`
	}
	return l.Value.Set(value)
}
