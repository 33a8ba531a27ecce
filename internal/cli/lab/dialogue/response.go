package dialogue

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// The limits of a response. Both leave room for a chain of 50,000 records, which a server may return at once.
const (
	maxResponseBytes = 16 << 20
	maxValues        = 400_000 // a value of three bytes can take hundreds in memory
)

// Page is the response of the operation blocks.
type Page struct {
	Blocks  [][]Item
	IsPaged bool // the server may return only some of the blocks
	Next    int  // the start of the next page
}

// response is a message, read as the response to one operation.
type response struct {
	fields map[string]any
	status int // 0: it has none

	pool []Item
	page Page

	slips   []*Mistake // after which the message is still understood
	failure *Mistake   // after which it is not
}

// parse reads the part that all responses have.
func parse(frame []byte, wantStatus int) *response {
	r := &response{}

	values := bytes.Count(frame, []byte(",")) + bytes.Count(frame, []byte("{")) + bytes.Count(frame, []byte("["))
	if len(frame) > maxResponseBytes || values > maxValues {
		r.failure = tooLarge()
		return r
	}

	var message any
	err := json.Unmarshal(frame, &message)
	r.fields, _ = message.(map[string]any)

	hint := phrase.Of("Send one JSON object for each request. In Python, use json.dumps, not str.")
	switch {
	case err != nil:
		problem := phrase.Of("the response is not JSON: %s", Excerpt(err.Error(), 2*maxValueBytes))
		r.failure = &Mistake{Cause: Unreadable, Problem: problem, Hint: hint}
	case r.fields == nil:
		problem := phrase.Of("the response is %s, expected an object", Describe(message))
		r.failure = &Mistake{Cause: Unreadable, Problem: problem, Hint: hint}
	default:
		r.readStatus(wantStatus)
	}
	return r
}

func (r *response) readStatus(want int) {
	value := r.fields["status"]

	number, isNumber := value.(float64)
	if !isNumber || !isCount(number) || number == 0 {
		r.slips = append(r.slips, wrongType(statusType, "status", value, phrase.Of("a number")))

		text, _ := value.(string)
		number, _ = strconv.ParseFloat(text, 64)
	}
	if !isCount(number) || number == 0 {
		return
	}

	r.status = int(number)
	switch m := wrongStatus(r.status, want); {
	case r.status == want:
	case m.Cause == ErrorStatus:
		r.failure = m
	default:
		r.slips = append(r.slips, m)
	}
}

func parseMerge(frame []byte) *response { return parse(frame, http.StatusAccepted) }

func parsePool(frame []byte) *response {
	r := parse(frame, http.StatusOK)
	r.pool = r.items(r.body("pool"), "pool")

	return r
}

func parseBlocks(frame []byte) *response {
	r := parse(frame, http.StatusOK)
	for _, block := range r.body("blocks") {
		r.page.Blocks = append(r.page.Blocks, r.items(r.list(block, "items"), "items"))
	}

	body, _ := r.fields["response"].(map[string]any)
	if next, ok := body["next"].(float64); ok && isCount(next) && int(next) >= len(r.page.Blocks) {
		r.page.IsPaged = true
		r.page.Next = int(next)
	}
	return r
}

// body returns the list that an operation responds with.
func (r *response) body(name string) []any {
	if list, isAtTop := r.fields[name].([]any); isAtTop && r.fields["response"] == nil {
		r.slip(&Mistake{Cause: misplacedList, Problem: phrase.Of(`%q is not inside "response"`, name)})
		return list
	}

	list := r.list(r.fields["response"], name)

	// Without a status and without a list, nothing shows that the server knows the lab.
	if list == nil && r.status == 0 && len(r.slips) > 0 {
		r.failure = &Mistake{Cause: Unreadable, Problem: r.slips[0].Problem}
	}
	return list
}

// list returns the list of a name in an object. It also finds one that has another name, or replaces the object.
func (r *response) list(parent any, name string) []any {
	object, isObject := parent.(map[string]any)
	if list, ok := object[name].([]any); ok || r.failure != nil {
		return list
	}

	candidates := append([]any{parent}, slices.Collect(maps.Values(object))...)
	candidates = slices.DeleteFunc(candidates, func(value any) bool { return !isList(value) })

	switch {
	case len(candidates) == 1:
		r.slip(&Mistake{Cause: misplacedList, Problem: phrase.Of("a list is not in an object under the name %q", name)})
		return candidates[0].([]any)
	case parent == nil, isObject && object[name] == nil:
		r.slip(wrongType(nullList, name, nil, phrase.Of("a list")))
	case isObject:
		r.failure = wrongType(Malformed, name, object[name], phrase.Of("a list"))
	default:
		problem := phrase.Of("found %s, expected an object with %q", Describe(parent), name)
		r.failure = &Mistake{Cause: Malformed, Problem: problem}
	}
	return nil
}

func (r *response) items(list []any, name string) (items []Item) {
	for _, value := range list {
		item, ok := value.(map[string]any)
		if !ok {
			problem := phrase.Of("a record in %q is %s, expected an object", name, Describe(value))
			r.failure = &Mistake{Cause: Malformed, Problem: problem}
			return nil
		}

		for _, role := range []string{"sender", "receiver"} {
			if account, ok := item[role].(string); ok {
				item[role] = strings.ToLower(account) // the case of a UUID has no meaning
			}
		}
		items = append(items, item)
	}
	return items
}

// slip adds a mistake once, however many blocks have it.
func (r *response) slip(m *Mistake) {
	if !slices.ContainsFunc(r.slips, func(other *Mistake) bool { return other.Cause == m.Cause }) {
		r.slips = append(r.slips, m)
	}
}

// defects describes what is wrong with the message as a response; empty: nothing.
func (r *response) defects() (causes string) {
	for _, m := range r.slips {
		causes += string(m.Cause) + ";"
	}
	if r.failure != nil {
		causes += string(r.failure.Cause) + strconv.Itoa(r.status)
	}
	return causes
}

func isList(value any) bool {
	_, ok := value.([]any)
	return ok
}

func isCount(n float64) bool { return n >= 0 && n <= math.MaxInt32 && n == math.Trunc(n) }
