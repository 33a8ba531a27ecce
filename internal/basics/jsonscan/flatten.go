package jsonscan

import (
	"bytes"
	"strings"
)

// breaks replaces the escape sequences of the characters that end a line or a cell of a table. JSON has no other way to
// write them in a string. The first pair skips an escaped backslash, so that `\\n` stays as it is.
var breaks = strings.NewReplacer(`\\`, `\\`, `\t`, " ", `\n`, " ", `\f`, " ", `\r`, " ", `\u0009`, " ",
	`\u000a`, " ", `\u000b`, " ", `\u000c`, " ", `\u000d`, " ", `\u000A`, " ", `\u000B`, " ", `\u000C`, " ", `\u000D`, " ")

// Flatten returns a JSON text with spaces in place of the tabs and line breaks in its strings. The values of members with
// the name except stay as they are, if no white space surrounds their colon. The result can share b.
func Flatten(b []byte, except string) []byte {
	if bytes.IndexByte(b, '\\') < 0 {
		return b
	}

	exceptKey := []byte(`"` + except + `":`)
	flat := make([]byte, 0, len(b))
	isExcepted := false
	for {
		start := max(bytes.IndexByte(b, '"'), 0)
		end, ok := skipString(b, start)
		if !ok {
			return append(flat, b...)
		}

		isValueOfExcepted := isExcepted && start == len(":")
		if text := b[start:end]; isValueOfExcepted || bytes.IndexByte(text, '\\') < 0 {
			flat = append(flat, b[:end]...)
		} else {
			flat = append(append(flat, b[:start]...), breaks.Replace(string(text))...)
		}

		isExcepted = bytes.HasPrefix(b[start:], exceptKey)
		b = b[end:]
	}
}
