package dialogue

import (
	"fmt"
	"net/http"
	"strconv"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// maxValueBytes limits a value that a problem quotes.
const maxValueBytes = 80

// Cause is the kind of a Mistake. The same cause in the responses of two operations is one mistake.
type Cause string

// The causes after which a request has no result.
const (
	NotListening Cause = "not listening"
	NoWebsocket  Cause = "no websocket"
	Unanswered   Cause = "unanswered"
	Disconnected Cause = "disconnected"
	Unreadable   Cause = "unreadable" // not a response of the lab at all
	Malformed    Cause = "malformed"  // a response that lacks the requested list
	ErrorStatus  Cause = "error status"
)

// The causes that a client adapts to.
const (
	statusType    Cause = "type of the status"
	nullList      Cause = "null for a list"
	misplacedList Cause = "misplaced list"
	requiresArgs  Cause = "requires args"
)

// Mistake is how a server departs from the dialogue of the lab.
type Mistake struct {
	Op      string // of the request; empty: there was no connection
	Cause   Cause
	Status  int // of the response, with the cause ErrorStatus
	Problem phrase.Text
	Hint    phrase.Text // empty: the mistake has no remedy of its own
}

func (m *Mistake) Error() string { return m.Problem.String() }

// wrongStatus returns a mistake with the cause ErrorStatus for a status from 400 on. Other ones are slips.
func wrongStatus(got, want int) *Mistake {
	m := &Mistake{Cause: Cause(fmt.Sprint("status ", got)), Problem: phrase.Of("the status is %d, expected %d", got, want)}
	if got >= http.StatusBadRequest {
		m.Cause = ErrorStatus
		m.Status = got
	}
	return m
}

func wrongType(cause Cause, name string, value any, want phrase.Text) *Mistake {
	return &Mistake{Cause: cause, Problem: phrase.Of("%q is %s, expected %v", name, Describe(value), want)}
}

func tooLarge() *Mistake {
	return &Mistake{
		Cause:   Unreadable,
		Problem: phrase.Of("the response is larger than %d MiB or %d values", maxResponseBytes>>20, maxValues),
		Hint:    phrase.Of("Restart the server with an empty ledger, and look for a loop that keeps adding records or blocks."),
	}
}

// Describe returns a short form of a value of JSON.
func Describe(value any) phrase.Text {
	switch value := value.(type) {
	case nil:
		return phrase.Of("missing or null")
	case []any:
		return phrase.Of("a list")
	case map[string]any:
		return phrase.Of("an object")
	case string:
		return phrase.Of("the string %s", printable.Quote(value, maxValueBytes))
	case float64:
		if text := strconv.FormatFloat(value, 'f', -1, 64); len(text) <= maxValueBytes {
			return phrase.Verbatim(text)
		}
	}
	return phrase.Verbatim(fmt.Sprint(value))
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
