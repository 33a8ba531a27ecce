package requirements

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
)

const stalled = "the builder does not run"

// scenario runs some steps of a check, which is far cheaper than a whole one. Its texts are patterns of expectText.
type scenario struct {
	name    string
	span    time.Duration
	server  func(*student) // how it differs from the solution
	earlier string         // the requirements that have failed before
	run     func(*bench) error

	err       string
	failed    string // the new findings, as in driver.failures
	met, open string // some requirements that must be confirmed, and some that must not
	doubt     string // about the requirement wait
	sent      string // when the records were sent, such as "2 at 0s, 1 at 4s"; empty: at any time
	took      string // empty: any time
}

// bench is a check with a server that responds without delay, in virtual time.
type bench struct {
	*driver
	t         *testing.T
	ctx       context.Context
	interrupt func()

	student  *student
	begin    time.Time
	requests []string
}

func newBench(t *testing.T, span time.Duration, change func(*student)) *bench {
	b := &bench{t: t, student: newStudent(span), begin: time.Now()}
	b.ctx, b.interrupt = context.WithCancel(t.Context())

	b.student.latency = -baseLatency
	if change != nil {
		change(b.student)
	}
	go b.student.runBuilder(b.ctx)

	b.driver = newDriver(Options{
		Dial: b.dial, Seed: 1, Span: span, Timeout: 10 * time.Second, StartTimeout: 5 * time.Second,
		OnWait: func(string, time.Duration) {},
	})
	t.Cleanup(b.client.Close)

	return b
}

type loggingSocket struct {
	dialogue.Socket
	requests *[]string
}

func (s loggingSocket) Send(request string) error {
	*s.requests = append(*s.requests, request)
	return s.Socket.Send(request)
}

func (b *bench) dial(ctx context.Context) (dialogue.Socket, error) {
	s, err := b.student.dial(ctx)
	return loggingSocket{s, &b.requests}, err
}

// sendSamples sends records of samples one by one.
func (b *bench) sendSamples(names string) (records []*record) {
	b.t.Helper()

	for _, name := range strings.Fields(names) {
		r := samples()[name]
		b.must(b.send(b.ctx, r))
		records = append(records, r)
	}
	return records
}

func (b *bench) must(err error) {
	b.t.Helper()

	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *bench) expectRequests(want ...string) {
	b.t.Helper()
	expectText(b.t, "requests", lines(b.requests...), lines(want...))
}

func (b *bench) timeline() string {
	var list []string
	for rest := b.ledger.records; len(rest) > 0; {
		group := filter(rest, func(r *record) bool { return r.sentAt.Equal(rest[0].sentAt) })
		list = append(list, fmt.Sprintf("%d at %v", len(group), rest[0].sentAt.Sub(b.begin)))
		rest = rest[len(group):]
	}
	return strings.Join(list, ", ")
}

// runScenarios uses run for those that have none of their own.
func runScenarios(t *testing.T, run func(*bench) error, scenarios []scenario) {
	for _, s := range scenarios {
		if s.run == nil {
			s.run = run
		}
		t.Run(s.name, func(t *testing.T) { synctest.Test(t, s.test) })
	}
}

func (s scenario) test(t *testing.T) {
	b := newBench(t, s.span, s.server)
	b.findings.failEarlier(s.earlier)

	problem := ""
	if err := s.run(b); err != nil {
		problem = err.Error()
	}
	for _, name := range strings.Fields(s.earlier) {
		delete(b.findings.failed, name)
	}

	expectText(t, "error", problem, s.err)
	expectText(t, "findings", b.failures(), s.failed)
	expectText(t, "doubt", b.findings.doubts[wait].String(), s.doubt)
	if s.sent != "" {
		expectText(t, "records", b.timeline(), s.sent)
	}
	if s.took != "" {
		expectText(t, "duration", time.Since(b.begin).String(), s.took)
	}

	for names, want := range map[string]bool{s.met: true, s.open: false} {
		for _, name := range strings.Fields(names) {
			if b.findings.isConfirmed(name) != want {
				t.Errorf("%s: confirmed is %v", name, !want)
			}
		}
	}
}

// all combines changes of a server.
func all(changes ...func(*student)) func(*student) {
	return func(s *student) {
		for _, change := range changes {
			change(s)
		}
	}
}

func noBuilder(s *student) { s.isDue = func() bool { return false } }

func forgetRecords(s *student) { s.accept = func([]object) int { return 202 } }

func loseBlocks(s *student) { s.store = func([]object) {} }

func dueAt(size int) func(*student) {
	return dueIf(func(s *student) bool { return len(s.pool) >= size })
}

func lookingEvery(interval time.Duration) func(*student) {
	return func(s *student) { s.interval = interval }
}

func mergingAfter(delay time.Duration) func(*student) {
	return func(s *student) {
		s.accept = func(records []object) int {
			s.later(delay, func() {
				s.pool = append(s.pool, records...)
				s.buildIfDue()
			})
			return 202
		}
	}
}

func miningFor(d time.Duration) func(*student) {
	return func(s *student) {
		store := s.store
		s.store = func(items []object) { s.later(d, func() { store(items) }) }
	}
}

// responding ignores an operation, and sends the messages.
func responding(op string, messages ...any) func(*student) {
	return func(s *student) {
		respond := s.respond
		s.respond = func(requested string, args object) []any {
			if requested == op {
				return append([]any{}, messages...)
			}
			return respond(requested, args)
		}
	}
}

// earlierBlocks adds blocks that differ from each other.
func earlierBlocks(count int) func(*student) {
	return func(s *student) {
		for i := range count {
			s.store([]object{{"sender": zeros, "receiver": "x", "amount": float64(i + 1)}})
		}
	}
}

// paging returns two blocks at a time, like a node.
func paging(s *student) {
	onRequest(blocks, func(s *student, args object, _ func() []any) []any {
		first, _ := args["start"].(float64)
		next := min(int(first)+2, len(s.chain))

		return []any{object{"status": 200, "response": object{"blocks": s.chain[int(first):next], "next": next}}}
	})(s)
}
