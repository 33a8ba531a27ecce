package prometheus_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Each alert has a section in docs/alerts.md, to which it links.
func TestRunbooks(t *testing.T) {
	text, err := os.ReadFile("../../docs/alerts.md")
	check(t, err)
	var sections, alerts []string
	for _, heading := range regexp.MustCompile(`(?m)^## (Posnet\w+)$`).FindAllStringSubmatch(string(text), -1) {
		sections = append(sections, heading[1])
	}
	for _, r := range startServer(t).rules {
		alerts = append(alerts, r.Name)
		want := "https://github.com/posnet/posnet/blob/main/docs/alerts.md#" + strings.ToLower(r.Name)
		if got := string(r.Annotations["runbook_url"]); got != want {
			t.Errorf("the runbook of %s is %s, want %s", r.Name, got, want)
		}
	}

	slices.Sort(sections)
	slices.Sort(alerts)
	if !slices.Equal(sections, alerts) {
		t.Errorf("docs/alerts.md describes %q, the alerts are %q", sections, alerts)
	}
}
