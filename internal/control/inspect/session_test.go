package inspect

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// queuedSocket delivers its frames whatever it is sent, and then ends.
type queuedSocket struct {
	frames []string
	sent   []message.Request
}

func (s *queuedSocket) Send(r message.Request) error {
	s.sent = append(s.sent, r)
	return nil
}

func (s *queuedSocket) Receive() ([]byte, error) {
	if len(s.frames) == 0 {
		return nil, io.EOF
	}

	frame := s.frames[0]
	s.frames = s.frames[1:]
	return []byte(frame), nil
}

func success(result string) string { return `{"status":200,"response":` + result + `}` }

func toJSON(t *testing.T, value any) string {
	t.Helper()

	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}

	return string(text)
}

// exchange is a request of a sweep with the frames of a node.
type exchange struct {
	frames []string
	want   string // the result as JSON, or part of the error
	sent   string // the requests as JSON; empty: any
}

func (e exchange) check(t *testing.T, name string, r request) {
	t.Helper()

	socket := &queuedSocket{frames: e.frames}
	result, err := session{socket}.read(r)

	if got := toJSON(t, result); err == nil && got != e.want || err != nil && !strings.Contains(err.Error(), e.want) {
		t.Errorf("%s: got %.300s and %v, want %s", name, got, err, e.want)
	}
	if sent := toJSON(t, socket.sent); e.sent != "" && sent != e.sent {
		t.Errorf("%s: it has sent %s, want %s", name, sent, e.sent)
	}
}

func TestReadResponse(t *testing.T) {
	const result = `{"reason":"","response":{"x":1},"status":200}`

	afterEvents := func(count int) []string {
		return append(slices.Repeat([]string{`{"topic":"blocks"}`}, count), success(`{"x":1}`))
	}
	unknownOperation := fmt.Sprintf(`{"status":404,"reason":%q}`, message.ReasonUnknownOperation)

	for name, e := range map[string]exchange{
		"empty arguments are omitted":     {frames: afterEvents(0), want: result, sent: `[{"op":"block"}]`},
		"events may precede the response": {frames: afterEvents(maxSkippedFrames - 1), want: result},
		"but not forever":                 {frames: afterEvents(maxSkippedFrames), want: "it sends events instead of a response"},
		"an older release lacks it":       {frames: []string{unknownOperation}, want: errIncomparable.Error()},
		"the frame is not JSON":           {frames: []string{`<html>`}, want: "invalid character"},
		"the connection ends":             {want: "EOF"},

		"an error keeps its reason, but not its text": {
			frames: []string{`{"status":400,"reason":"Invalid","error":"text"}`}, want: `{"reason":"Invalid","response":null,"status":400}`,
		},
	} {
		e.check(t, name, request{op: message.OpBlock, args: arguments{}})
	}
}

func TestOrderHasAChallengeOfItsNode(t *testing.T) {
	challenge := toJSON(t, types.Hash{7})

	for name, e := range map[string]exchange{
		"with a challenge": {
			frames: []string{success(`{"challenge":` + challenge + `}`), `{"status":403}`},
			want:   `{"reason":"","response":null,"status":403}`,
			sent:   `[{"op":"challenge"},{"op":"mine","args":{"challenge":` + challenge + `,"height":1}}]`,
		},
		"without one": {want: "EOF", sent: `[{"op":"challenge"}]`},
	} {
		e.check(t, name, request{op: message.OpMine, args: arguments{"height": 1}, isOrder: true})
	}
}

func TestReadPages(t *testing.T) {
	endless := func(items string) []string {
		return slices.Repeat([]string{success(`{"next":"a","records":` + items + `}`)}, maxPages)
	}

	for name, e := range map[string]exchange{
		"it follows cursors to the last page": {
			frames: []string{success(`{"records":[1,2],"next":"a"}`), success(`{"records":[],"next":"b"}`), success(`{"records":[3]}`)},
			want:   `{"records":[1,2,3]}`,
			sent:   `[{"op":"history"},{"op":"history","args":{"cursor":"a"}},{"op":"history","args":{"cursor":"b"}}]`,
		},
		"it keeps ten items":  {frames: endless(`[1,2,3]`), want: `{"records":[1,2,3,1,2,3,1,2,3,1]}`},
		"it reads ten pages":  {frames: endless(`[]`), want: `{"records":[]}`},
		"the connection ends": {frames: endless(`[1]`)[1:], want: "EOF"},
	} {
		e.check(t, name, request{op: message.OpHistory, pages: "records"})
	}
}

func TestReadStream(t *testing.T) {
	const (
		progress = `{"topic":"events","events":{"height":9,"events":[]}}`
		event    = `{"events":{"events":[1]},"topic":"events"}`
		block    = `{"block":{"index":1,"name":"local"},"topic":"blocks"}`
		accepted = `"reason":"","response":{},"status":200`
		end      = accepted + `,"unsubscribe":{` + accepted + `}}`
	)
	ok := success(`{}`)
	onlyProgress := slices.Concat([]string{ok}, slices.Repeat([]string{progress}, maxSkippedFrames), []string{ok})

	for name, e := range map[string]exchange{
		"it keeps the first frames with content": {
			frames: []string{ok, progress, event, progress, block, event, ok},
			want:   `{"frames":[` + event + `,{"block":{"index":1},"topic":"blocks"}],` + end,
			sent:   `[{"op":"subscribe","args":{"from":1,"topics":["events"]}},{"op":"unsubscribe","args":{"topics":["events"]}}]`,
		},
		"it gives up on a stream without content": {frames: onlyProgress, want: `{"frames":null,` + end},
		"a refusal has no frames":                 {frames: []string{`{"status":400}`}, want: `{"reason":"","response":null,"status":400}`},
		"the connection ends":                     {frames: []string{ok, event}, want: "the stream has ended after 1 of 2 frames"},
	} {
		e.check(t, name, request{op: message.OpSubscribe, args: arguments{"topics": []string{"events"}, "from": 1}, frames: 2})
	}
}

func TestNodeMustWaitForTheNextBlock(t *testing.T) {
	before, response := success(`{"height":5}`), success(`{}`)

	for name, tt := range map[string]struct {
		frames []string
		want   string
	}{
		"it waits":            {[]string{before, response, success(`{"height":6}`)}, "<nil>"},
		"it responds at once": {[]string{before, response, before}, "it has returned status 200 at height 5, although minHeight is 6"},
		"no response":         {[]string{before}, "EOF"},
		"no second height":    {[]string{before, response}, "EOF"},
	} {
		socket := &queuedSocket{frames: tt.frames}

		if err := (session{socket}).checkWait(request{op: message.OpBlock}); fmt.Sprint(err) != tt.want {
			t.Errorf("%s: got %v, want %s", name, err, tt.want)
		}
		if sent := toJSON(t, socket.sent); !strings.Contains(sent, `{"op":"block","args":{"minHeight":6}}`) {
			t.Errorf("%s: it has sent %s", name, sent)
		}
	}
}
