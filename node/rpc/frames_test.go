package rpc_test

import (
	"bytes"
	"encoding/binary"
	"runtime"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
)

// writeRaw sends one unfragmented frame of n equal bytes without allocating it. The mask is zero,
// so the payload is not changed.
func (s testClient) writeRaw(n int, b byte) error {
	header := append([]byte{0x81, 0x80 | 127}, binary.BigEndian.AppendUint64(nil, uint64(n))...)
	if _, err := s.NetConn().Write(append(header, 0, 0, 0, 0)); err != nil {
		return err
	}
	chunk := bytes.Repeat([]byte{b}, 64<<10)
	for n > 0 {
		wrote, err := s.NetConn().Write(chunk[:min(n, len(chunk))])
		if err != nil {
			return err
		}
		n -= wrote
	}
	return nil
}

// The server rejects an oversized frame without storing it, and the connection remains usable.
func TestLargeFrame(t *testing.T) {
	s := connect(t, serve(t, newFakeBackend(), rpc.Options{}))
	want := `{"status":413,"error":"The frame is too large: at most 4194304 bytes are allowed; send the records in several","reason":"RequestEntityTooLarge","response":null}`
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	const size = 40 << 20
	if err := s.writeRaw(size, ' '); err != nil {
		t.Fatal(err)
	}
	if got := s.receive(); got != want {
		t.Errorf("got %s", got)
	}
	runtime.ReadMemStats(&after)
	// With the race detector, each growth of a buffer allocates twice.
	if took := after.TotalAlloc - before.TotalAlloc; took >= size {
		t.Errorf("a frame of %d bytes allocates %d bytes", size, took)
	}
	s.send(strings.Repeat(" ", 10<<20)) // fragmented
	if got := s.receive(); got != want {
		t.Errorf("got %s", got)
	}
	const merge, pool = `{"op":"merge","args":{"pool":[]}}`, `{"op":"pool"}`
	for _, c := range []struct {
		request string
		size    int
		want    string
	}{
		{merge, message.MaxFrameBytes, `{"status":202,"error":"Accepted"}`},
		{pool, 16 << 10, `{"status":200,"error":"OK","response":{"pool":[]}}`},
		{pool, 16<<10 + 1, `{"status":413,"error":"The frame has 16385 bytes: at most 16384 are allowed for \"pool\", only merges may be larger","reason":"RequestEntityTooLarge","response":null}`},
	} {
		if got := s.request(strings.Repeat(" ", c.size-len(c.request)) + c.request); got != c.want {
			t.Errorf("%s in a frame of %d bytes: got %s", c.request, c.size, got)
		}
	}
}

// The server closes the connection of an endless frame, with a reason.
func TestEndlessFrame(t *testing.T) {
	s := connect(t, serve(t, newFakeBackend(), rpc.Options{}))
	s.send(`{"op":"pool"}`)
	go func() { _ = s.writeRaw(80<<20, ' ') }() // fails when the server closes the connection
	if got := s.receive(); got != `{"status":200,"error":"OK","response":{"pool":[]}}` {
		t.Errorf("got %s", got)
	}
	code, reason := s.awaitClose()
	if code != websocket.CloseMessageTooBig || !strings.HasPrefix(reason, "The frame is too large: at most 4194304 bytes are allowed") {
		t.Errorf("closed with %d, %q", code, reason)
	}
}

func TestInvalidFrames(t *testing.T) {
	s := connect(t, serve(t, newFakeBackend(), rpc.Options{}))
	if err := s.WriteMessage(websocket.BinaryMessage, []byte(`{"op":"pool"}`)); err != nil {
		t.Fatal(err)
	}
	if got := s.receive(); got != `{"status":400,"error":"The frame is binary: send JSON as a text frame","reason":"BadRequest","response":null}` {
		t.Errorf("binary: got %s", got)
	}
	if got := s.request("{\"op\":\"po\xffl\"}"); got != `{"status":400,"error":"The frame is not valid UTF-8: send one object such as {\"op\": \"pool\"}","reason":"BadRequest","response":null}` {
		t.Errorf("bad UTF-8: got %s", got)
	}
	if got := s.request(`{"op":"pool","id":"` + strings.Repeat("x", 300) + `"}`); got != `{"status":400,"error":"\"id\" takes 302 bytes: at most 256 are allowed","reason":"BadRequest","response":null}` {
		t.Errorf("long id: got %s", got)
	}
	if got := s.request(`{"op":"pool"}`); got != `{"status":200,"error":"OK","response":{"pool":[]}}` {
		t.Errorf("afterwards: got %s", got)
	}
}

// The time to reject malicious JSON is proportional to its size: each frame has up to 4 MB.
func TestMaliciousJSON(t *testing.T) {
	const n = 1 << 19
	s := connect(t, serve(t, newFakeBackend(), rpc.Options{}))
	for name, frame := range map[string]string{
		"open arrays":          strings.Repeat("[", n),
		"open objects":         strings.Repeat(`{"op":`, n),
		"nested argument":      `{"op":"pool","args":{"limit":` + strings.Repeat("[", n) + strings.Repeat("]", n) + `}}`,
		"nested record":        `{"op":"merge","args":{"pool":[{"amount":` + strings.Repeat("[", n) + strings.Repeat("]", n) + `}]}}`,
		"escapes":              `{"op":"` + strings.Repeat(`\\`, n) + `"}`,
		"escaped quotes":       `{"op":"` + strings.Repeat(`\"`, n) + `"}`,
		"escapes without end":  `{"op":"` + strings.Repeat(`\"`, n),
		"a long number":        `{"op":"blocks","args":{"start":` + strings.Repeat("9", n) + `}}`,
		"a long name":          `{"` + strings.Repeat("x", n) + `":1}`,
		"a long op":            `{"op":"` + strings.Repeat("é", n) + `"}`,
		"a long id":            `{"op":"pool","id":"` + strings.Repeat("x", n) + `"}`,
		"a long account":       `{"op":"balance","args":{"account":"` + strings.Repeat("f", n) + `"}}`,
		"many members":         `{` + strings.Repeat(`"op":"pool",`, n/4) + `"op":"pool"}`,
		"many topics":          `{"op":"subscribe","args":{"topics":[` + strings.Repeat(`"x",`, n/4) + `"x"]}}`,
		"many numbers":         `{"op":"merge","args":{"pool":[` + strings.Repeat(`1,`, n) + `1]}}`,
		"a long unknown field": `{"op":"merge","args":{"pool":[{"` + strings.Repeat("x", n) + `":1}]}}`,
	} {
		got := s.request(frame)
		if status := got[:13]; status != `{"status":400` && status != `{"status":404` && status != `{"status":413` || len(got) > 1024 {
			t.Errorf("%s: got %.200s", name, got)
		}
	}
	if got := s.request(`{"op":"pool"}`); got != `{"status":200,"error":"OK","response":{"pool":[]}}` {
		t.Errorf("afterwards: got %s", got)
	}
}
