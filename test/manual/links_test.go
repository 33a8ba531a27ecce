package manual_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// repositoryURL is the prefix of links in files that are also read outside of the repository.
const repositoryURL = "https://github.com/posnet/posnet/blob/main/"

var (
	markdownLink = regexp.MustCompile(`\]\(([^)]+)\)`)
	heading      = regexp.MustCompile(`(?m)^#+ (.+)$`)
	punctuation  = regexp.MustCompile(`[^\pL\pN _-]`)

	// pageMention matches a page that a message, a comment or a URL names, with its anchor or its quoted heading.
	pageMention = regexp.MustCompile(`(?:^|blob/main/|\.\./|[^\w/])(docs/[\w./-]+\.md)(?:#([\w-]+)|, "([^"]+)")?`)
)

// TestLinks checks that the links of all Markdown files lead to files and headings that exist.
func TestLinks(t *testing.T) {
	for _, page := range repositoryFiles(t, ".md") {
		for _, link := range words(markdownLink, manualtest.Read(t, page).Prose()) {
			target, anchor, _ := strings.Cut(link, "#")

			switch path, isOwn := strings.CutPrefix(target, repositoryURL); {
			case isOwn:
				target = filepath.Join(repositoryDir, path)
			case strings.Contains(target, ":"):
				continue
			case target == "":
				target = page
			default:
				target = filepath.Join(filepath.Dir(page), target)
			}

			if err := checkTarget(t, target, anchor); err != nil {
				t.Errorf("%s links to %s: %v", page, link, err)
			}
		}
	}
}

// TestMentions checks the pages and headings that help texts, errors, comments and manifests name.
func TestMentions(t *testing.T) {
	for _, file := range repositoryFiles(t, ".go", ".js", ".mjs", ".ts", ".json", ".yaml", ".yml", ".txt", ".sh") {
		for line := range strings.Lines(readText(t, file)) {
			if !strings.Contains(line, "docs/") {
				continue // the pattern is slow
			}

			for _, match := range pageMention.FindAllStringSubmatch(line, -1) {
				if err := checkTarget(t, filepath.Join(repositoryDir, match[1]), match[2]+anchorOf(match[3])); err != nil {
					t.Errorf("%s names %s: %v", file, match[1], err)
				}
			}
		}
	}
}

// checkTarget returns an error unless a file exists, and has the heading of the anchor if there is one.
func checkTarget(t *testing.T, file, anchor string) error {
	t.Helper()

	if _, err := os.Stat(file); err != nil || anchor == "" {
		return err
	}

	// A comment in a code block looks like a heading. Repeated headings are numbered.
	var anchors []string
	seen := map[string]int{}
	for _, title := range words(heading, manualtest.Read(t, file).Prose()) {
		name := anchorOf(title)
		anchors = append(anchors, strings.TrimSuffix(fmt.Sprintf("%s-%d", name, seen[name]), "-0"))
		seen[name]++
	}

	if !slices.Contains(anchors, anchor) {
		return fmt.Errorf("there is no heading #%s, only %v", anchor, anchors)
	}

	return nil
}

// anchorOf returns the anchor that GitHub and the site give to a heading.
func anchorOf(title string) string {
	return strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}
