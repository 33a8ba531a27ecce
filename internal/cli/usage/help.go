package usage

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// boolSuffix follows the name of each boolean flag in the help of pflag. The value is optional, so the help omits it.
const boolSuffix = "[=true|false]"

func init() { cobra.AddTemplateFunc("flagHelp", flagHelp) }

// WrapFlagHelp wraps the descriptions of all flags below root at 80 columns, like the rest of a help.
func WrapFlagHelp(root *cobra.Command) {
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages ", " | flagHelp "))
}

func flagHelp(flags *pflag.FlagSet) string {
	return strings.ReplaceAll(flags.FlagUsagesWrapped(80), boolSuffix, strings.Repeat(" ", len(boolSuffix)))
}

// PrefixExamples puts a word such as "kubectl" before each command in its own examples, unless it is there already.
// The plugin shares commands with posnet, whose examples would use a network on this host.
func PrefixExamples(root *cobra.Command, prefix string) {
	for _, cmd := range root.Commands() {
		PrefixExamples(cmd, prefix)

		bare := strings.TrimPrefix(cmd.CommandPath(), prefix+" ")
		if !strings.Contains(cmd.Example, cmd.CommandPath()) {
			cmd.Example = strings.ReplaceAll(cmd.Example, bare, cmd.CommandPath())
		}
	}
}

// EndHelpWithExamples moves the examples of a program to the end of its help, where a small terminal still shows them after the long
// list of commands. The help of its subcommands keeps its order.
func EndHelpWithExamples(root *cobra.Command) {
	template := strings.Replace(root.UsageTemplate(), "{{if .HasExample}}", "{{if and .HasExample .HasParent}}", 1)
	root.SetUsageTemplate(template + "{{if not .HasParent}}\nTo begin:\n{{.Example}}\n{{end}}")
}
