package dialogue

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/basics/printable"
)

// The limits of a response. Both leave room for a chain of 50,000 records, which a server may return at once.
const (
	maxResponseBytes = 16 << 20
	maxValues        = 400_000 // a value of three bytes can take hundreds in memory
)

// maxValueBytes limits a value that an error quotes.
const maxValueBytes = 80

// Item is a record as a server shows it. The lab does not prescribe the types of all fields.
type Item map[string]any

// Page is the response of the operation blocks.
type Page struct {
	Blocks [][]Item
	Next   int // the start of the next page; 0: the server returns all blocks at once
}

// StatusError is a valid response with another status than the expected one.
type StatusError struct{ Got, Want int }

func (e StatusError) Error() string {
	return fmt.Sprintf("the status is %d, expected %d", e.Got, e.Want)
}

// parseResponse checks the status of a response, and returns its field "response".
func parseResponse(frame []byte, wantStatus int) (any, error) {
	values := bytes.Count(frame, []byte(",")) + bytes.Count(frame, []byte("{")) + bytes.Count(frame, []byte("["))
	if len(frame) > maxResponseBytes || values > maxValues {
		return nil, errTooLarge
	}

	var response any
	if err := json.Unmarshal(frame, &response); err != nil {
		return nil, ProtocolError{
			Problem: "the response is not JSON: " + Excerpt(err.Error(), 2*maxValueBytes),
			Hint:    "Send one JSON object for each request, and nothing else. In Python, use json.dumps, not str.",
		}
	}

	status, err := field[float64](response, "the response", "status", "a number")
	if err != nil {
		return nil, err
	}
	if !isCount(status) {
		return nil, fmt.Errorf("the status is %v, expected %d", status, wantStatus)
	}
	if int(status) != wantStatus {
		return nil, StatusError{Got: int(status), Want: wantStatus}
	}

	return response.(map[string]any)["response"], nil // field has checked the type
}

func parsePool(body any) ([]Item, error) { return parseItems(body, `"response"`, "pool") }

func parsePage(body any) (Page, error) {
	blocks, err := field[[]any](body, `"response"`, "blocks", "a list")
	if err != nil {
		return Page{}, err
	}

	var page Page
	for _, block := range blocks {
		items, err := parseItems(block, "a block", "items")
		if err != nil {
			return Page{}, err
		}
		page.Blocks = append(page.Blocks, items)
	}

	next, err := field[float64](body, `"response"`, "next", "a number")
	if err == nil && isCount(next) && int(next) >= len(blocks) {
		page.Next = int(next)
	}
	return page, nil
}

func parseItems(parent any, parentName, name string) ([]Item, error) {
	list, err := field[[]any](parent, parentName, name, "a list")
	if err != nil {
		return nil, err
	}

	var items []Item
	for _, value := range list {
		item, ok := value.(map[string]any)
		if !ok {
			return nil, fmt.Errorf("a record in %q is %s, expected an object", name, describe(value))
		}
		items = append(items, item)
	}
	return items, nil
}

// field returns a field of an object. parentName and typeName are for the error.
func field[T any](parent any, parentName, name, typeName string) (value T, err error) {
	object, ok := parent.(map[string]any)
	if !ok {
		return value, fmt.Errorf("%s is %s, expected an object with %q", parentName, describe(parent), name)
	}

	if value, ok = object[name].(T); !ok {
		return value, fmt.Errorf("%q in %s is %s, expected %s", name, parentName, describe(object[name]), typeName)
	}
	return value, nil
}

func isCount(n float64) bool { return n >= 0 && n <= math.MaxInt32 && n == math.Trunc(n) }

func describe(value any) string {
	switch value := value.(type) {
	case nil:
		return "missing or null"
	case []any:
		return "a list"
	case map[string]any:
		return "an object"
	case string:
		return "the string " + printable.Quote(value, maxValueBytes)
	}
	return fmt.Sprint(value)
}

// Excerpt returns about maxBytes bytes of a text as a printable line. It leaves out the middle, because a response
// begins with its status and ends with the newest records.
func Excerpt(text string, maxBytes int) string {
	if len(text) <= maxBytes {
		return printable.Escape(text)
	}

	tail := text[len(text)-maxBytes*3/4:]
	for tail != "" && !utf8.RuneStart(tail[0]) {
		tail = tail[1:]
	}
	return printable.Escape(printable.Truncate(text, maxBytes/4) + tail)
}
