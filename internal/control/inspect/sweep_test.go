package inspect

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

// scriptedSocket responds to the operation block with its frames in turn, and then repeats the last one.
type scriptedSocket struct {
	frames []string
	height int
	growth int // blocks between two requests for the height
	next   string

	sent        int // requests, without those for the height
	heights     int // requests for the height
	closesAfter int // so many requests for the height succeed; 0: all
}

// These frames stand for errors.
const (
	closed   = `{"status":"closed"}`
	tooLarge = `{"status":"too large"}`
)

func (s *scriptedSocket) Send(r message.Request) error {
	if r.Op == message.OpStatus {
		s.next = fmt.Sprintf(`{"status":200,"response":{"height":%d}}`, s.height)
		s.height += s.growth
		if s.heights++; s.closesAfter > 0 && s.heights > s.closesAfter {
			s.next = closed
		}
		return nil
	}

	s.sent++
	if s.next = s.frames[0]; len(s.frames) > 1 {
		s.frames = s.frames[1:]
	}
	return nil
}

func (s *scriptedSocket) Receive() ([]byte, error) {
	return []byte(s.next), map[string]error{closed: io.EOF, tooLarge: ErrTooLarge}[s.next]
}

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

func newSweep(requests int) *sweep {
	return &sweep{requests: slices.Repeat(each(message.OpBlock, arguments{}), requests), isStrict: true}
}

func TestSweepSendsFortyRequestsPerPoll(t *testing.T) {
	s := newSweep(50)
	node, peer := script(`{}`), script(`{}`)

	if err := s.run(session{node}, session{peer}); !strings.Contains(fmt.Sprint(err), "only 40 of 50 requests") || node.sent != 40 {
		t.Errorf("first poll: got %v after %d requests", err, node.sent)
	}
	if err := s.run(session{node}, session{peer}); err != nil || node.sent != 50 || s.matches != 50 {
		t.Errorf("second poll: got %v after %d requests, with %d matches", err, node.sent, s.matches)
	}
}

// A poll has five tries, so the thirtieth one at different heights is in the sixth poll.
func TestRequestIsSkippedIfItsNodesAreNeverAtOneHeight(t *testing.T) {
	for name, tt := range map[string]struct{ lag, growth int }{
		"the node lags":                {lag: 1},
		"both get a block in each try": {growth: 1},
	} {
		s := newSweep(2)
		node, peer := script(`{"x":0}`), script(`{"x":1}`)
		peer.height = tt.lag
		node.growth, peer.growth = tt.growth, tt.growth

		for poll := 1; poll <= 6; poll++ {
			if err := s.run(session{node}, session{peer}); !errors.Is(err, errSkewed) || s.done != poll/6 {
				t.Errorf("%s: poll %d has passed %d requests: %v", name, poll, s.done, err)
			}
		}
	}
}

func TestRequestIsNotSkippedAfterThreeDifferencesAtOneHeight(t *testing.T) {
	for differences, want := range map[int]string{2: "<nil>", 3: "response.x is 0 instead of 1"} {
		s := newSweep(1)
		node, peer := script(`{"x":0}`), script(`{"x":1}`)
		for range differences {
			if s.try(s.requests[0], session{node}, session{peer}) == nil {
				t.Fatal("the responses match")
			}
		}

		peer.height = 1
		var err error
		for range maxSkewedTries {
			err = s.run(session{node}, session{peer})
		}

		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("after %d differences: got %v, want %s", differences, err, want)
		}
	}
}

func TestSweepTellsFailuresOfNodeAndPeerApart(t *testing.T) {
	closing := func(frames string) *scriptedSocket {
		s := script(frames)
		s.closesAfter = 1
		return s
	}

	for name, tt := range map[string]struct {
		node, peer  *scriptedSocket
		isPeerFault bool
	}{
		"no response of the node": {script(closed), script(`{}`), false},
		"no response of the peer": {script(`{}`), script(closed), true},
		"no height of the node":   {closing(`{"x":0}`), script(`{"x":1}`), false},
		"no height of the peer":   {script(`{"x":0}`), closing(`{"x":1}`), true},
	} {
		s := newSweep(1)

		err := s.run(session{tt.node}, session{tt.peer})
		if !errors.Is(err, io.EOF) || errors.Is(err, errPeer) != tt.isPeerFault || s.done != 0 {
			t.Errorf("%s: got %v after %d requests", name, err, s.done)
		}
	}
}

func TestTooLargeResponseIsSkippedAndEndsThePoll(t *testing.T) {
	s := newSweep(2)
	node, peer := script(tooLarge+`|{}`), script(`{}`)

	if err := s.run(session{node}, session{peer}); !errors.Is(err, ErrTooLarge) || node.sent != 1 {
		t.Errorf("first poll: got %v after %d requests", err, node.sent)
	}
	if err := s.run(session{node}, session{peer}); err != nil || s.matches != 1 {
		t.Errorf("second poll: got %v with %d matches", err, s.matches)
	}
}

func TestSweepRemembersALimitedNumberOfFields(t *testing.T) {
	response := object{}
	for i := range maxPeerFields + 1 {
		response[fmt.Sprint(i)] = true
	}

	var s sweep
	if d := s.compareFields(message.OpBlock, response, response); d != nil || len(s.peerFields) != maxPeerFields {
		t.Errorf("got the difference %v, and %d fields", d, len(s.peerFields))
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
