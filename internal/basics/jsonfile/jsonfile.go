// Package jsonfile reads JSON files strictly: unknown fields, duplicate fields and
// trailing data are errors.
package jsonfile

import (
	"bytes"
	"encoding"
	gojson "encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"

	"sigs.k8s.io/json"

	"github.com/posnet/posnet/internal/basics/input"
	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/internal/basics/printable"
)

// Read returns the content of the file at path. A file of more than limit bytes is
// an error.
func Read(path string, limit int) ([]byte, error) {
	data, err := input.ReadFile(path, func(r io.Reader) ([]byte, error) { return io.ReadAll(io.LimitReader(r, int64(limit)+1)) })
	if err != nil {
		return nil, err
	}
	if len(data) > limit {
		return nil, fmt.Errorf("%s is larger than %d bytes: check the path", path, limit)
	}
	return data, nil
}

// maxItems is more than the largest file, a genesis of 64 MiB, can have: an account takes at least 63 bytes.
const maxItems = 1_100_000

// CheckItems returns an error if the lists of a JSON text have more than limit items in all. The size alone does not limit
// the memory for decoding: see jsonscan.CountItems.
func CheckItems(data []byte, limit int) error {
	if items := jsonscan.CountItems(data); items > limit {
		return fmt.Errorf("its lists have %d items, and the limit is %d", items, limit)
	}
	return nil
}

// Decode parses data, which must be one JSON object, into a struct. Field names are
// case-sensitive. The text can have a byte order mark, or be in UTF-16.
func Decode(data []byte, into any) error {
	data = printable.ToUTF8(data)
	if !bytes.HasPrefix(bytes.TrimLeft(data, " \t\r\n"), []byte("{")) {
		return errors.New("the file must contain one JSON object")
	}
	if err := CheckItems(data, maxItems); err != nil {
		return err
	}

	strict, err := json.UnmarshalStrict(data, into)
	var wrongType *gojson.UnmarshalTypeError
	isSyntax, offset := json.SyntaxErrorOffset(err)
	switch {
	case isSyntax:
		return fmt.Errorf("line %d: invalid JSON: %w", lineNumber(data, offset), err)
	case errors.As(err, &wrongType):
		return fmt.Errorf("line %d: %s is a JSON %s: it must be %s", lineNumber(data, wrongType.Offset), truncate(wrongType.Field), truncate(wrongType.Value), expectedType(wrongType.Type))
	case err != nil && strings.HasPrefix(err.Error(), "is "): // a type does not know the name of its field
		return fmt.Errorf("a value %w", err)
	case err != nil:
		return err // from a field's own UnmarshalJSON or UnmarshalText
	case len(strict) > 0:
		return errors.New(truncate(strict[0].Error()))
	}
	return nil
}

// maxQuotedBytes limits how much of the file an error quotes.
const maxQuotedBytes = 100

func truncate(text string) string { return printable.Line(text, maxQuotedBytes) }

func expectedType(t reflect.Type) string {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return "a string"
	}
	switch t.Kind() {
	case reflect.Bool:
		return "true or false"
	case reflect.Slice, reflect.Array:
		return "an array"
	case reflect.Struct, reflect.Map:
		return "an object"
	case reflect.Uint, reflect.Uint32, reflect.Uint64:
		return "a non-negative integer"
	case reflect.Int, reflect.Int64:
		return "an integer"
	}
	return "a string"
}

func lineNumber(data []byte, offset int64) int {
	return 1 + bytes.Count(data[:min(int64(len(data)), offset)], []byte("\n"))
}
