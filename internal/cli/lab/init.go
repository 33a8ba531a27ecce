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
	assignmentFile = "lab.md"
	skeletonFile   = "skeleton.py"
)

var (
	pages = map[phrase.Language]string{phrase.English: "lab.md", phrase.Chinese: "lab.zh-CN.md"}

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
written. Rename skeleton.py to server.py, which is the file that you hand in.`,
		Example: `  posnet lab init
  posnet lab init --lang zh    # the assignment in Chinese`,
		Args:              usage.Args(""),
		ValidArgsFunction: cobra.NoFileCompletions,
	}

	tag := cmd.Flags().String("lang", string(phrase.English), "language of the assignment: en or zh")
	usage.CompleteFlag(cmd, "lang", usage.Complete(usage.Words(string(phrase.English), string(phrase.Chinese))))

	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		language, ok := phrase.ParseLanguage(*tag)
		if !ok {
			return invalidLanguage(*tag)
		}

		skeleton := strings.ReplaceAll(example.Skeleton, "docs/lab.md", assignmentFile)
		if err := createAll(handout{assignmentFile, assignment(language)}, handout{skeletonFile, skeleton}); err != nil {
			return err
		}

		done := phrase.Of("wrote the assignment to %s, and a server to start from to %s: rename it to server.py", assignmentFile, skeletonFile)
		_, err := fmt.Fprintln(cmd.OutOrStdout(), done.In(language))
		return err
	}

	return cmd
}

// assignment returns the page of the lab without its last section, which is for teachers. Links into the repository
// become plain text.
func assignment(language phrase.Language) string {
	page, _ := docs.Lab.ReadFile(pages[language]) // reading an embedded file cannot fail

	text := translationLink.ReplaceAllString(string(page), "")
	text = text[:strings.LastIndex(text, "\n## ")]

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
