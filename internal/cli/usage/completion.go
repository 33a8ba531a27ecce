package usage

import (
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var formatNames = regexp.MustCompile(`\b(text|json|yaml)\b`)

// fileFlags are the flags whose value is the path of a file.
var fileFlags = []string{
	"binary", "check", "config", "csv", "data-file", "file", "filename", "genesis", "junit", "keys", "kubeconfig",
	"node", "plot", "report", "snapshot", "write",
}

// CompleteCommonFlags completes the flags that have the same meaning in all commands below root. Nothing else falls
// back to the names of files.
func CompleteCommonFlags(root *cobra.Command) {
	root.CompletionOptions.SetDefaultShellCompDirective(cobra.ShellCompDirectiveNoFileComp)
	for _, sub := range root.Commands() {
		CompleteCommonFlags(sub)
	}

	completeFlag := func(flag *pflag.Flag) {
		switch {
		case flag.Name == "output":
			CompleteFlag(root, flag.Name, Complete(Words(formatNames.FindAllString(flag.Usage, -1)...)))
		case flag.Name == "dir":
			CompleteFlag(root, flag.Name, CompleteDirs)
		case slices.Contains(fileFlags, flag.Name):
			CompleteFlag(root, flag.Name, cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault))
		}
	}
	root.Flags().VisitAll(completeFlag)
	root.PersistentFlags().VisitAll(completeFlag)
}

// CompleteFlag sets the completion of a flag, unless it has one.
func CompleteFlag(cmd *cobra.Command, name string, complete cobra.CompletionFunc) {
	if !omitsFlagCompletion.Load() {
		_ = cmd.RegisterFlagCompletionFunc(name, complete) // the first completion stays
	}
}

var omitsFlagCompletion atomic.Bool

// OmitFlagCompletion is for a process that keeps creating commands. Cobra never releases the completions of their flags.
func OmitFlagCompletion() { omitsFlagCompletion.Store(true) }

// CompleteArgs returns a completion that has one function for each position of an argument.
func CompleteArgs(positions ...cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		if len(args) >= len(positions) {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return positions[len(args)](cmd, args, prefix)
	}
}

// Candidates returns the possible values of an argument or flag, given the earlier arguments. It changes nothing,
// and returns none after an error, which the command itself will report.
type Candidates func(cmd *cobra.Command, args []string) []string

// Words returns fixed candidates.
func Words(words ...string) Candidates {
	return func(*cobra.Command, []string) []string { return words }
}

// Complete offers the candidates that begin with what the user has typed.
func Complete(candidates Candidates) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		return Matching(candidates(cmd, args), prefix), cobra.ShellCompDirectiveNoFileComp
	}
}

// CompleteList is like Complete, for the last element of a list with commas.
func CompleteList(candidates Candidates) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		return Matching(ExtendList(prefix, ",", candidates(cmd, args)), prefix), cobra.ShellCompDirectiveNoFileComp
	}
}

// ExtendList replaces the last element of a list with each name that the list does not have yet.
func ExtendList(list, separators string, names []string) (lists []string) {
	head := list[:strings.LastIndexAny(list, separators)+1]
	listed := strings.FieldsFunc(head, func(r rune) bool { return strings.ContainsRune(separators, r) })

	for _, name := range names {
		if !slices.Contains(listed, name) {
			lists = append(lists, head+name)
		}
	}
	return lists
}

// plainWord matches what a shell and a terminal take literally. Candidates can come from a node or a cluster.
var plainWord = regexp.MustCompile(`^[\pL\pN_.,:/@-]+$`)

// Matching returns the distinct plain words that have a prefix.
func Matching(words []string, prefix string) (matches []string) {
	for _, word := range words {
		if strings.HasPrefix(word, prefix) && plainWord.MatchString(word) && !slices.Contains(matches, word) {
			matches = append(matches, word)
		}
	}
	return matches
}

// CompleteDirs completes the path of a directory.
func CompleteDirs(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return nil, cobra.ShellCompDirectiveFilterDirs
}

// CompleteCommand completes the paths in "-- COMMAND [ARG...]". Cobra does not report whether the dashes were
// typed, so an empty first word gets none.
func CompleteCommand(_ *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 && prefix == "" {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return nil, cobra.ShellCompDirectiveDefault
}
