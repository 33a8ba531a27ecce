package dialogue

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

var invalidPages = map[string]string{
	``:                "not JSON",
	`{'status': 200}`: "not JSON",
	"\x1b[2J\xff":     "not JSON",
	`[]`:              "the response is a list, expected an object",
	`"{\u001b}"`:      `the response is the string "{\x1b}"`,
	`{"Status":200}`:  `"status" is missing`,
	`{"status":2.5}`:  `"status" is 2.5, expected a number`,
	`{"status":404}`:  "the status is 404, expected 200",

	`{"status":200,"response":"Hi"}`:                       `found the string "Hi", expected an object with "blocks"`,
	`{"status":200,"response":{"blocks":{}}}`:              "is an object, expected a list",
	`{"status":200,"response":{"blocks":[{"items":[7]}]}}`: `a record in "items" is 7`,
}

func TestInvalidPages(t *testing.T) {
	for frame, want := range invalidPages {
		if err := parseBlocks([]byte(frame)).err(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", frame, err, want)
		}
	}
}

// Each page has one block with one record, and one slip.
var slips = map[string]string{
	`{"status":"200","response":{"blocks":[{"items":[{}]}]}}`: `is the string "200", expected a number`,
	`{"response":{"blocks":[{"items":[{}]}]}}`:                `"status" is missing`,
	`{"status":202,"response":{"blocks":[{"items":[{}]}]}}`:   "the status is 202, expected 200",
	`{"status":200,"blocks":[{"items":[{}]}]}`:                `"blocks" is not inside "response"`,
	`{"status":200,"response":[{"items":[{}]}]}`:              `under the name "blocks"`,
	`{"status":200,"response":{"chain":[{"items":[{}]}]}}`:    `under the name "blocks"`,
	`{"status":200,"response":{"blocks":[[{}]]}}`:             `under the name "items"`,
}

func TestSlipsAreUnderstood(t *testing.T) {
	for frame, want := range slips {
		r := parseBlocks([]byte(frame))

		isRead := r.failure == nil && len(r.page.Blocks) == 1 && len(r.page.Blocks[0]) == 1
		if !isRead || len(r.slips) != 1 || !strings.Contains(r.slips[0].Error(), want) {
			t.Errorf("%s: got %v with %v and %v, want %s", frame, r.page, r.slips, r.failure, want)
		}
	}
}

func TestLimits(t *testing.T) {
	for _, body := range []string{strings.Repeat("{},", maxValues), strings.Repeat(" ", maxResponseBytes)} {
		if err := parsePool([]byte(`{"status":200,"response":[` + body + `{}]}`)).err(); err == nil || err.Error() != tooLarge().Error() {
			t.Errorf("%.9q…: got %v", body, err)
		}
	}
}

func TestResponseMayReachTheLimits(t *testing.T) {
	// The limits are checked first, so a frame that is no JSON from its first byte keeps this test fast.
	values := "x{[" + strings.Repeat(",", maxValues-2)
	expectMistake(t, parseMerge([]byte(values)).err(), Unreadable, "not JSON")
	expectMistake(t, parseMerge([]byte(values+",")).err(), Unreadable, "larger than")

	expectMistake(t, parseMerge(make([]byte, maxResponseBytes)).err(), Unreadable, "not JSON")
}

func TestSyntaxErrorIsQuoted(t *testing.T) {
	err := parsePool([]byte(`{'status': 200}`)).err()

	m := expectMistake(t, err, Unreadable, `invalid character '\'' looking for beginning of object key string`)
	if !strings.Contains(m.Hint.String(), "json.dumps") {
		t.Errorf("got the hint %q", m.Hint)
	}
}

func TestStatusIsAPositiveInteger(t *testing.T) {
	for value, want := range map[string]struct {
		status int
		causes string
	}{
		`202`:        {202, ""},
		`202.0`:      {202, ""},
		`"202"`:      {202, "type of the status"},
		`"400"`:      {400, "type of the status, error status"},
		`2147483647`: {2147483647, "error status"},
		`2147483648`: {0, "type of the status"},
		`0`:          {0, "type of the status"},
		`-202`:       {0, "type of the status"},
		`"-202"`:     {0, "type of the status"},
		`202.5`:      {0, "type of the status"},
		`"Accepted"`: {0, "type of the status"},
	} {
		if r := parseMerge([]byte(`{"status":` + value + `}`)); r.status != want.status || causes(r) != want.causes {
			t.Errorf("%s: got %d with %q, want %+v", value, r.status, causes(r), want)
		}
	}
}

func TestListIsFoundOrExplained(t *testing.T) {
	for frame, want := range map[string]struct {
		blocks int
		causes string
	}{
		`{"status":200,"response":{"blocks":[]}}`:                    {0, ""},
		`{"status":200,"blocks":[],"response":{"blocks":[[],[]]}}`:   {2, "misplaced list"},
		`{"status":200,"response":{"blocks":[{"items":[]}],"a":[]}}`: {1, ""},
		`{"status":"200","response":{"blocks":[{},{},[]]}}`:          {3, "type of the status, null for a list, misplaced list"},
		`{"status":200,"response":{"blocks":null}}`:                  {0, "null for a list"},
		`{"status":200}`: {0, "null for a list"},
		`{"status":200,"response":{"a":[[]],"b":[[]]}}`: {0, "null for a list"},
		`{"status":200,"response":{"blocks":7}}`:        {0, "malformed"},
		`{"status":200,"response":7}`:                   {0, "malformed"},
		`{"status":500,"response":7}`:                   {0, "error status"},
		`{"event":"block"}`:                             {0, "type of the status, null for a list, unreadable"},
	} {
		if r := parseBlocks([]byte(frame)); len(r.page.Blocks) != want.blocks || causes(r) != want.causes {
			t.Errorf("%s: got %d blocks with %q, want %+v", frame, len(r.page.Blocks), causes(r), want)
		}
	}
}

// causes lists those of the slips, and then that of the failure.
func causes(r *response) string {
	var list []string
	for _, m := range append(r.slips, r.failure) {
		if m != nil {
			list = append(list, string(m.Cause))
		}
	}
	return strings.Join(list, ", ")
}

func TestNextMarksAPageIfItIsAPosition(t *testing.T) {
	const block = `{"items":[]}`

	for _, test := range []struct {
		blocks, next string
		isPaged      bool
		want         int
	}{
		{"", "0", true, 0},
		{block, "1", true, 1},
		{block, "9", true, 9},
		{block, "0", false, 0},
		{block, "1.5", false, 0},
		{"", "null", false, 0},
	} {
		frame := `{"status":200,"response":{"blocks":[` + test.blocks + `],"next":` + test.next + `}}`

		if page := parseBlocks([]byte(frame)).page; page.IsPaged != test.isPaged || page.Next != test.want {
			t.Errorf("%s: got %+v", frame, page)
		}
	}
}

func TestOnlyAccountsIgnoreCase(t *testing.T) {
	pool := parsePool([]byte(`{"status":200,"response":{"pool":[{"sender":"A","receiver":"B","prev_hash":"C"}]}}`)).pool

	if want := (Item{"sender": "a", "receiver": "b", "prev_hash": "C"}); len(pool) != 1 || !maps.Equal(pool[0], want) {
		t.Errorf("got %v, want %v", pool, want)
	}
}

// FuzzResponse checks that no response causes a panic, a long or unprintable text, or a page before the first block.
func FuzzResponse(f *testing.F) {
	for _, frames := range []map[string]string{invalidPages, slips} {
		for frame := range frames {
			f.Add([]byte(frame))
		}
	}
	const items = `[{"receiver":[]},{"sender":"a","receiver":"b","amount":1,"t":1,"prev_hash":null}]`
	f.Add([]byte(`{"status":200,"response":{"pool":` + items + `,"blocks":[{"items":` + items + `}],"next":1}}`))

	f.Fuzz(func(t *testing.T, frame []byte) {
		fuzzcheck.CheckError(t, errors.New("excerpt: "+Excerpt(string(frame), maxValueBytes)))

		pool, blocks := parsePool(frame), parseBlocks(frame)
		for _, r := range []*response{pool, blocks, parseMerge(frame)} {
			fuzzcheck.CheckError(t, r.err())
			for _, m := range r.slips {
				fuzzcheck.CheckError(t, m)
			}
		}

		record := Record{Sender: "a", Receiver: "b", Amount: 1}
		for _, item := range pool.pool {
			problem := record.Compare(item)
			fuzzcheck.CheckError(t, errors.New("item: "+problem.String()))

			if problem.IsEmpty() && record.Likeness(item) == 0 {
				t.Errorf("%v is complete, but not recognized", item)
			}
		}

		if page := blocks.page; page.Next != 0 && page.Next < len(page.Blocks) {
			t.Errorf("a page of %d blocks ends at %d", len(page.Blocks), page.Next)
		}
	})
}
