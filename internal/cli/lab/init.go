package lab

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/docs"
	example "github.com/posnet/posnet/examples/lab"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/usage"
)

const (
	assignmentFile       = "lab.md"
	secondAssignmentFile = "lab2.md"
	skeletonFile         = "skeleton.py"
)

var (
	translationLink = regexp.MustCompile(`(?m)^\[[^]]+\]\(lab[^)]*\.md\)\s+`)
	relativeLink    = regexp.MustCompile(`\[([^][]+)\]\([^):]+\)`)
)

// handout is a file that a student starts with.
type handout struct{ name, text string }

func newInit() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Write the assignment and a server to start from",
		Long: `Write the assignment to lab.md, and an unfinished server in Python to
skeleton.py, both in the current directory. If one of them exists, nothing is
written. Rename skeleton.py to server.py, which is the file that you hand in.

With --servers 3, write only the second assignment to lab2.md. It extends your
server of the first lab, so that three copies of it keep one ledger.`,
		Example: `  posnet lab init
  posnet lab init --lang zh      # the assignment in Chinese
  posnet lab init --servers 3    # the second assignment`,
		Args:              usage.Args(""),
		ValidArgsFunction: cobra.NoFileCompletions,
	}

	tag := cmd.Flags().String("lang", string(phrase.English), "language of the assignment: en or zh")
	usage.CompleteFlag(cmd, "lang", usage.Complete(usage.Words(string(phrase.English), string(phrase.Chinese))))

	servers := cmd.Flags().Int("servers", 1, "number of servers in the assignment: 1, or 3 for the second lab")

	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		language, ok := phrase.ParseLanguage(*tag)
		if !ok {
			return invalidLanguage(*tag)
		}

		if err := checkServerCount(*servers); err != nil {
			return err
		}

		files, done := handouts(*servers, language)
		if err := createAll(files...); err != nil {
			return err
		}

		_, err := fmt.Fprintln(cmd.OutOrStdout(), done.In(language))
		return err
	}

	return cmd
}

// handouts returns the files of the lab with so many servers, and the sentence that announces them.
func handouts(servers int, language phrase.Language) ([]handout, phrase.Text) {
	if servers > 1 {
		second := handout{secondAssignmentFile, assignment(secondAssignmentFile, language)}
		return []handout{second}, phrase.Of("wrote the second assignment to %s: extend your server of the first lab", second.name)
	}

	first := handout{assignmentFile, assignment(assignmentFile, language)}
	skeleton := handout{skeletonFile, strings.ReplaceAll(example.Skeleton, "docs/lab.md", assignmentFile)}
	done := phrase.Of("wrote the assignment to %s, and a server to start from to %s: rename it to server.py", first.name, skeleton.name)

	return []handout{first, skeleton}, done
}

// assignment returns the page of a lab without its last section, which is for teachers. Links into the repository
// become plain text.
func assignment(name string, language phrase.Language) string {
	if language == phrase.Chinese {
		name = strings.Replace(name, ".md", ".zh-CN.md", 1)
	}
	page, _ := docs.Lab.ReadFile(name) // reading an embedded file cannot fail

	text := translationLink.ReplaceAllString(string(page), "")
	text, _, _ = strings.CutLast(text, "\n## ")

	return relativeLink.ReplaceAllString(text, "$1")
}

// createAll creates all files or none.
func createAll(files ...handout) error {
	for i, file := range files {
		if err := file.create(); err != nil {
			for _, created := range files[:i] {
				err = errors.Join(err, os.Remove(created.name))
			}
			return err
		}
	}
	return nil
}

func (h handout) create() error {
	f, err := os.OpenFile(h.name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists, so nothing was written: rename it, or change to an empty directory", h.name)
	}
	if err != nil {
		return fmt.Errorf("cannot write to the current directory: %w", err)
	}

	_, err = f.WriteString(h.text)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(h.name))
	}
	return nil
}
