package main

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var sidebarElement = regexp.MustCompile(`(?s)<aside.*?</ul>`)

// checkSidebar fails unless the built site has the headings and pages of a README in their order.
func checkSidebar(site, readme string) error {
	entries, err := readNavigation(readme)
	if err != nil {
		return err
	}
	text, err := readBuilt(site, readme)
	if err != nil {
		return err
	}

	sidebar := sidebarElement.FindString(text)
	for _, e := range entries {
		want := ">" + html.EscapeString(e.title) + "</span>"
		if e.source != "" {
			want = newPage(e.source).url() + `"`
			if _, err := readBuilt(site, e.source); err != nil {
				return err
			}
		}

		var found bool
		if _, sidebar, found = strings.Cut(sidebar, want); !found {
			return fmt.Errorf("the sidebar for %s lacks %s at its position: check hack/site/layouts", readme, e.title)
		}
	}

	return nil
}

// readBuilt returns the HTML of a page of the repository.
func readBuilt(site, source string) (string, error) {
	text, err := os.ReadFile(filepath.Join(site, newPage(source).url(), "index.html"))
	return string(text), err
}
