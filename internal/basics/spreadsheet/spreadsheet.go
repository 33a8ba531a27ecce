// Package spreadsheet writes CSV files that spreadsheets open as they are meant.
package spreadsheet

import (
	"bytes"
	"encoding/csv"
	"regexp"
)

// byteOrderMark makes Excel read the file as UTF-8.
const byteOrderMark = "\ufeff"

// Encode returns the content of a CSV file.
func Encode(rows [][]string) []byte {
	text := bytes.NewBufferString(byteOrderMark)
	w := csv.NewWriter(text)
	w.UseCRLF = true
	_ = w.WriteAll(rows) // a buffer does not fail

	return text.Bytes()
}

var (
	// formula matches what a spreadsheet would evaluate, also in the full-width forms of East Asian versions.
	formula = regexp.MustCompile(`^\s*[-=+@－＝＋＠]`)
	// innerFormula matches one after the separator of spreadsheets in many European settings.
	innerFormula = regexp.MustCompile(`(;[\s"]*)([-=+@])`)
)

// Text puts an apostrophe before what a spreadsheet would evaluate as a formula.
func Text(text string) string {
	text = innerFormula.ReplaceAllString(text, "$1'$2")
	if formula.MatchString(text) {
		return "'" + text
	}
	return text
}
