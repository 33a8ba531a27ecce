package clients_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

// responseErrors match the error of each client for a wrong response.
var responseErrors = map[string]*regexp.Regexp{
	goClient:   goResponseError,
	command:    goResponseError,
	javaScript: regexp.MustCompile(`^ConnectionError`),
	python:     regexp.MustCompile(`UnreachableError: .*\n$`),
}

var goResponseError = regexp.MustCompile(`invalid response|connection to the node lost|no response|deadline exceeded`)

// wrongMessage replaces a message of a node. content is the part of it that has the result or the event.
type wrongMessage struct {
	name string
	edit func(message, content []byte) []byte
}

func instead(text string) wrongMessage {
	return wrongMessage{fmt.Sprintf("text %.40s", text), func(_, _ []byte) []byte { return []byte(text) }}
}

func withContent(text string) wrongMessage {
	return wrongMessage{fmt.Sprintf("content %.20s", text), func(message, content []byte) []byte {
		return bytes.Replace(message, content, []byte(text), 1)
	}}
}

func replacing(pattern, text string) wrongMessage {
	return wrongMessage{pattern + " as " + text, func(message, _ []byte) []byte {
		return regexp.MustCompile(pattern).ReplaceAll(message, []byte(text))
	}}
}

func withField(name, value string) wrongMessage {
	return wrongMessage{fmt.Sprintf("%s is %.20s", name, value), func(message, content []byte) []byte {
		var fields map[string]json.RawMessage
		_ = json.Unmarshal(content, &fields) // it is from a node
		fields[name] = json.RawMessage(value)

		edited, _ := json.Marshal(fields)
		return bytes.Replace(message, content, edited, 1)
	}}
}

// wrongEnvelopes can replace any message.
var wrongEnvelopes = []wrongMessage{
	instead("Service Unavailable"), instead("null"), instead("[]"), instead("{}"),
	instead(`{"status":403,"error":"Forbidden","path":"/"}`), // of a gateway
	instead(strings.Repeat("[", 100_000) + strings.Repeat("]", 100_000)),
}

var wrongStatuses = []wrongMessage{
	replacing(`^\{"status":20\d`, `{"status":"400"`), replacing(`^\{"status":20\d`, `{"status":302`),
	replacing(`^\{"status":20\d,"error":"\w+"`, `{"status":400,"error":null`),
}

// wrongContents returns messages whose content is wrong as a whole, or in one of the fields.
func wrongContents(fields ...string) []wrongMessage {
	all := []wrongMessage{withContent("null"), withContent("{}"), withContent("[1]")}
	for _, name := range fields {
		all = append(all, replacing(`"`+name+`":`, `"other":`), withField(name, "null"), withField(name, "[[]]"))
	}
	return all
}

// wrongMessages has the kinds of messages that the clients read, each with a call that needs it.
var wrongMessages = []struct {
	kind   string
	marker string // only that kind has it
	run    func(*wrongServer)
	wrong  [][]wrongMessage
}{
	{"status", `"onlineStake":`, (*wrongServer).expectFailedOpen, [][]wrongMessage{
		wrongEnvelopes, wrongStatuses, wrongContents("networkId", "height", "oldest"), {replacing(`"response":`, `"other":`)},
	}},
	{"balance", `"pendingNonce":`, (*wrongServer).expectTrueOutcome, [][]wrongMessage{wrongContents("balance", "pendingNonce")}},
	{"merge", `{"status":202,`, (*wrongServer).expectTrueOutcome, [][]wrongMessage{wrongEnvelopes, wrongStatuses}},
	{"record", `"state":"committed"`, (*wrongServer).expectTrueOutcome, [][]wrongMessage{
		wrongContents("state", "height"),
		{withField("state", `"lost"`), withField("height", "0"), replacing(`"id":"\w+","state":"committed","height":\d+`, otherRecord)},
	}},
	{"subscription", `"topics":["records"]`, (*wrongServer).expectFirstRecord, [][]wrongMessage{wrongContents("networkId")}},
	{"event", `{"topic":"records","records":{"height":1,`, (*wrongServer).expectFirstRecord, [][]wrongMessage{
		wrongEnvelopes, wrongContents("height"), {withField("records", "null"), withField("records", "[{}]")},
	}},
}

var otherRecord = fmt.Sprintf(`"id":"%s","state":"committed","height":1000`, types.Hash{1})

// wrongBodies write the response to the first request of a client, until it has left.
var wrongBodies = map[string]func(w io.Writer){
	"binary": func(w io.Writer) { w.Write([]byte{0xff, 0xfe, 0}) },
	"empty":  func(io.Writer) {},
	"endless": func(w io.Writer) {
		for part := bytes.Repeat([]byte(" "), 1<<20); ; {
			if _, err := w.Write(part); err != nil {
				return
			}
		}
	},
	"trickling": func(w io.Writer) {
		for range time.Tick(100 * time.Millisecond) {
			if _, err := w.Write(bytes.Repeat([]byte(" "), 200)); err != nil {
				return
			}
			if flusher, ok := w.(http.Flusher); ok {
				flusher.Flush()
			}
		}
	},
	"millions of empty items": func(w io.Writer) {
		fmt.Fprintf(w, `{"status":200,"error":"OK","response":{"absent":[%s{}]},"id":1}`, strings.Repeat("{},", 3_000_000))
	},
}

// TestWrongResponses checks that a wrong response is an ordinary error, and never falsifies a result.
func TestWrongResponses(t *testing.T) {
	suitetest.FullOnly(t, "four clients in three languages")
	suitetest.DependOnSources(t)

	for name, start := range adapters {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			adapter := start(t)
			network := inprocess.Start(t, newDesign(t, 1), 0)

			first := newFixture(t, name, adapter, network, 0)
			first.open(first.address())
			first.expect(committed, first.transfer(1))

			for _, m := range wrongMessages {
				if name == command && (m.kind == "subscription" || m.kind == "event") {
					continue // its adapter has no loops
				}

				for _, group := range m.wrong {
					for _, wrong := range group {
						t.Run(m.kind+"/"+wrong.name, func(t *testing.T) {
							m.run(&wrongServer{fixture: newFixture(t, name, adapter, network, 0), marker: m.marker, wrong: wrong})
						})
					}
				}
			}

			for body, write := range wrongBodies {
				t.Run("body/"+body, func(t *testing.T) {
					s := &wrongServer{fixture: newFixture(t, name, adapter, network, 0)}
					s.expectError(s.call(opening(wrongTimeout, serveBody(t, body == "binary", write)))[0])
				})
			}
		})
	}
}

// wrongTimeout ends the attempts of a client that gets only wrong responses.
const wrongTimeout = 100 * time.Millisecond

// wrongServer is a gateway that makes the messages with a marker wrong.
type wrongServer struct {
	*fixture
	marker string
	wrong  wrongMessage

	remaining atomic.Int64 // the number of messages to replace
}

func (s *wrongServer) start() string {
	g := &relaytest.Relay{Responses: func(message []byte) relaytest.Action {
		if !bytes.Contains(message, []byte(s.marker)) || s.remaining.Add(-1) < 0 {
			return relaytest.Forward(message)
		}

		var parts struct{ Response, Records json.RawMessage }
		_ = json.Unmarshal(message, &parts) // it is from a node, and has at most one of them
		return relaytest.Forward(s.wrong.edit(message, append(parts.Response, parts.Records...)))
	}}

	return g.Start(s.T, s.address())
}

// callWithOneWrongMessage lets a client recover, or fail.
func (s *wrongServer) callWithOneWrongMessage(r request) result {
	s.open(s.start())
	s.remaining.Store(1)

	got := s.call(r)[0]
	if s.remaining.Load() > 0 {
		s.Fatalf("%s has received no message with %s: %s", r.Op, s.marker, got.Text)
	}
	return got
}

func (s *wrongServer) expectError(got result) {
	if got.State != failed || !responseErrors[s.client].MatchString(got.Text) {
		s.Errorf("the call is %s, want an error like %s: %.1000s", got.State, responseErrors[s.client], got.Text)
	}
}

func (s *wrongServer) expectFailedOpen() {
	s.remaining.Store(1 << 30)
	s.expectError(s.call(opening(wrongTimeout, s.start()))[0])
}

func (s *wrongServer) expectTrueOutcome() {
	got := s.callWithOneWrongMessage(s.transfer(1))

	switch got.State {
	case unknown:
		got = s.expect(committed, s.resolve(got))[0]
	case committed:
	default:
		s.expectError(got)
		s.expectIncome(0)
		return
	}

	s.expectIncome(1)

	var id types.Hash
	check(s.T, id.UnmarshalText([]byte(got.ID)))
	if found, err := s.network.Nodes[0].Backend().Record(s.Context(), id); err != nil || found.Height != got.Height {
		s.Errorf("the client reports block %d, want %d: %v", got.Height, found.Height, err)
	}
}

func (s *wrongServer) expectFirstRecord() {
	got := s.callWithOneWrongMessage(request{Op: "first", Topic: "records"})
	if got.State != committed || got.Height != 1 {
		s.Errorf("the loop is %s at height %d, want the record of block 1: %.1000s", got.State, got.Height, got.Text)
	}
}

// serveBody returns the address of a server that responds to a request over HTTP or a websocket.
func serveBody(t *testing.T, isBinary bool, write func(io.Writer)) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !websocket.IsWebSocketUpgrade(r) {
			io.Copy(io.Discard, r.Body)
			write(w)
			return
		}

		ws, err := (&websocket.Upgrader{WriteBufferSize: 1 << 10}).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer ws.Close()

		kind := websocket.TextMessage
		if isBinary {
			kind = websocket.BinaryMessage
		}

		ws.NetConn().SetDeadline(time.Now().Add(await.Timeout))
		ws.ReadMessage()
		if frame, err := ws.NextWriter(kind); err == nil {
			write(frame)
			frame.Close()
		}
		ws.ReadMessage()
	}))
	t.Cleanup(server.Close)

	return server.Listener.Addr().String()
}
