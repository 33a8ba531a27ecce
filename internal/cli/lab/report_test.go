package lab

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	invisible   = regexp.MustCompile(`(?s)<style>.*?</style>|<code>.*?</code>|<[^>]*>|&\w+;`)
	englishWord = regexp.MustCompile(`\b[A-Za-z]{3,}\b`)
	shares      = regexp.MustCompile(`<b>(\w+)</b> <span class="points">([^<]+)`)
)

// checkProgramThatEnds returns the terminal's output and the report for a program that ends at once, and prints nothing.
func checkProgramThatEnds(t *testing.T, flags ...string) (terminal, report string) {
	t.Helper()

	program := filepath.Join(".", "missing", "server")
	path := filepath.Join(t.TempDir(), "report.html")

	var out strings.Builder
	cmd := newCheck()
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	cmd.SilenceUsage = true
	cmd.SetArgs(append(flags, "--servers=3", "--report", path, "--", program))
	if err := cmd.ExecuteContext(t.Context()); err == nil {
		t.Fatal("the check has passed")
	}

	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return out.String(), string(page)
}

func TestChineseResultsHaveNoEnglish(t *testing.T) {
	terminal, report := checkProgramThatEnds(t, "--lang=zh")

	names := strings.Fields("posnet UTC connect pools blocks once spend return partition pool merge port data peers WebSocket")
	systemError := regexp.MustCompile(`fork/exec [^\n<]*|exec: [^\n<]*`)

	for _, text := range []string{terminal, invisible.ReplaceAllString(report, "\n")} {
		words := englishWord.FindAllString(systemError.ReplaceAllString(text, ""), -1)

		if words = slices.DeleteFunc(words, func(word string) bool { return slices.Contains(names, word) }); len(words) > 0 {
			t.Errorf("these words are English: %q\n%s", words, text)
		}
	}
	if !strings.Contains(report, `<html lang="zh">`) {
		t.Error("the page declares another language")
	}
}

func TestReportHasThePointsOfEachRequirement(t *testing.T) {
	terminal, report := checkProgramThatEnds(t)

	var got []string
	for _, found := range shares.FindAllStringSubmatch(report, -1) {
		got = append(got, found[1]+" "+found[2])
	}

	want := []string{"pools 0/15", "blocks 0/15", "once 0/20", "spend 0/10", "return 0/15", "partition 0/5"}
	if !slices.Equal(got, want) || !strings.Contains(terminal, "0.0/80") {
		t.Errorf("the report has %q, and the terminal:\n%s", got, terminal)
	}
}
