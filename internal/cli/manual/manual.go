// Package manual has the command that prints the manual.
package manual

import (
	"cmp"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/docs"
	"github.com/posnet/posnet/internal/basics/markdown"
	"github.com/posnet/posnet/internal/cli/usage"
)

// docsDir is where the repository has the pages.
const docsDir = "docs/"

// New returns the command manual.
func New() *cobra.Command {
	return &cobra.Command{
		Use:   "manual [PAGE]",
		Short: "Print a page of the manual, or list the pages",
		Long: `Print a page of the manual as Markdown. Without PAGE, print the list of pages.
The manual is a part of this program, so it needs no internet.

To follow a link, pass its target as PAGE. PAGE#SECTION prints one section.`,
		Example: `  posnet manual
  posnet manual getting-started
  posnet manual "api#errors"`,
		Args:              usage.Args("[PAGE]"),
		ValidArgsFunction: usage.CompleteArgs(usage.Complete(pageNames)),
		RunE:              run,
	}
}

func run(cmd *cobra.Command, args []string) error {
	name, anchor, _ := strings.Cut(strings.Join(args, ""), "#")

	file, text, ok := find(cmp.Or(name, "README"))
	if !ok {
		return usage.Errorf("the manual has no page %.80q: %s lists the pages", name, cmd.CommandPath())
	}
	if anchor != "" {
		if text, ok = markdown.Section(text, markdown.Anchor(anchor)); !ok {
			return usage.Errorf("the page has no section %.80q: %s %s prints all sections", anchor, cmd.CommandPath(), nameOf(file))
		}
	}

	text = markdown.Relink(file, text, func(linked string) (string, bool) {
		_, _, exists := find(linked)
		return nameOf(linked), exists && strings.HasPrefix(linked, docsDir)
	})
	text = strings.ReplaceAll(text, "](#", "]("+nameOf(file)+"#")

	_, err := io.WriteString(cmd.OutOrStdout(), text)
	return err
}

// find returns a page with its path in the repository. It also accepts that path as the name, which comments and schemas use.
func find(name string) (file, text string, ok bool) {
	name = strings.TrimPrefix(name, docsDir)

	for _, candidate := range []string{name, name + ".md", path.Join("reference", name+".md")} {
		if content, err := docs.Pages.ReadFile(candidate); err == nil {
			return docsDir + candidate, string(content), true
		}
	}
	return "", "", false
}

func nameOf(file string) string { return strings.TrimSuffix(strings.TrimPrefix(file, docsDir), ".md") }

func pageNames(*cobra.Command, []string) (names []string) {
	for _, pattern := range []string{"*.md", "*/*.md"} {
		files, _ := fs.Glob(docs.Pages, pattern) // the patterns are valid
		for _, file := range files {
			names = append(names, nameOf(file))
		}
	}
	return names
}
