package testreport

import (
	"os"
	"strings"
	"testing"
)

func TestReportsReplaceNoInput(t *testing.T) {
	for name, tt := range map[string]struct {
		junit, html string
		isAllowed   bool
	}{
		"two new files":            {"junit.xml", "report.html", true},
		"no report":                {"", "", true},
		"an input":                 {"input", "", false},
		"an input by another path": {"", "./input", false},
		"one file for both":        {"out", "./out", false},
		"the name of a manifest":   {"", "other.yaml", false},
	} {
		t.Chdir(t.TempDir())
		if err := os.WriteFile("input", []byte("mine"), 0o600); err != nil {
			t.Fatal(err)
		}

		_, err := PrepareFiles(Paths{JUnit: tt.junit, HTML: tt.html}, []string{"input"})
		if input, _ := os.ReadFile("input"); (err == nil) != tt.isAllowed || string(input) != "mine" {
			t.Errorf("%s: got %v, and the input has %.20q", name, err, input)
		}
	}
}

func TestEarlierReportDoesNotOutliveAKill(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("junit.xml", []byte("passed"), 0o600); err != nil {
		t.Fatal(err)
	}

	_, err := PrepareFiles(Paths{JUnit: "junit.xml"}, nil)
	if report, _ := os.ReadFile("junit.xml"); err != nil || !strings.Contains(string(report), "have not finished") {
		t.Errorf("got %v, and the report %s", err, report)
	}
}
