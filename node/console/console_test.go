package console_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testTimeout is how long a test waits for what must happen.
const testTimeout = await.Timeout

func start(t testing.TB, f *fakeBackend, o console.Options) (address string, stop func()) {
	t.Helper()
	l := virtualtest.Listen(t)
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan error, 1)
	go func() { stopped <- console.New(f, o).Serve(ctx, l) }()
	return l.Addr().String(), func() {
		cancel()
		select {
		case err := <-stopped:
			if err != nil {
				t.Errorf("Serve: %v", err)
			}
		case <-time.After(testTimeout):
			t.Error("the console does not stop")
		}
	}
}

func serve(t *testing.T, f *fakeBackend, o console.Options) string {
	t.Helper()
	address, stop := start(t, f, o)
	t.Cleanup(stop)
	return address
}

// testClient is what nc does: text in, text out.
type testClient struct {
	t *testing.T
	net.Conn
	in *bufio.Reader
}

func connect(t *testing.T, address string) *testClient {
	t.Helper()
	c, err := virtualtest.Dial(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if err := c.SetDeadline(time.Now().Add(testTimeout)); err != nil {
		t.Fatal(err)
	}
	return &testClient{t, c, bufio.NewReader(c)}
}

// expect checks that exactly want comes next.
func (p *testClient) expect(want string) {
	p.t.Helper()
	got := make([]byte, len(want))
	if n, err := io.ReadFull(p.in, got); err != nil || string(got) != want {
		p.t.Fatalf("read %q, want %q (%v)", got[:n], want, err)
	}
}

// readUntil returns what comes up to and with end.
func (p *testClient) readUntil(end string) string {
	p.t.Helper()
	var got strings.Builder
	for !strings.HasSuffix(got.String(), end) {
		b, err := p.in.ReadByte()
		if err != nil {
			p.t.Fatalf("read %q, want %q at its end (%v)", got.String(), end, err)
		}
		got.WriteByte(b)
	}
	return got.String()
}

// readAll returns what comes until the console closes.
func (p *testClient) readAll() string {
	p.t.Helper()
	rest, err := io.ReadAll(p.in)
	if err != nil {
		p.t.Fatalf("read %q: %v", rest, err)
	}
	return string(rest)
}

func (p *testClient) typeText(text string) {
	p.t.Helper()
	if _, err := io.WriteString(p.Conn, text); err != nil {
		p.t.Fatal(err)
	}
}

// enterDraw brings the person into the draw and returns the entry.
func (p *testClient) enterDraw(f *fakeBackend, balance string) entry {
	p.t.Helper()
	before := len(f.allEntries())
	p.expect("Enter token balance:")
	p.typeText(balance + "\n")
	p.readUntil("\nEnter a new BPM:")
	p.typeText("60\n")
	p.expect("\nEnter a new BPM:")
	eventually(p.t, "the entry", func() bool { return len(f.allEntries()) > before })
	return f.allEntries()[before]
}

func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(testTimeout); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within %v: %s", testTimeout, what)
		}
	}
}

func TestGuestPlays(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		p := connect(t, serve(t, f, console.Options{}))
		p.expect("Enter token balance:")
		p.typeText("100\n")
		greeting := p.readUntil("\nEnter a new BPM:")
		p.typeText("  61 \r\n") // as telnet sends it
		p.expect("\nEnter a new BPM:")
		p.typeText("62\n")
		p.expect("\nEnter a new BPM:")

		entries := f.allEntries()
		if len(entries) != 2 || entries[0].balance != 100 || entries[0].bpm != 61 || entries[1].bpm != 62 || entries[1].balance != 100 {
			t.Fatalf("the node received %+v", entries)
		}
		key := entries[0].session.Public()
		if key != entries[1].session.Public() {
			t.Error("the session changed its key")
		}
		want := "You are guest " + key.String() + " with a balance of 100, one of at most 10 guests. You see who wins each block, and every 30s the newest 100 blocks.\n\nEnter a new BPM:"
		if greeting != want {
			t.Errorf("greeting %q, want %q", greeting, want)
		}

		other := connect(t, p.RemoteAddr().String())
		other.expect("Enter token balance:")
		f.commit(alice, 0)
		p.expect("\nwinning validator: alice\n")
		other.expect("\nwinning validator: alice\n")
		f.commit(key, 62)
		p.expect("\nwinning validator: " + key.String() + " (you!)\n")
		other.expect("\nwinning validator: " + key.String() + "\n")
		if f.hasLeft(key) {
			t.Error("the guest was taken out of the draw while there")
		}
	})
}

func TestInvalidInput(t *testing.T) {
	for _, test := range []struct{ balance, bpm, want string }{
		{"ten", "", `The balance is "ten": it must be an integer from 1 to 1000.`},
		{"0", "", `The balance is "0": it must be an integer from 1 to 1000.`},
		{"-5", "", `The balance is "-5": it must be an integer from 1 to 1000.`},
		{"1.5", "", `The balance is "1.5": it must be an integer from 1 to 1000.`},
		{"１．５", "", `The balance is "1.5": it must be an integer from 1 to 1000.`},
		{"1,000", "", `The balance is "1,000": it must be an integer from 1 to 1000.`},
		{"1e2", "", `The balance is "1e2": it must be an integer from 1 to 1000.`},
		{"1001", "", `The balance is "1001": it must be an integer from 1 to 1000.`},
		{"99999999999999999999999", "", `The balance is "99999999999999999999999": it must be an integer from 1 to 1000.`},
		{"\x00\xff\x1b[31m", "", `The balance is "\x00\xff\x1b[31m": it must be an integer from 1 to 1000.`},
		{strings.Repeat("9", 100), "", `The balance is "9999999999999999999999999999999999999999…": it must be an integer from 1 to 1000.`},
		{"100", "fast", `The BPM is "fast": it must be an integer from 0 to 9007199254740991.`},
		{"100", "9007199254740992", `The BPM is "9007199254740992": it must be an integer from 0 to 9007199254740991.`},
		{"100", "-1", `The BPM is "-1": it must be an integer from 0 to 9007199254740991.`},
	} {
		t.Run(strings.ToValidUTF8(test.balance[:min(8, len(test.balance))]+" "+test.bpm, "?"), func(t *testing.T) {
			f := newFakeBackend()
			p := connect(t, serve(t, f, console.Options{}))
			wrong, question := test.balance, "Enter token balance:"
			p.expect(question)
			if test.bpm != "" {
				p.typeText(test.balance + "\n")
				wrong, question = test.bpm, "Enter a new BPM:"
				p.readUntil("\n" + question)
			}
			for range 3 {
				p.typeText(wrong + "\n")
				p.expect("\n" + test.want + "\n" + question)
			}
			p.typeText(wrong + "\n")
			if got, want := p.readAll(), "\n"+test.want+" Goodbye.\n"; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
			if len(f.allEntries()) > 0 {
				t.Errorf("the node received %+v", f.allEntries())
			}
		})
	}
}

func TestTypedFormsOfNumbers(t *testing.T) {
	for _, typed := range []string{"１００", "\ufeff100", "\u3000１0０\u00a0\r", "\u202a100\u202c"} {
		f := newFakeBackend()
		connect(t, serve(t, f, console.Options{})).typeText(typed + "\n７２\n")

		eventually(t, "the entry", func() bool { return len(f.allEntries()) == 1 })
		if got := f.allEntries()[0]; got.balance != 100 || got.bpm != 72 {
			t.Errorf("%q: the node received %+v", typed, got)
		}
	}
}

func TestLongLine(t *testing.T) {
	p := connect(t, serve(t, newFakeBackend(), console.Options{}))
	p.expect("Enter token balance:")
	p.typeText(strings.Repeat("9", 2000) + "\n")
	if got, want := p.readAll(), "\nThe line has more than 1024 bytes: it must be an integer. Goodbye.\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Wrong input can be corrected, and empty lines are no wrong input.
func TestCorrectedInput(t *testing.T) {
	f := newFakeBackend()
	p := connect(t, serve(t, f, console.Options{}))
	p.typeText(strings.Repeat("\n", 10))
	p.expect(strings.Repeat("Enter token balance:", 11))
	const thrice = "ten\nten\nten\n" // wrong input is counted for each question by itself
	p.typeText(thrice + "10\n" + thrice + "60\n\n" + thrice + "61\n")
	eventually(t, "the entries", func() bool { return len(f.allEntries()) == 2 })
	if got := f.allEntries(); got[0].balance != 10 || got[0].bpm != 60 || got[1].bpm != 61 {
		t.Errorf("the node received %+v", got)
	}
}

// A client that sends more than is read still gets the reason.
func TestInputErrorReachesSendingClient(t *testing.T) {
	p := connect(t, serve(t, newFakeBackend(), console.Options{}))
	p.typeText("ten\n" + strings.Repeat("and so on\n", 10_000))
	want := "\nThe balance is \"and so on\": it must be an integer from 1 to 1000. Goodbye.\n"
	if got := p.readAll(); !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want %q at its end", got, want)
	}
}

func TestSessionsEndAndLeaveTheDraw(t *testing.T) {
	for name, end := range map[string]func(t *testing.T, p *testClient){
		"wrong word": func(t *testing.T, p *testClient) { p.typeText("fast\nfast\nfast\nfast\n") },
		"end of input": func(t *testing.T, p *testClient) {
			if err := p.Conn.(*net.TCPConn).CloseWrite(); err != nil {
				t.Fatal(err)
			}
		},
		"reset": func(t *testing.T, p *testClient) {
			if err := p.Conn.(*net.TCPConn).SetLinger(0); err != nil {
				t.Fatal(err)
			}
			p.Close()
		},
		"half a line": func(t *testing.T, p *testClient) {
			p.typeText("6")
			p.Close()
		},
		"endless line": func(t *testing.T, p *testClient) { p.typeText(strings.Repeat("1", 1<<16)) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeBackend()
			p := connect(t, serve(t, f, console.Options{}))
			e := p.enterDraw(f, "100")
			end(t, p)
			eventually(t, "the guest leaves the draw", func() bool { return f.hasLeft(e.session.Public()) })
		})
	}
}

func TestIdleSessionEnds(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		p := connect(t, serve(t, f, console.Options{IdleTimeout: 50 * time.Millisecond}))
		p.expect("Enter token balance:")
		if got, want := p.readAll(), "\nNothing was typed for 50ms. Goodbye.\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestShutdownEndsSessions(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		address, stop := start(t, f, console.Options{})
		p := connect(t, address)
		e := p.enterDraw(f, "100")
		stop()
		if got, want := p.readAll(), "\nThe node is shutting down. Goodbye.\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if !f.hasLeft(e.session.Public()) {
			t.Error("the guest is still in the draw")
		}
	})
}

// A client that does not read is disconnected when its queue is full. Others are not affected.
func TestSlowReaderIsDropped(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		address := serve(t, f, console.Options{WriteTimeout: time.Hour})
		slow, other := connect(t, address), connect(t, address)
		e := slow.enterDraw(f, "100")
		other.expect("Enter token balance:")
		eventually(t, "the slow reader is dropped", func() bool {
			for range 200 {
				f.commit(alice, 0)
				other.expect("\nwinning validator: alice\n")
			}
			return f.hasLeft(e.session.Public())
		})
		f.commit(alice, 0)
		other.expect("\nwinning validator: alice\n")
	})
}

// A client that does not read is disconnected after a timeout, even if its queue never fills up.
func TestWriteTimeout(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		for range 100 {
			f.commit(alice, 0)
		}
		p := connect(t, serve(t, f, console.Options{ChainInterval: 10 * time.Millisecond, WriteTimeout: time.Second}))
		p.typeText("100\n60\n")
		eventually(t, "the entry", func() bool { return len(f.allEntries()) > 0 })
		eventually(t, "the client is disconnected", func() bool { return f.hasLeft(f.allEntries()[0].session.Public()) })
	})
}

func TestChainIsPrinted(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		for range 130 {
			f.commit(alice, 0)
		}
		p := connect(t, serve(t, f, console.Options{ChainInterval: 20 * time.Millisecond}))
		e := p.enterDraw(f, "5")
		last := f.commit(e.session.Public(), 77)
		for {
			text := strings.TrimSpace(p.readUntil("\n"))
			if !strings.HasPrefix(text, "[") {
				continue
			}
			var chain []struct {
				Index, BPM                           uint64
				Timestamp, PrevHash, Validator, Hash string
			}
			if err := json.Unmarshal([]byte(text), &chain); err != nil {
				t.Fatalf("%v in %s", err, text)
			}
			if newest := chain[len(chain)-1]; newest.Index == 131 {
				if len(chain) != 100 || chain[0].Index != 32 || chain[0].Validator != "alice" {
					t.Errorf("%d blocks from %d on, won by %s", len(chain), chain[0].Index, chain[0].Validator)
				}
				if newest.BPM != 77 || newest.Validator != e.session.Public().String() || newest.Hash != last.Header.Hash().String() ||
					newest.PrevHash != last.Header.Prev.String() || newest.Timestamp != "2026-01-01T00:00:00.000000000Z" {
					t.Errorf("the newest block is shown as %+v", newest)
				}
				return
			}
		}
	})
}

// After state sync, the earliest block is the next one.
func TestChainAfterStateSync(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		f.commit(alice, 0)
		f.earliest = 2
		var log bytes.Buffer
		address, stop := start(t, f, console.Options{ChainInterval: time.Millisecond, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		p := connect(t, address)
		p.expect("Enter token balance:\n[]\n")
		f.commit(alice, 0)
		p.readUntil(`[{"Index":2,`)
		stop()
		if log.Len() > 0 {
			t.Errorf("the console logged %s", &log)
		}
	})
}

func TestEmptyChainIsPrinted(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		p := connect(t, serve(t, newFakeBackend(), console.Options{ChainInterval: time.Millisecond}))
		p.expect("Enter token balance:\n[]\n")
	})
}

func TestGuestsOff(t *testing.T) {
	f := newFakeBackend()
	f.limits = genesis.Params{}
	p := connect(t, serve(t, f, console.Options{ChainInterval: time.Hour}))
	p.expect("Guests are disabled on this network: you can watch who wins each block, and every 1h0m0s the newest 100 blocks, but not take part in the draw.\n")
	p.typeText("100\nfast\n")
	f.commit(alice, 0)
	p.expect("\nwinning validator: alice\n")
	if len(f.allEntries()) > 0 {
		t.Errorf("the node received %+v", f.allEntries())
	}
}

func TestRejectedGuest(t *testing.T) {
	f := newFakeBackend()
	f.enter = func(uint64, uint64) error { return errFull }
	p := connect(t, serve(t, f, console.Options{}))
	p.expect("Enter token balance:")
	p.typeText("100\n60\n")
	p.readUntil("\nEnter a new BPM:")
	if got, want := p.readAll(), "\nYou cannot take part: "+errFull.Error()+". Goodbye.\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A guest that is in stays in when a reading cannot be taken.
func TestRejectedReading(t *testing.T) {
	f := newFakeBackend()
	f.enter = func(_, bpm uint64) error {
		if bpm == 61 {
			return errors.New("the pool is full: try again later")
		}
		return nil
	}
	p := connect(t, serve(t, f, console.Options{}))
	p.enterDraw(f, "100")
	p.typeText("61\n")
	p.expect("\nThe BPM was rejected: the pool is full: try again later.\n\nEnter a new BPM:")
	p.typeText("62\n")
	p.expect("\nEnter a new BPM:")
	if got := f.allEntries(); len(got) != 2 || got[1].bpm != 62 {
		t.Errorf("the node received %+v", got)
	}
}

func TestTooManySessions(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		address := serve(t, f, console.Options{MaxSessions: 1})
		first := connect(t, address)
		e := first.enterDraw(f, "100")
		want := "The console has the maximum of 1 sessions: try again later, or use another node.\n"
		if got := connect(t, address).readAll(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		first.Close()
		eventually(t, "the first leaves", func() bool { return f.hasLeft(e.session.Public()) })
		connect(t, address).expect("Enter token balance:")
	})
}

// A further person gets the place of one at the same address who typed nothing for a
// while.
func TestIdleSessionIsReplaced(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		address := serve(t, f, console.Options{MaxSessions: 2, ReplaceAfter: 50 * time.Millisecond})
		idle, busy := connect(t, address), connect(t, address)
		e := idle.enterDraw(f, "100")
		busy.expect("Enter token balance:")
		time.Sleep(60 * time.Millisecond)
		busy.typeText("\n")
		busy.expect("Enter token balance:")
		connect(t, address).expect("Enter token balance:")
		if got, want := idle.readAll(), "\nAll places are in use, and another guest needs one: connect again later. Goodbye.\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		eventually(t, "the guest leaves the draw", func() bool { return f.hasLeft(e.session.Public()) })
	})
}

// If the network has the maximum number of guests, a new one replaces an idle one.
func TestIdleGuestIsReplaced(t *testing.T) {
	f := newFakeBackend()
	var first types.PublicKey
	f.enter = func(balance, _ uint64) error {
		if balance == 200 && !f.hasLeft(first) {
			return errdefs.ResourceExhausted.Wrap(errFull)
		}
		return nil
	}
	address := serve(t, f, console.Options{ReplaceAfter: time.Nanosecond})
	idle, other := connect(t, address), connect(t, address)
	first = idle.enterDraw(f, "100").session.Public()
	other.expect("Enter token balance:")
	other.typeText("200\n60\n")
	idle.readUntil("another guest needs one: connect again later. Goodbye.\n")
	eventually(t, "the guest leaves the draw", func() bool { return f.hasLeft(first) })
	f.commit(alice, 0)
	eventually(t, "the new guest enters", func() bool { return len(f.allEntries()) == 2 })
}

func TestListenerFails(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	if err := console.New(newFakeBackend(), console.Options{}).Serve(context.Background(), l); err == nil || !strings.Contains(err.Error(), l.Addr().String()) {
		t.Errorf("got %v, want an error that names %s", err, l.Addr())
	}
}
