// Command site checks that the sidebars of the built site have the headings and pages of the index in their order.
// "make docs" runs it after Hugo, in the root of the repository.
package main

import (
	"errors"
	"fmt"
	"html"
	"os"
	"path"
	"regexp"
	"strings"
)

const siteDir = "dist/site"

var (
	sidebarElement = regexp.MustCompile(`(?s)<aside.*?</ul>`)

	// entryLine matches a heading of the second level, or a list item that begins with a link to a page.
	entryLine = regexp.MustCompile(`(?m)^(?:## (.+)|- \[.+?\]\(([^)]+)\.md\))`)
)

func main() {
	if err := errors.Join(checkSidebar("docs/README.md", "/"), checkSidebar("docs/README.zh-CN.md", "/zh-cn/")); err != nil {
		fmt.Fprintln(os.Stderr, "site:", err)
		os.Exit(1)
	}
	fmt.Println("the site is in", siteDir)
}

func checkSidebar(index, url string) error {
	text, err := os.ReadFile(index)
	if err != nil {
		return err
	}
	entries := entryLine.FindAllStringSubmatch(string(text), -1)
	if len(entries) == 0 {
		return fmt.Errorf("%s lists no pages: add them as list items below headings of the second level", index)
	}

	built, err := os.ReadFile(siteDir + url + "index.html")
	if err != nil {
		return err
	}
	sidebar := string(sidebarElement.Find(built))

	for _, entry := range entries {
		line, heading, page := entry[0], entry[1], entry[2]

		want := ">" + html.EscapeString(heading) + "</span>"
		if page != "" {
			want = pageURL(page) + `"`
			if _, err := os.Stat(siteDir + pageURL(page) + "index.html"); err != nil {
				return err
			}
		}

		var found bool
		if _, sidebar, found = strings.Cut(sidebar, want); !found {
			return fmt.Errorf("the sidebar for %s lacks %q at its position: check hack/site/content", index, line)
		}
	}
	return nil
}

// pageURL returns the address of a page such as teach.zh-CN.
func pageURL(page string) string {
	name, isChinese := strings.CutSuffix(path.Base(page), ".zh-CN")
	if isChinese {
		return "/zh-cn/" + name + "/"
	}
	return "/" + name + "/"
}
