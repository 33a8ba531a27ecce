package main

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestNavigation builds the site. In each language, its sidebar must have the headings and pages of the README in
// their order, and each of these pages must exist.
func TestNavigation(t *testing.T) {
	t.Chdir("../..")
	dir := t.TempDir()
	if err := build(dir, "/"); err != nil {
		t.Fatal(err)
	}

	for _, readme := range []string{home, "README" + chineseSuffix} {
		entries, err := readNavigation(readme)
		if err != nil {
			t.Fatal(err)
		}

		sidebar := regexp.MustCompile(`(?s)<aside.*?</ul>`).FindString(readPage(t, dir, newPage(readme)))

		for _, e := range entries {
			want := ">" + html.EscapeString(e.title) + "</span>"
			if e.source != "" {
				want = `href="` + newPage(e.source).url() + `"`
				readPage(t, dir, newPage(e.source))
			}

			var found bool
			if _, sidebar, found = strings.Cut(sidebar, want); !found {
				t.Fatalf("the sidebar of %s lacks %s at its position", readme, want)
			}
		}
	}
}

func readPage(t *testing.T, dir string, p page) string {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(dir, p.url(), "index.html"))
	if err != nil {
		t.Fatal(err)
	}

	return string(text)
}
