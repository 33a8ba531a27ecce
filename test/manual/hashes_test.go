package manual_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// shortestHash is the number of digits that all abbreviations of a commit share.
const shortestHash = 7

var (
	// commitHash matches a whole hash, or an abbreviation of the usual lengths.
	commitHash = regexp.MustCompile(`\b(?:[0-9a-f]{7,12}|[0-9a-f]{40})\b`)

	// otherHex matches the hex digits in the manual that are known to be something else.
	otherHex = regexp.MustCompile(strings.Join([]string{
		`ed25519`,
		"```console\n[^`]*```", // the output of commands, with hashes of blocks
		`[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]+`, // a UUID
		`[0-9a-f]+…`, // a shortened key
		`(?:[0-9a-f]+\n +)?[0-9a-f]{41,}(?:\n +[0-9a-f]+)*`, // a long value, possibly on several lines
		`(?:order-|"(?:data|next)": ?")[0-9a-f]+`,           // the data of a transfer, or a cursor
	}, "|"))
)

// commitHashes returns the words of a text that look like the hash of a commit.
func commitHashes(text string) []string {
	found := commitHash.FindAllString(otherHex.ReplaceAllString(text, " "), -1)
	return slices.DeleteFunc(found, func(word string) bool {
		return !strings.ContainsAny(word, "abcdef") || !strings.ContainsAny(word, "0123456789") // a number or a word
	})
}

// TestCommitHashes checks that only the page of releases names commits, because only it explains them.
func TestCommitHashes(t *testing.T) {
	pages, err := filepath.Glob(repositoryDir + "README*")
	if err != nil {
		t.Fatal(err)
	}
	err = filepath.WalkDir(docsDir, func(path string, _ fs.DirEntry, err error) error {
		if slices.Contains([]string{".md", ".yaml"}, filepath.Ext(path)) {
			pages = append(pages, filepath.ToSlash(path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}

		hashes := commitHashes(string(text))
		switch {
		case page == releasesPage && len(hashes) == 0:
			t.Errorf("found no commit in %s, which names the releases", page)
		case page != releasesPage && len(hashes) > 0:
			t.Errorf("%s names the commits %v: link to reference/releases.md instead", page, hashes)
		}
	}
}

// TestEachCommitOnce checks that the page of releases calls releases by their names, and gives each commit once.
func TestEachCommitOnce(t *testing.T) {
	counts := map[string]int{}
	for _, hash := range commitHashes(readText(t, releasesPage)) {
		counts[hash[:shortestHash]]++
	}

	for hash, count := range counts {
		if count > 1 {
			t.Errorf("releases.md names the commit %s %d times: use the name of its release instead", hash, count)
		}
	}
}
