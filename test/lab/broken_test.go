package lab_test

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const (
	markup = "<script>alert(1)</script>]]>\x1b[2J\u009b\u202e\x00"
	// timedOut allows for a busy host, on which the handshake already takes too long.
	timedOut = "no complete response arrived within 1s|handshake in time"
)

func serve(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return "ws://" + server.Listener.Addr().String() + "/ws"
}

func onRequest(respond func(ws *websocket.Conn, request []byte)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ws, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer ws.Close()

		for {
			_, request, err := ws.ReadMessage()
			if err != nil {
				return
			}
			respond(ws, request)
		}
	}
}

func always(kind int, response string) http.HandlerFunc {
	return onRequest(func(ws *websocket.Conn, _ []byte) { ws.WriteMessage(kind, []byte(response)) })
}

// drip is a server that sends its response one byte at a time, so that it is never silent.
func drip(ws *websocket.Conn, _ []byte) {
	_, err := io.WriteString(ws.NetConn(), "\x81\x7e\xff\xff") // a text frame of 65,535 bytes
	for err == nil {
		time.Sleep(50 * time.Millisecond)
		_, err = io.WriteString(ws.NetConn(), " ")
	}
}

func announceTerabyte(ws *websocket.Conn, _ []byte) {
	io.WriteString(ws.NetConn(), "\x81\x7f\x00\x00\x01\x00\x00\x00\x00\x00")
}

func closeWithMarkup(ws *websocket.Conn, _ []byte) {
	ws.WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseInternalServerErr, markup))
}

func TestBrokenServers(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		handler http.HandlerFunc
		problem string
	}{
		"HTTP only":    {func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, markup) }, "no websocket"},
		"no handshake": {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, timedOut},
		"silent":       {onRequest(func(*websocket.Conn, []byte) {}), timedOut},
		"dripping":     {onRequest(drip), timedOut},
		"closing":      {onRequest(closeWithMarkup), "the connection ended.*alert"},
		"huge":         {onRequest(announceTerabyte), "larger than 16 MiB"},
		"long":         {always(websocket.TextMessage, strings.Repeat(markup, 20_000)), "not JSON"},
		"binary":       {always(websocket.BinaryMessage, "\x80\x04\xff\xfe"), "not JSON"},
		"markup":       {always(websocket.TextMessage, `{"status":"<script>\u001b"}`), "expected a number"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			timeout := patient
			if c.problem == timedOut {
				timeout = "--timeout=1s"
			}

			r := checkWithReports(t, serve(t, c.handler), timeout)
			if r.code != 1 || r.Failures != 1 {
				t.Errorf("exit code %d and %d failures, want 1 and 1", r.code, r.Failures)
			}

			for _, text := range r.texts {
				isText := utf8.ValidString(text) && !strings.ContainsAny(text, "\x1b\u009b\u202e\x00")
				if !isText || len(text) > 32<<10 || !regexp.MustCompile(c.problem).MatchString(text) {
					t.Errorf("want a short, printable text with %q, got %.20000q", c.problem, text)
				}
			}
		})
	}
}

// reports are the results of a check. The exported fields are from JUnit.
type reports struct {
	Failures int `xml:"failures,attr"`
	Errors   int `xml:"errors,attr"`

	code  int
	texts []string // terminal, JUnit and HTML
}

func checkWithReports(t *testing.T, url, timeout string) reports {
	t.Helper()

	junit := filepath.Join(t.TempDir(), "junit.xml")
	html := filepath.Join(t.TempDir(), "report.html")
	out, errs, code := posnet(t, "lab", "check", url, timeout, "--junit", junit, "--report", html)

	r := reports{code: code, texts: []string{out + errs, read(t, junit), read(t, html)}}
	must(t, xml.Unmarshal([]byte(read(t, junit)), &r))
	if found := regexp.MustCompile("<script|<table|<h2>Timeline").FindString(read(t, html)); found != "" {
		t.Errorf("the report contains %s", found)
	}
	return r
}

func TestExtraFailsNoPipeline(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	r := checkWithReports(t, startPython(t, "solution.py", patch{canPay, "if can_pay(record, history):"}), patient)
	if r.code != 0 || r.Failures+r.Errors != 0 || !strings.Contains(r.texts[1], "has paid 60 twice") {
		t.Errorf("exit code %d with\n%s", r.code, r.texts[1])
	}
}

// Each response is in time, so only the limit of the whole check ends it. A busy host can cause a timeout before that.
func TestEndlessChain(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	url := serve(t, onRequest(func(ws *websocket.Conn, text []byte) {
		var request struct{ Args struct{ Start int } }
		json.Unmarshal(text, &request)
		time.Sleep(20 * time.Millisecond) // the latency of this server; without it, the endless loop takes a core

		const page = `{"status":200,"response":{"pool":[],"blocks":[{"items":[]}],"next":%d}}`
		ws.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, page, request.Args.Start+1))
	}))

	r := checkWithReports(t, url, "--timeout=600ms")
	isEnded := r.code == 3 && r.Errors > 0 && strings.Contains(r.texts[0], "the check took more than")
	isTimeout := r.code == 1 && regexp.MustCompile("within 600ms|handshake in time").MatchString(r.texts[0])
	if !isEnded && !isTimeout {
		t.Errorf("exit code %d with\n%s", r.code, r.texts[0])
	}
}

func TestCallToSilentServer(t *testing.T) {
	t.Parallel()

	url := serve(t, onRequest(func(*websocket.Conn, []byte) {}))
	_, errs, code := posnet(t, "call", "--url", url, "--timeout=1s", `{"op":"pool"}`)
	if code != 1 || !strings.Contains(errs, "does not respond: increase --timeout") {
		t.Errorf("exit code %d with %s", code, errs)
	}
}

// The server never confirms the close frame, and the commands must end anyway.
func TestCloseFrame(t *testing.T) {
	t.Parallel()

	for _, command := range []string{"lab check", "call {} --url"} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()

			codes := make(chan int, 1)
			url := serve(t, onRequest(func(ws *websocket.Conn, _ []byte) {
				ws.SetCloseHandler(func(code int, _ string) error {
					codes <- code
					<-t.Context().Done()
					return nil
				})
				ws.WriteMessage(websocket.TextMessage, []byte("{}"))
			}))
			posnet(t, append(strings.Fields(command), url, patient)...)

			select {
			case code := <-codes:
				if code != websocket.CloseNormalClosure {
					t.Errorf("the close code is %d", code)
				}
			case <-time.After(await.Timeout):
				t.Error("the server received no close frame")
			}
		})
	}
}

func TestInvalidArguments(t *testing.T) {
	t.Parallel()

	url := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("the check has connected") })
	for args, want := range map[string]string{
		"":                       "requires the argument URL",
		"x" + url:                "the scheme must be",
		url + " --span=0":        "must be 2s to",
		url + " --timeout=0":     "greater than 0",
		url + " --timeout=9999h": "at most",
		url + " -o xml":          "json or yaml",
		url + " --report a.json": "web page",
		url + " --lang de":       "en or zh",
		url + " --csv marks.csv": "requires --each",

		url + " --each *":                   "requires a command",
		url + " --each a b -- posnet":       "in quotes",
		url + " --each missing/* -- posnet": "matches nothing",
		url + " -- no-such-interpreter":     "cannot run the command",
	} {
		_, errs, code := posnet(t, strings.Fields("lab check "+args)...)
		if code != 2 || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d with %s", args, code, errs)
		}
	}
}
