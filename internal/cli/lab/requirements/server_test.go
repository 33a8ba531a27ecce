package requirements

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

type object = map[string]any

// baseLatency is how long a request takes, in addition to the latency of the student.
const baseLatency = time.Millisecond

// student is a solution of the lab that runs in virtual time. Each function is a step that a test can replace.
type student struct {
	span, interval time.Duration // interval 0: it builds at once
	latency        time.Duration
	startsAt       time.Time
	greeting       string

	respond   func(op string, args object) []any // the messages; nil closes the connection
	accept    func(records []object) int
	now       func() any
	isDue     func() bool
	take      func() []object
	canPay    func(r object, earlier []object) bool
	balanceOf func(account any, earlier []object) float64
	seal      func(r object, earlier []object) object
	store     func(items []object)
	list      func(args object) any
	onConnect func()

	mu         sync.Mutex
	pool       []object
	chain      []object
	hasCrashed bool
}

func newStudent(span time.Duration) *student {
	s := &student{span: span, pool: []object{}, chain: []object{}, onConnect: func() {}}

	s.respond = s.respondCorrectly
	s.now = func() any { return seconds(time.Now()) }
	s.accept = func(records []object) int {
		s.pool = append(s.pool, records...)
		return 202
	}
	s.isDue = func() bool {
		if s.span > 0 {
			return s.apart(0) >= s.span.Seconds()
		}
		return len(s.pool) >= 3
	}
	s.take = func() []object {
		taken := s.pool
		s.pool = []object{}
		return taken
	}
	s.balanceOf = func(account any, earlier []object) float64 {
		return sum(earlier, "receiver", account) - sum(earlier, "sender", account)
	}
	s.canPay = func(r object, earlier []object) bool {
		return r["sender"] == zeros || amount(r) <= s.balanceOf(r["sender"], earlier)
	}
	s.seal = func(r object, earlier []object) object {
		if len(earlier) == 0 {
			return r
		}
		return with(r, "prev_hash", digest(earlier[len(earlier)-1]))
	}
	s.store = func(items []object) { s.chain = append(s.chain, object{"items": items}) }
	s.list = func(args object) any {
		start, _ := args["start"].(float64)
		return s.chain[min(int(start), len(s.chain)):]
	}
	return s
}

func seconds(t time.Time) float64 { return float64(t.UnixMicro()) / 1e6 }

func amount(r object) float64 { return r["amount"].(float64) }

func digest(value any) string { return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, value))) }

func with(r object, name string, value any) object {
	r = maps.Clone(r)
	r[name] = value
	return r
}

func sum(records []object, role string, account any) (total float64) {
	for _, r := range records {
		if r[role] == account {
			total += amount(r)
		}
	}
	return total
}

// apart returns the seconds between a record of the pool and the newest one.
func (s *student) apart(from int) float64 {
	if len(s.pool) == 0 {
		return 0
	}

	newest, _ := s.pool[len(s.pool)-1]["t"].(float64)
	other, _ := s.pool[max(0, from)]["t"].(float64)
	return newest - other
}

func (s *student) history() (records []object) {
	for _, block := range s.chain {
		records = append(records, block["items"].([]object)...)
	}
	return records
}

func (s *student) buildIfDue() {
	if !s.isDue() {
		return
	}

	items := []object{}
	for _, r := range s.take() {
		if earlier := append(s.history(), items...); s.canPay(r, earlier) {
			items = append(items, s.seal(r, earlier))
		}
	}
	s.store(items)
}

func (s *student) respondCorrectly(op string, args object) []any {
	list, hasPool := args["pool"].([]any)

	switch {
	case op == "pool":
		return []any{object{"status": 200, "response": object{"pool": s.pool}}}
	case op == "blocks":
		return []any{object{"status": 200, "response": object{"blocks": s.list(args)}}}
	case !hasPool:
		return []any{object{"status": 500}}
	}

	var records []object
	for _, r := range list {
		records = append(records, with(with(r.(object), "t", s.now()), "prev_hash", nil))
	}

	status := s.accept(records)
	if s.interval == 0 {
		s.buildIfDue()
	}
	return []any{object{"status": status}}
}

// rewrite changes the text of each response to an operation; an empty one means all.
func (s *student) rewrite(only string, change func(string) string) {
	s.respond = func(op string, args object) []any {
		text, _ := json.Marshal(s.respondCorrectly(op, args)[0])
		if only == "" || op == only {
			return []any{change(string(text))}
		}
		return []any{string(text)}
	}
}

func (s *student) later(d time.Duration, do func()) {
	time.AfterFunc(d, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		do()
	})
}

func (s *student) runBuilder(ctx context.Context) {
	for s.interval > 0 {
		select {
		case <-ctx.Done():
			return
		case <-time.After(s.interval):
			s.mu.Lock()
			s.buildIfDue()
			s.mu.Unlock()
		}
	}
}

func (s *student) dial(context.Context) (dialogue.Socket, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.hasCrashed || time.Now().Before(s.startsAt) {
		return nil, &dialogue.Mistake{Cause: dialogue.NotListening, Problem: phrase.Verbatim("refused")}
	}
	s.onConnect()

	c := &socket{student: s, messages: make(chan any, 100), closed: make(chan struct{})}
	if s.greeting != "" {
		c.messages <- s.greeting
	}
	return c, nil
}

type socket struct {
	*student
	messages chan any // nil ends the connection
	closed   chan struct{}
}

func (c *socket) Send(message string) error {
	time.Sleep(baseLatency + c.latency)

	c.mu.Lock()
	defer c.mu.Unlock()

	var request struct {
		Op   string
		Args object
	}
	if err := json.Unmarshal([]byte(message), &request); err != nil {
		return err
	}

	responses := c.respond(request.Op, request.Args)
	if responses == nil || c.hasCrashed {
		responses = []any{nil}
	}

	for _, response := range responses {
		if _, isText := response.(string); !isText && response != nil {
			text, _ := json.Marshal(response)
			response = string(text)
		}
		c.messages <- response
	}
	return nil
}

func (c *socket) Receive() ([]byte, error) {
	select {
	case message := <-c.messages:
		if message == nil {
			return nil, io.EOF
		}
		return []byte(message.(string)), nil
	case <-c.closed:
		return nil, errors.New("closed")
	}
}

func (c *socket) Close() { close(c.closed) }

func (s *student) dropFromPool(drop func(object) bool) { s.pool = slices.DeleteFunc(s.pool, drop) }
