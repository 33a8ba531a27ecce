// Package limitstest reads the table of docs/reference/limits.md, so that a test can compare the manual with the program.
//
// A row is named by the beginning of its first cell, and its figures are numbered from 0. For example, the row
// "| block | 8 MiB of records | 50,000 records |" is "block", and its figure 1 is 50000.
//
// internal/cli/limits_test.go lists all figures. It checks those that a command or an exported name shows, and names the
// package that checks each of the others.
package limitstest

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const page = "docs/reference/limits.md"

var (
	tableLine = regexp.MustCompile(`(?m)^\|.*`)
	figure    = regexp.MustCompile(` (\d[\d,]*)( [KM]iB)?`)
	units     = map[string]int{"": 1, " KiB": 1 << 10, " MiB": 1 << 20}
)

// Rows returns the rows of the table without its heading.
func Rows(t testing.TB) []string {
	t.Helper()

	root, err := suitetest.Root()
	if err != nil {
		t.Fatal(err)
	}

	// With the embedded manual, an edit of any page would invalidate the cached results of each package that calls this.
	text, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}

	const headingLines = 2
	return tableLine.FindAllString(string(text), -1)[headingLines:]
}

// Figures returns the figures of a row, with sizes in bytes.
func Figures(t testing.TB, row string) []int {
	t.Helper()

	var figures []int
	for _, line := range Rows(t) {
		if !strings.HasPrefix(line, "| "+row) {
			continue
		}

		for _, match := range figure.FindAllStringSubmatch(line, -1) {
			number, err := strconv.Atoi(strings.ReplaceAll(match[1], ",", ""))
			if err != nil {
				t.Fatal(err)
			}
			figures = append(figures, number*units[match[2]])
		}
	}

	return figures
}

// Figure returns one figure of a row.
func Figure(t testing.TB, row string, index int) int {
	t.Helper()

	figures := Figures(t, row)
	if index >= len(figures) {
		t.Fatalf("%s has no figure %d in the row %q: it has %v", page, index, row, figures)
	}

	return figures[index]
}

// Expect fails unless a figure equals the value that the program uses.
func Expect(t testing.TB, row string, index, used int) {
	t.Helper()

	if stated := Figure(t, row, index); stated != used {
		t.Errorf("%s states %d in the row %q, but posnet uses %d", page, stated, row, used)
	}
}
