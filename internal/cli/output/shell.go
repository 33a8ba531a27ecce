package output

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
)

// plainWord matches the words that need no quotes. zsh expands a leading equals sign.
var plainWord = regexp.MustCompile(`^[-\w./:][-\w./:=]*$`)

// ShellWords returns one line of printable text that a POSIX shell splits into exactly these words.
func ShellWords(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = shellWord(word)
	}
	return strings.Join(quoted, " ")
}

func shellWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	if printable.Escape(word) == word {
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}

	// Quotes are escaped by number, so that the text stays quoted in a shell that lacks $'...'.
	text := []byte("$'")
	for _, b := range []byte(word) {
		if b < ' ' || b > '~' || b == '\'' || b == '\\' {
			text = fmt.Appendf(text, `\%03o`, b)
		} else {
			text = append(text, b)
		}
	}
	return string(text) + "'"
}
