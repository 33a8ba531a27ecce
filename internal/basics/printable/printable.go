// Package printable prepares text from files, peers and clients for errors, logs and
// terminals. Such text can be long, invalid UTF-8, or contain terminal control sequences.
// ToUTF8 converts it from the encodings in which editors and shells save it.
package printable

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Truncate returns at most maxBytes bytes of text, followed by "…" if text is longer. It
// does not split characters.
func Truncate(text string, maxBytes int) string {
	if len(text) <= maxBytes {
		return text
	}
	for maxBytes > 0 && !utf8.RuneStart(text[maxBytes]) {
		maxBytes--
	}
	return text[:maxBytes] + "…"
}

// Line returns text truncated to maxBytes bytes as one line of printable characters. Other
// characters are replaced with spaces, invalid UTF-8 with U+FFFD.
func Line(text string, maxBytes int) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, strings.ToValidUTF8(Truncate(text, maxBytes), "\uFFFD"))
}

// Quote returns text truncated to maxBytes bytes as a quoted Go string.
func Quote(text string, maxBytes int) string { return strconv.Quote(Truncate(text, maxBytes)) }

// Escape replaces characters that are not printable with JSON escape sequences, and invalid
// bytes with \x and two digits.
func Escape(text string) string {
	var b strings.Builder
	for i, size := 0, 0; i < len(text); i += size {
		var r rune
		r, size = utf8.DecodeRuneInString(text[i:])
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, text[i])
		case unicode.IsPrint(r):
			b.WriteRune(r)
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			fmt.Fprintf(&b, `\u%04x\u%04x`, high, low)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.String()
}
