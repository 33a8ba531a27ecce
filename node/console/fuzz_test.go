package console_test

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/types"
)

// FuzzSession types arbitrary bytes into a session and disconnects. The node gets requests only for
// readings that were typed, the output is valid text, and no guest remains in the draw.
func FuzzSession(f *testing.F) {
	node := newFakeBackend()
	address, stop := start(f, node, console.Options{})
	f.Cleanup(stop)
	for _, typed := range []string{
		"", "100\n60\n", "100\r\n 61 \r\n62", "1000\n9007199254740991\n", "1001\n", "0\n", "100\n-1\n60\n", "100\n1e3\n", "abc\n", "\x1b[2J\n", "100\n\xff\xfe\n",
		"\xff\xfb\x01100\n60\n", "100\n" + strings.Repeat("7", 1100) + "\n", "100\n\n", "\x00\n",
	} {
		f.Add([]byte(typed))
	}
	f.Fuzz(func(t *testing.T, typed []byte) {
		const most = 50 // readings, as many as are taken at once
		if len(typed) > 8<<10 || strings.Count(string(typed), "\n") > most {
			return
		}

		// The count is that of the whole process, including the goroutines of the server and of earlier sessions.
		const maxAllocatedBytes = 8 << 20

		var output []byte
		fuzzcheck.CheckAllocationOnce(t, maxAllocatedBytes, func() { output = play(t, address, typed) })
		if !utf8.Valid(output) || strings.ContainsFunc(string(output), func(c rune) bool { return unicode.IsControl(c) && c != '\n' }) {
			t.Errorf("%q: got response %q", typed, output)
		}
		want := readings(string(typed))
		eventually(t, "the entries", func() bool { return len(node.allEntries()) == len(want) })
		for i, e := range node.allEntries() {
			if e.balance != want[i].balance || e.bpm != want[i].bpm || e.session.Public() != node.allEntries()[0].session.Public() {
				t.Errorf("%q makes the node take %+v, want %+v", typed, e, want[i])
			}
		}
		if len(want) > 0 {
			eventually(t, "the leave", func() bool { return node.hasLeft(node.allEntries()[0].session.Public()) })
		}
		node.reset()
	})
}

// play types, closes the connection, and returns the output.
func play(t *testing.T, address string, typed []byte) []byte {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(testTimeout)); err != nil {
		t.Fatal(err)
	}
	_, _ = c.Write(typed) // it may be cut off
	_ = c.(*net.TCPConn).CloseWrite()
	output, err := io.ReadAll(c)
	if err != nil && !strings.Contains(err.Error(), "reset") {
		t.Fatalf("%q: after %q: %v", typed, output, err)
	}
	return output
}

// readings parses the entries of a text independently of the console.
func readings(typed string) (list []entry) {
	var balance uint64
	wrong := 0
	for line := range strings.Lines(typed) {
		low, high := uint64(1), uint64(1000)
		if balance > 0 {
			low, high = 0, types.MaxAmount
		}
		word := strings.TrimSpace(line)
		n, err := types.ParseInteger(word, low)
		switch {
		case !strings.HasSuffix(line, "\n") || len(line) > 1024 || wrong > 3:
			return list
		case word == "":
		case err != nil || n > high:
			wrong++
		case balance == 0:
			balance, wrong = n, 0
		default:
			list, wrong = append(list, entry{balance: balance, bpm: n}), 0
		}
	}
	return list
}
