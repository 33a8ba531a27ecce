package poll

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

// scriptedSocket responds to the operation block with its frames in turn, and then repeats the last one.
type scriptedSocket struct {
	frames []string
	height int
	next   string
}

func (s *scriptedSocket) Send(r message.Request) error {
	if r.Op == message.OpStatus {
		s.next = fmt.Sprintf(`{"status":200,"response":{"height":%d}}`, s.height)
		return nil
	}

	if s.next = s.frames[0]; len(s.frames) > 1 {
		s.frames = s.frames[1:]
	}
	return nil
}

func (s *scriptedSocket) Receive() ([]byte, error) { return []byte(s.next), nil }

// script returns a socket for results or whole frames, which are separated by "|".
func script(text string) *scriptedSocket {
	var s scriptedSocket
	for frame := range strings.SplitSeq(text, "|") {
		if !strings.HasPrefix(frame, `{"status"`) {
			frame = `{"status":200,"response":` + frame + `}`
		}
		s.frames = append(s.frames, frame)
	}
	return &s
}

func TestSweep(t *testing.T) {
	const unknownArgument = `{"status":400,"error":"Operation \"block\" has no argument \"ids\": it takes none"}`

	for _, tt := range []struct {
		name, node, peer string
		lag              int
		isLenient        bool
		matches          int
		want             string
	}{
		{name: "equal", node: `{"x":1}`, peer: `{"x":1}`, matches: 2},
		{name: "local field", node: `{"name":"a"}`, peer: `{"name":"b"}`, matches: 2},
		{name: "field of its own", node: `{"x":1,"y":2}`, peer: `{"x":1}`, matches: 2},
		{name: "late index", node: strings.Repeat(`{"x":0}|`, 3*triesPerPoll) + `{"x":1}`, peer: `{"x":1}`, matches: 2},
		{name: "older release", node: `{}`, peer: `{"x":1}`, isLenient: true, matches: 2},
		{name: "older argument", node: unknownArgument, peer: `{"x":1}`},
		{name: "never at one height", node: `{"x":0}`, peer: `{"x":1}`, lag: 1},

		{name: "other value", node: `{"x":2}`, peer: `{"x":1}`, want: "response.x is 2 instead of 1, in the response to block {}"},
		{name: "missing field", node: `{}`, peer: `{"x":1}`, want: "response.x is missing instead of present"},
		{name: "ignored argument", node: `{"x":1}`, peer: `{"x":1}|{}`, matches: 1, want: "response.x is present instead of missing"},
		{name: "error", node: `{"status":404}`, peer: `{"x":1}`, want: "status is 404 instead of 200"},
	} {
		s := sweep{requests: each(message.OpBlock, arguments{}, arguments{}), isStrict: !tt.isLenient}
		node, peer := script(tt.node), script(tt.peer)
		peer.height = tt.lag

		var err error
		for range 2 * maxSkewedTries {
			err = s.run(session{node}, session{peer})
		}

		if (err == nil) != (tt.want == "") || !strings.Contains(fmt.Sprint(err), tt.want) || s.matches != tt.matches {
			t.Errorf("%s: got %d matches and %v, want %d and %q", tt.name, s.matches, err, tt.matches, tt.want)
		}
	}
}

func TestIgnoredMinHeight(t *testing.T) {
	s := sweep{requests: []request{{op: message.OpBlock, checksWait: true}}}

	err := s.run(session{script(`{}`)}, session{})
	if !strings.Contains(fmt.Sprint(err), "status 200 at height 0, although minHeight is 1") {
		t.Errorf("got %v", err)
	}
}

// Tenants choose the program that responds.
func FuzzSession(f *testing.F) {
	f.Add(`{"records":[1],"next":"a"}`)
	f.Add(`{"status":200,"topic":"events","events":{"events":[]}}`)

	f.Fuzz(func(t *testing.T, frames string) {
		s := sweep{isStrict: true, requests: []request{
			{op: message.OpHistory, pages: "records"}, {op: message.OpSubscribe, frames: 1},
			{op: message.OpProof}, {op: message.OpPool, sender: "a"}, {op: message.OpMine, isOrder: true},
		}}
		frame, _, _ := strings.Cut(frames, "|")

		if err := s.run(session{script(frame)}, session{script(frame)}); s.difference != nil {
			t.Errorf("a node contradicts itself: %v", err)
		}
	})
}
