package dialogue

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/test/fuzzcheck"
)

var invalidPages = map[string]string{
	``:                 "not JSON",
	`{'status': 200}`:  "not JSON",
	"\x1b[2J\xff":      "not JSON",
	`[]`:               "the response is a list, expected an object",
	`"{\u001b}"`:       `the response is the string "{\x1b}"`,
	`{"Status":200}`:   `"status" in the response is missing`,
	`{"status":"200"}`: `is the string "200", expected a number`,
	`{"status":200.5}`: "the status is 200.5",
	`{"status":404}`:   "the status is 404, expected 200",

	`{"status":200,"blocks":[]}`:                           `"response" is missing`,
	`{"status":200,"response":{"blocks":{}}}`:              "is an object, expected a list",
	`{"status":200,"response":{"blocks":[[]]}}`:            `a block is a list, expected an object with "items"`,
	`{"status":200,"response":{"blocks":[{"items":[7]}]}}`: `a record in "items" is 7`,
}

func TestInvalidPages(t *testing.T) {
	for frame, want := range invalidPages {
		body, err := parseResponse([]byte(frame), 200)
		_, pageErr := parsePage(body)

		if got := fmt.Sprint(cmp.Or(err, pageErr)); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", frame, got, want)
		}
	}
}

func TestLimits(t *testing.T) {
	for _, body := range []string{strings.Repeat("{},", maxValues), strings.Repeat(" ", maxResponseBytes)} {
		if _, err := parseResponse([]byte(`{"status":200,"response":[`+body+`0]}`), 200); !errors.Is(err, errTooLarge) {
			t.Errorf("%.9q…: got %v", body, err)
		}
	}
}

// FuzzResponse checks that no response causes a panic, a long or unprintable text, or a page before the first block.
func FuzzResponse(f *testing.F) {
	for frame := range invalidPages {
		f.Add([]byte(frame))
	}
	const items = `[{"receiver":[]},{"sender":"a","receiver":"b","amount":1,"t":1,"prev_hash":null}]`
	f.Add([]byte(`{"status":200,"response":{"pool":` + items + `,"blocks":[{"items":` + items + `}],"next":1}}`))

	f.Fuzz(func(t *testing.T, frame []byte) {
		fuzzcheck.CheckError(t, errors.New("excerpt: "+Excerpt(string(frame), maxValueBytes)))

		body, err := parseResponse(frame, 200)
		fuzzcheck.CheckError(t, err)

		pool, err := parsePool(body)
		fuzzcheck.CheckError(t, err)

		record := Record{Sender: "a", Receiver: "b", Amount: 1}
		fuzzcheck.CheckError(t, record.CheckFields(record.Find(pool)))

		page, err := parsePage(body)
		fuzzcheck.CheckError(t, err)
		if page.Next != 0 && page.Next < len(page.Blocks) {
			t.Errorf("a page of %d blocks ends at %d", len(page.Blocks), page.Next)
		}
	})
}
