package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var (
	flagInHelp = regexp.MustCompile(`--([a-z][-a-z0-9]*)`)
	// commandInHelp matches a command with its flags, which can be another one.
	commandInHelp = regexp.MustCompile(`(posnet|kubectl)(\s[a-z]+){1,2}(\s--[-a-z]+)+`)
)

// A help names only flags of its command. It marks a required flag with "(required)", and no other with that word.
func TestHelpDescribesOwnFlags(t *testing.T) {
	for _, root := range []*cobra.Command{newRoot("v1"), newPluginRoot("v1")} {
		walk(root, nil, func(cmd *cobra.Command, _ []string) {
			if cmd.HasSubCommands() {
				return
			}

			help := commandInHelp.ReplaceAllString(cmd.Long+"\n"+cmd.LocalFlags().FlagUsages(), "")
			for _, match := range flagInHelp.FindAllStringSubmatch(help, -1) {
				if cmd.Flag(match[1]) == nil {
					t.Errorf("the help of %s names %s, which it rejects", cmd.CommandPath(), match[0])
				}
			}

			cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
				if strings.HasPrefix(flag.Usage, "required") {
					t.Errorf("%s --%s seems to be required: %s", cmd.CommandPath(), flag.Name, flag.Usage)
				}
			})
		})
	}
}
