package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// controlCharResponse has characters that control a terminal.
const controlCharResponse = "{\"status\":200,\"response\":\"\x1b[2J\u009b2J\a ü \u202e\n\x80\"}"

// serveFakeNode serves controlCharResponse as the response to all operations but "silence", which has none.
// The response is also written to the file raw. "fakenode VARIABLE" sets the variable to the port.
func serveFakeNode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: fakenode VARIABLE")
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if request, _ := io.ReadAll(r.Body); string(request) == `{"op":"silence"}` {
			<-r.Context().Done()
		}
		_, _ = io.WriteString(w, controlCharResponse) // the script checks what it receives
	}))
	ts.Defer(server.Close)
	ts.Check(os.WriteFile(ts.MkAbs("raw"), []byte(controlCharResponse+"\n"), 0o600))
	ts.Setenv(args[0], strings.TrimPrefix(server.URL, "http://127.0.0.1:"))
}
