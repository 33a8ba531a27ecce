package fault

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// commonDelays are examples of the first argument of delay.
var commonDelays = []string{"50ms", "200ms", "1s"}

// completeFault offers the words with which a fault is valid, so the syntax of each kind is only in its parser.
func completeFault(kind *testfault.Kind, network Selector) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		directive := cobra.ShellCompDirectiveNoFileComp
		if kind.Field == testfault.Delay && len(args) == 0 {
			return usage.Matching(commonDelays, prefix), directive
		}

		isValid := func(word string) bool {
			_, err := testfault.Parse(strings.Join(slices.Concat([]string{kind.Field}, args, []string{word}), " "))
			return err == nil
		}

		var words []string
		for _, list := range usage.ExtendList(prefix, ",:", network.Validators(cmd, nil)) {
			switch {
			case isValid(list):
				words = append(words, list)
			case isValid(list + ":"): // the receivers of a cut can follow
				words = append(words, list+":")
				directive |= cobra.ShellCompDirectiveNoSpace
			}
		}
		return usage.Matching(words, prefix), directive
	}
}

// nextWords returns the next word of each current fault that begins with the arguments.
func nextWords(network Selector) usage.Candidates {
	return func(cmd *cobra.Command, args []string) (next []string) {
		target, err := network.FaultTarget(cmd)
		if err != nil {
			return nil
		}

		faults, _ := target.List(cmd.Context())
		for _, f := range faults {
			if words := strings.Fields(f.Fault); len(words) > len(args) && slices.Equal(words[:len(args)], args) {
				next = append(next, words[len(args)])
			}
		}
		return next
	}
}
