package network_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// consoleClient is a client of the line console.
type consoleClient struct {
	t          *testing.T
	in         io.Writer
	disconnect func() // closes the connection
	closeInput func() // closes the input of a program, or nil

	mu     sync.Mutex
	buffer strings.Builder
	closed bool
	done   chan struct{} // closed at the end of the output
}

// newConsoleClient starts reading the output of a console. onOutput, if not nil, is called after
// each read.
func newConsoleClient(t *testing.T, in io.Writer, out io.Reader, end func(), onOutput func(p *consoleClient)) *consoleClient {
	p := &consoleClient{t: t, in: in, disconnect: end, done: make(chan struct{})}
	go func() {
		defer close(p.done)
		buffer := make([]byte, 4096)
		for {
			n, err := out.Read(buffer)
			p.mu.Lock()
			p.buffer.Write(buffer[:n])
			p.closed = err != nil
			p.mu.Unlock()
			if onOutput != nil {
				onOutput(p)
			}
			if err != nil {
				return
			}
		}
	}()
	t.Cleanup(func() {
		end()
		<-p.done
	})
	return p
}

// dialConsole connects to a console over TCP.
func dialConsole(t *testing.T, address string, onOutput func(p *consoleClient)) *consoleClient {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	return newConsoleClient(t, c, c, func() { c.Close() }, onOutput)
}

// runConsoleProgram connects to a console with a program such as nc.
func runConsoleProgram(t *testing.T, name string, args ...string) *consoleClient {
	t.Helper()
	suitetest.DependOnSources(t, "test/network")

	c := exec.Command(name, args...)
	in, err := c.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	end := sync.OnceFunc(func() {
		in.Close()
		_ = c.Process.Kill() // it may have exited already
		_ = c.Wait()
	})
	p := newConsoleClient(t, in, out, end, nil)
	p.closeInput = func() { in.Close() } // nc runs until its input ends
	return p
}

// output returns the output so far.
func (p *consoleClient) output() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.buffer.String()
}

func (p *consoleClient) sendLine(line string) {
	p.t.Helper()
	if _, err := io.WriteString(p.in, line+"\n"); err != nil {
		p.t.Fatalf("type %q: %v", line, err)
	}
}

// winnerLine matches the output for a block.
var winnerLine = regexp.MustCompile(`\nwinning validator: ([^\n]*)\n`)

// chainLine matches the output that occurs every 30 s.
var chainLine = regexp.MustCompile(`\n\[[^\n]*\]\n`)

// transcript returns the output without the lines about blocks.
func (p *consoleClient) transcript() string {
	return chainLine.ReplaceAllString(winnerLine.ReplaceAllString(p.output(), ""), "")
}

// winners returns the winners in the output.
func (p *consoleClient) winners() []string {
	var out []string
	for _, m := range winnerLine.FindAllStringSubmatch(p.output(), -1) {
		out = append(out, m[1])
	}
	return out
}

// expectTranscript waits until the transcript equals want. An incomplete line about a block is part
// of the transcript until it ends.
func (p *consoleClient) expectTranscript(want string) {
	p.t.Helper()
	await.NoError(p.t, "the transcript", func() error {
		return checkEqual(p.transcript(), want)
	})
}

// expectClose waits until the console closes the connection.
func (p *consoleClient) expectClose() {
	p.t.Helper()
	if p.closeInput != nil {
		p.closeInput()
	}
	await.NoError(p.t, "the console closes the connection", func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		if !p.closed {
			return errors.New("the connection is open")
		}
		return nil
	})
}

var guestLine = regexp.MustCompile(`You are guest ([0-9a-f]{64}) with a balance of ([0-9]+), `)

// enterBalance enters a balance, waits for the next question, and returns the key of the session.
func (p *consoleClient) enterBalance(balance string) string {
	p.t.Helper()
	p.sendLine(balance)
	var key string
	await.NoError(p.t, "the greeting", func() error {
		found := guestLine.FindStringSubmatch(p.output())
		if found == nil || found[2] != balance {
			return fmt.Errorf("got %q", p.output())
		}
		key = found[1]
		return nil
	})
	return key
}
