package printable

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
	"unicode/utf8"
)

// ToUTF8 returns text in UTF-8 without a byte order mark. It detects UTF-16 by its byte order mark or, as YAML
// does, by a first character in ASCII. Invalid UTF-16 becomes U+FFFD. All other input is neither copied nor
// validated. The result has at most three bytes for two of the input.
//
// Windows PowerShell writes UTF-16 for "command > file", and Notepad can add a byte order mark to UTF-8.
func ToUTF8(text []byte) []byte {
	if len(text) >= 2 {
		switch first, second := text[0], text[1]; {
		case first == 0xff && second == 0xfe, isText(first) && second == 0:
			text = fromUTF16(text, binary.LittleEndian)
		case first == 0xfe && second == 0xff, first == 0 && isText(second):
			text = fromUTF16(text, binary.BigEndian)
		}
	}

	return bytes.TrimPrefix(text, []byte("\ufeff"))
}

// isText reports whether a byte is a printable ASCII character or white space.
func isText(b byte) bool {
	return b >= ' ' && b <= '~' || b == '\t' || b == '\n' || b == '\r'
}

func fromUTF16(text []byte, order binary.ByteOrder) []byte {
	out := make([]byte, 0, (len(text)+1)/2*3)

	for len(text) >= 2 {
		r := rune(order.Uint16(text))
		text = text[2:]

		if utf16.IsSurrogate(r) && len(text) >= 2 {
			if pair := utf16.DecodeRune(r, rune(order.Uint16(text))); pair != utf8.RuneError {
				r = pair
				text = text[2:]
			}
		}
		out = utf8.AppendRune(out, r)
	}

	if len(text) > 0 {
		out = utf8.AppendRune(out, utf8.RuneError)
	}
	return out
}
