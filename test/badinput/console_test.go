package badinput_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
)

// testConsoleInput types invalid input. The console repeats the question, and no guest enters the
// draw.
func testConsoleInput(t *testing.T, n *processes.Network) {
	const prompt = "Enter token balance:"
	for _, typed := range []string{
		"ten\n", "\n", "0\n", "-5\n", "1.5\n", "1e3\n", "1001\n", "99999999999999999999999\n", "\x00\xff\x1b[2J\n",
		"GET / HTTP/1.1\r\nHost: x\r\n\r\n", strings.Repeat("9", 1<<20),
	} {
		want := ""
		for line := range strings.Lines(typed) {
			if word := strings.TrimSpace(line); word != "" {
				want += fmt.Sprintf("\nThe balance is %+q: it must be an integer from 1 to 1000.\n", word)
			}
			want += prompt
		}
		if len(typed) > 1024 {
			want = "\nThe line has more than 1024 bytes: it must be an integer. Goodbye.\n"
		}
		if got := sendConsoleInput(t, n.Nodes[0].Config.Listen.Console, typed); got != prompt+want {
			t.Errorf("typed %.40q\n got %q\nwant %q", typed, got, prompt+want)
		}
	}
}

// testHalfOpenConsole opens connections that send nothing or half a word, and resets some of them.
func testHalfOpenConsole(t *testing.T, n *processes.Network) {
	at := n.Nodes[1].Config.Listen.Console
	openConnections(t, at, "")
	openConnections(t, at, "10")
	for range connectionCount {
		c, err := net.Dial("tcp", at)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.(*net.TCPConn).SetLinger(0); err != nil { // Close sends a reset
			t.Fatal(err)
		}
		c.Close()
	}
	if got, want := sendConsoleInput(t, at, "ten\n"), "Enter token balance:\nThe balance is \"ten\": it must be an integer from 1 to 1000.\nEnter token balance:"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// sendConsoleInput sends text to a console, closes the input, and returns the output.
func sendConsoleInput(t *testing.T, address, text string) string {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(await.Timeout)); err != nil {
		t.Fatal(err)
	}
	_, _ = io.WriteString(c, text) // the console may close the connection before it has read everything
	_ = c.(*net.TCPConn).CloseWrite()
	output, err := io.ReadAll(c)
	if err != nil && !errors.Is(err, syscall.ECONNRESET) {
		t.Fatalf("after %q: %v", output, err)
	}
	return string(output)
}
