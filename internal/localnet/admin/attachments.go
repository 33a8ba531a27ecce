package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
)

// Attachment is a helper for tests that begins to use the network of "posnet up -- COMMAND".
type Attachment struct {
	Process string // tells the test processes apart
	IsSuite bool   // it is about to prepare a shared network, which must end as it is now
}

// AttachmentResult is the result of attaching, or of detaching.
type AttachmentResult struct {
	Warnings []string `json:"warnings,omitempty"`
	Error    string   `json:"error,omitempty"`
}

// Departure is how an attachment ends.
type Departure string

// A helper sends one of the first two.
const (
	DepartureKeep   Departure = "keep"   // no test has taken a turn, so the suite may have run to seed the chain
	DepartureRevert Departure = "revert" // a test has taken a turn
	DepartureLost   Departure = "lost"   // the process has ended without a word
)

// AttachFunc begins an attachment, and returns the function that ends it.
type AttachFunc func(context.Context, Attachment) (_ AttachmentResult, detach func(Departure) AttachmentResult)

// serve handles a request such as POST /attach?process=123&suite=true. The attachment lasts as long as the connection, so
// that of a killed process ends at once. The response has two lines of JSON. The second follows a line with the Departure.
func (f AttachFunc) serve(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	defer conn.Close()

	// The writes fail only if the helper is gone, and then the read fails, too.
	result, detach := f(r.Context(), Attachment{Process: query.Get("process"), IsSuite: query.Get("suite") == "true"})
	fmt.Fprint(conn, "HTTP/1.0 200 OK\r\n\r\n")
	_ = json.NewEncoder(conn).Encode(result)

	departure := DepartureLost
	if line, err := buffered.ReadSlice('\n'); err == nil {
		departure = Departure(strings.TrimSpace(string(line)))
	}
	_ = json.NewEncoder(conn).Encode(detach(departure))
}
