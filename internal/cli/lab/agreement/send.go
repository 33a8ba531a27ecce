package agreement

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"
	"uuid"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

const (
	// soloTime is how long a server gets to respond to a merge without its peers. After that, it counts as waiting for them.
	soloTime = 700 * time.Millisecond
	// maxApartTime is how long the check keeps the servers apart, so that each builder runs.
	maxApartTime = builderInterval + 500*time.Millisecond
	// retryDelay follows a refusal. It is the time in which a server must reconnect.
	retryDelay = time.Second
)

// merge is one request with new records.
type merge struct {
	server  int
	records []*record

	refusal  *dialogue.Mistake // nil: it was accepted, or is still open
	exchange []testreport.Exchange
}

// mints returns a request for a server, which has not been sent.
func (s *session) mints(server, count int) *merge {
	m := &merge{server: server}
	for range count {
		s.amount++
		s.add(m, fmt.Sprint("#", s.amount), uuid.Nil().String(), s.amount)
	}

	return m
}

func (s *session) add(m *merge, name, sender string, amount int) *record {
	r := &record{
		Record: dialogue.Record{Sender: sender, Receiver: uuid.New().String(), Amount: amount},
		name:   name, server: m.server, lossHint: lossHint(),
	}
	m.records = append(m.records, r)
	s.records = append(s.records, r)

	return r
}

// repeat returns a request with the same payments as another one, which has not been sent.
func (s *session) repeat(original *merge, server int) *merge {
	m := &merge{server: server}
	for _, r := range original.records {
		m.records = append(m.records, &record{Record: r.Record, name: r.name, server: server, lossHint: r.lossHint})
	}

	s.records = append(s.records, m.records...)
	return m
}

// explainLoss sets the hint for the case that a record of the request gets lost.
func (m *merge) explainLoss(hint phrase.Text) {
	for _, r := range m.records {
		r.lossHint = hint
	}
}

// post sends a request on its own connection, because its response can wait for a peer, even for a whole cut.
func (s *session) post(ctx context.Context, m *merge) {
	client := s.newClient(m.server, s.options.Timeout+spreadTime+2*maxApartTime)
	defer client.Close()

	records := make([]dialogue.Record, len(m.records))
	for i, r := range m.records {
		records[i] = r.Record
	}

	m.refusal, _ = errors.AsType[*dialogue.Mistake](client.Merge(ctx, records...))
	m.exchange = client.Transcript(1)
	for _, r := range m.records {
		r.isAccepted = m.refusal == nil
		r.isRefused = m.hasStatus(http.StatusServiceUnavailable)
	}
}

// postAll sends requests at the same time. The channel is closed when all have a result.
func (s *session) postAll(ctx context.Context, merges ...*merge) <-chan struct{} {
	var requests sync.WaitGroup
	for _, m := range merges {
		requests.Go(func() { s.post(ctx, m) })
	}

	done := make(chan struct{})
	go func() {
		requests.Wait()
		close(done)
	}()
	return done
}

// awaitBriefly reports whether the servers respond without their peers.
func awaitBriefly(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	case <-time.After(soloTime):
		return false
	}
}

func (m *merge) hasStatus(status int) bool { return m.refusal != nil && m.refusal.Status == status }

// judgeResponses allows status 503 from a server without its peers, and 400 for a payment whose rival was first.
func judgeResponses(merges ...*merge) error {
	for _, m := range merges {
		hasRival := slices.ContainsFunc(m.records, func(r *record) bool { return r.rival != nil })
		isAllowed := m.hasStatus(http.StatusServiceUnavailable) || (hasRival && m.hasStatus(http.StatusBadRequest))

		if m.refusal != nil && !isAllowed {
			return m.mistake()
		}
	}

	return nil
}

func (s *session) tellSent(merges ...*merge) {
	for _, m := range merges {
		if m.refusal == nil {
			s.tell(phrase.Of("sent %s to server %d", describe(m.records), m.server))
		} else {
			s.tell(phrase.Of("sent %s to server %d, without success: %v", describe(m.records), m.server, m.refusal.Problem))
		}
	}
}

func (m *merge) mistake() *mistake {
	problem := phrase.Of("server %d does not accept %s: %v", m.server, describe(m.records), m.refusal.Problem)

	hint := m.refusal.Hint
	if m.hasStatus(http.StatusServiceUnavailable) {
		hint = phrase.Of("Respond with 503 only until the server has reached its peers and fetched the chain. " +
			"Connect again after every failure.")
	}
	return &mistake{problem: problem, hint: hint, exchange: m.exchange, records: m.records}
}

// deliver sends mints until a server accepts them. It may refuse them while it has not reached its peers.
func (s *session) deliver(ctx context.Context, server, count int) ([]*record, error) {
	deadline := time.Now().Add(s.options.Timeout)

	for {
		isLate := time.Now().After(deadline)
		m := s.mints(server, count)
		s.post(ctx, m)

		if m.refusal == nil {
			s.tellSent(m)
			return m.records, nil
		}
		if !m.hasStatus(http.StatusServiceUnavailable) || isLate || !pause.For(ctx, retryDelay) {
			return nil, m.mistake()
		}
	}
}

// race sends requests so that no server learns of another one's before it has its own. A server may refuse its request,
// but not all may.
func (s *session) race(ctx context.Context, merges ...*merge) error {
	if control := s.options.Control; control == nil {
		<-s.postAll(ctx, merges...)
		s.tell(phrase.Of("at the same time:"))
		s.tellSent(merges...)
	} else {
		s.postApart(ctx, control.Hold(), merges...)
	}

	if !slices.ContainsFunc(merges, func(m *merge) bool { return m.refusal == nil }) {
		return merges[0].mistake()
	}
	return judgeResponses(merges...)
}

// holdAtMost delays the messages between the servers until release is called, or a time has passed.
func (s *session) holdAtMost(limit time.Duration) (release func()) {
	end := sync.OnceFunc(s.options.Control.Hold())
	timer := time.AfterFunc(limit, end)

	return func() {
		timer.Stop()
		end()
	}
}

// postApart sends requests while the links are held, and releases them when each server has done what it can do alone.
func (s *session) postApart(ctx context.Context, release func(), merges ...*merge) {
	done := s.postAll(ctx, merges...)
	if awaitBriefly(done) {
		s.awaitOwnBlocks(ctx, merges)
	}
	release()
	<-done

	s.tell(phrase.Of("while the messages between the servers were delayed:"))
	s.tellSent(merges...)
}

// awaitOwnBlocks gives each server that has got three records the time to build their block, because its builder may poll.
// The servers must be apart, so a follower never does.
func (s *session) awaitOwnBlocks(ctx context.Context, merges []*merge) {
	isDue := func(m *merge) bool {
		return len(m.records) >= blockSize && len(copies(m.records[0], s.views[m.server].packed())) == 0
	}

	for deadline := time.Now().Add(maxApartTime); slices.ContainsFunc(merges, isDue) && time.Now().Before(deadline); {
		if !pause.For(ctx, pollInterval) {
			return
		}
		s.observeApart(ctx)
	}
}

// observeApart does not wait long for a server that asks its peers before it responds.
func (s *session) observeApart(ctx context.Context) {
	for server, client := range s.clients {
		reading, cancel := context.WithTimeout(ctx, soloTime)
		s.views[server] = read(reading, client, s.firstBlock)
		cancel()
	}
}
