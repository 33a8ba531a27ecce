package page_test

import (
	"regexp"
	"strings"
	"testing"
)

func TestManualNamesTheOldestBrowsers(t *testing.T) {
	t.Parallel()

	manual := strings.Join(strings.Fields(string(read(t, "../../docs/page.md"))), " ")
	browsers := regexp.MustCompile(`(?m)^[^#\n].*`).FindAllString(string(read(t, "../../hack/page/.browserslistrc")), -1)
	if len(browsers) == 0 {
		t.Fatal("found no browsers")
	}

	for _, browser := range browsers {
		if !strings.Contains(manual, browser) {
			t.Errorf("docs/page.md does not name %s", browser)
		}
	}
}
