// Package jsonscan splits JSON objects and arrays into their values without
// decoding them. Requests and records arrive by the thousand, and encoding/json
// takes several times as long.
package jsonscan

import (
	"bytes"
	"encoding/json"
	"errors"
)

// ErrSyntax means that the input is not well-formed JSON. For the position and the
// cause, parse the input again with encoding/json.
var ErrSyntax = errors.New("malformed JSON")

// Object calls fn for every member of the JSON object in b, in order. The value is
// delimited but not validated: the caller parses it strictly or calls json.Valid.
func Object(b []byte, fn func(name, value []byte) error) error {
	return scan(b, '{', '}', func(i int) (int, error) {
		end, ok := skipString(b, i)
		if !ok {
			return 0, ErrSyntax
		}
		name, err := Unquote(b[i:end])
		if err != nil {
			return 0, ErrSyntax
		}
		i = skipSpace(b, end)
		if i >= len(b) || b[i] != ':' {
			return 0, ErrSyntax
		}
		i = skipSpace(b, i+1)
		end, ok = skipValue(b, i)
		if !ok {
			return 0, ErrSyntax
		}
		return end, fn(name, b[i:end:end])
	})
}

// Array calls fn for every element of the JSON array in b. Like in Object, the
// element is not validated.
func Array(b []byte, fn func(value []byte) error) error {
	return scan(b, '[', ']', func(i int) (int, error) {
		end, ok := skipValue(b, i)
		if !ok {
			return 0, ErrSyntax
		}
		return end, fn(b[i:end:end])
	})
}

// scan reads a comma-separated list between two brackets, which must fill b. item
// parses the item that starts at index i and returns the index of its end.
func scan(b []byte, open, shut byte, item func(i int) (end int, err error)) error {
	i := skipSpace(b, 0)
	if i >= len(b) || b[i] != open {
		return ErrSyntax
	}
	i = skipSpace(b, i+1)
	for first := true; i < len(b) && (!first || b[i] != shut); first = false {
		end, err := item(i)
		if err != nil {
			return err
		}
		i = skipSpace(b, end)
		if i >= len(b) || b[i] != ',' {
			break
		}
		i = skipSpace(b, i+1)
	}
	if i >= len(b) || b[i] != shut || skipSpace(b, i+1) != len(b) {
		return ErrSyntax
	}
	return nil
}

func skipSpace(b []byte, i int) int {
	for i < len(b) && (b[i] == ' ' || b[i] == '\t' || b[i] == '\n' || b[i] == '\r') {
		i++
	}
	return i
}

// skipString returns the end of the string that starts at i. It reads each byte at
// most twice, however many characters are escaped.
func skipString(b []byte, i int) (end int, ok bool) {
	if i >= len(b) || b[i] != '"' {
		return 0, false
	}
	quote := i
	for i++; i < len(b); {
		if quote < i {
			next := bytes.IndexByte(b[i:], '"')
			if next < 0 {
				return 0, false
			}
			quote = i + next
		}
		escape := bytes.IndexByte(b[i:quote], '\\')
		if escape < 0 {
			return quote + 1, true
		}
		i += escape + 2
	}
	return 0, false
}

// Unquote returns the text of the JSON string in b, quotes included in b. The
// result shares b if nothing is escaped.
func Unquote(b []byte) ([]byte, error) {
	text := b[1 : len(b)-1]
	for _, c := range text {
		if c < ' ' || c == '\\' {
			var s string
			err := json.Unmarshal(b, &s)
			return []byte(s), err
		}
	}
	return text, nil
}

// skipValue returns the end of the value that starts at i. It counts brackets
// instead of recursing, so deep nesting cannot exhaust the stack.
func skipValue(b []byte, i int) (int, bool) {
	start, depth := i, 0
	for i < len(b) {
		switch b[i] {
		case '"':
			end, ok := skipString(b, i)
			if !ok {
				return 0, false
			}
			i = end
			if depth == 0 {
				return i, true
			}
			continue
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth < 0 {
				return i, i > start
			}
			if depth == 0 {
				return i + 1, true
			}
		case ',', ' ', '\t', '\r', '\n':
			if depth == 0 {
				return i, i > start
			}
		}
		i++
	}
	return i, depth == 0 && i > start
}
