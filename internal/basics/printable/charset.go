package printable

import (
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ToUTF8 returns a copy of text in UTF-8, without its byte order mark. UTF-16 needs that mark, and its invalid
// characters become U+FFFD. UTF-8 is not validated. The result has at most three bytes for two of the input.
//
// Windows PowerShell writes UTF-16 for "command > file", and Notepad can add a byte order mark to UTF-8.
func ToUTF8(text []byte) []byte {
	decoded, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), text) // these decoders accept all input
	return decoded
}
