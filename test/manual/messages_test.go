package manual_test

import (
	"go/scanner"
	"go/token"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

var (
	// symptomCell matches the first cell of a table row.
	symptomCell = regexp.MustCompile(`(?m)^\| ([^|]+) \|`)
	codeSpan    = regexp.MustCompile("`([^`]+)`")

	// variablePart matches what a program fills into a message, and the punctuation at which messages are joined.
	variablePart = regexp.MustCompile(`\S*[\d/]\S*|\b(?:NAME|POSNET_URL|alice|bob|carol|dave|dev|fair)\b|[:;,()…\n]|  +`)
)

// TestQuotedMessages checks output that takes a broken network or a forged chain to see. Each phrase between its
// numbers and names must be in a string of the programs, so that a reader who searches for a message finds it.
func TestQuotedMessages(t *testing.T) {
	t.Parallel()

	symptoms := strings.Join(words(symptomCell, readText(t, docsDir+"troubleshooting.md")), "\n")
	printed := programStrings(t)

	for page, texts := range map[string][]string{"troubleshooting.md": words(codeSpan, symptoms), "verify.md": nil} {
		for _, block := range manualtest.Read(t, docsDir+page).Blocks("text", "") {
			texts = append(texts, block.Code)
		}

		for _, text := range texts {
			if strings.HasPrefix(text, "posnet ") || strings.HasPrefix(text, "kubectl ") {
				continue // a command
			}

			for _, phrase := range variablePart.Split(text, -1) {
				phrase = strings.TrimSpace(phrase)
				if strings.Contains(phrase, " ") && !strings.Contains(printed, phrase) {
					t.Errorf("%s quotes %q, which no program prints", page, phrase)
				}
			}
		}
	}
}

// programStrings returns the string literals of all Go files except tests.
func programStrings(t *testing.T) string {
	t.Helper()

	var all strings.Builder
	for _, file := range repositoryFiles(t, ".go") {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}

		source := []byte(readText(t, file))
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(file, -1, len(source)), source, nil, 0)

		for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
			if text, err := strconv.Unquote(literal); kind == token.STRING && err == nil {
				all.WriteString(text + "\n")
			}
		}
	}

	return all.String()
}
