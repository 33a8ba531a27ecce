package install_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

var markdownLink = regexp.MustCompile(`\]\(([^)#]+)`)

// followLinks opens all that a reader reaches from an installed README. test/manual checks the anchors.
func followLinks(t *testing.T, readme string) {
	t.Helper()

	pages := []string{readme}
	for i := 0; i < len(pages); i++ {
		for _, match := range markdownLink.FindAllStringSubmatch(manualtest.Read(t, pages[i]).Prose(), -1) {
			link := match[1]
			if isOtherSite := strings.Contains(link, "://") && !strings.Contains(link, "/posnet/posnet"); isOtherSite {
				continue
			}

			target := filepath.Join(filepath.Dir(pages[i]), link)
			switch _, err := os.Stat(target); {
			case err != nil:
				t.Errorf("%s links to %s, which is not installed", pages[i], link)
			case filepath.Base(target) == "solution.py":
				t.Errorf("students get the solution of the lab in %s", target)
			case filepath.Ext(target) == ".md" && !slices.Contains(pages, target):
				pages = append(pages, target)
			}
		}
	}

	if !slices.ContainsFunc(pages, func(page string) bool { return filepath.Base(page) == "getting-started.md" }) {
		t.Errorf("%s does not lead to the manual, only to %v", readme, pages)
	}
}

// runReadme runs the second block of a README on the network that its first block starts.
func (s shell) runReadme(t *testing.T, readme string) {
	t.Helper()

	blocks := manualtest.Read(t, readme).Blocks("sh", "")
	up := strings.TrimSpace(blocks[0].Code) + " --api-port 0 --p2p-port 0 --metrics-port 0"

	s.dir = filepath.Dir(readme)
	s.mustRun(t, append(strings.Fields(up), "--", "/bin/sh", "-ec", blocks[1].Code)...)
}
