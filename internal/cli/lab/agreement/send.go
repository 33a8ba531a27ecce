package agreement

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

const (
	// holdTime is the longest delay of the messages between the servers. The assignment announces a second.
	holdTime = 700 * time.Millisecond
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
		s.add(m, fmt.Sprint("#", s.amount), uuid.Nil.String(), s.amount)
	}

	return m
}

func (s *session) add(m *merge, name, sender string, amount int) *record {
	r := &record{Record: dialogue.Record{Sender: sender, Receiver: uuid.NewString(), Amount: amount}, name: name, server: m.server}
	m.records = append(m.records, r)
	s.records = append(s.records, r)

	return r
}

// post sends a request on its own connection, because its response can wait for a peer.
func (s *session) post(ctx context.Context, m *merge) {
	client := s.newClient(m.server, s.options.Timeout+maxCutTime)
	defer client.Close()

	records := make([]dialogue.Record, len(m.records))
	for i, r := range m.records {
		records[i] = r.Record
	}

	m.refusal, _ = errors.AsType[*dialogue.Mistake](client.Merge(ctx, records...))
	m.exchange = client.Transcript(1)
	for _, r := range m.records {
		r.isAccepted = m.refusal == nil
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

// awaitBriefly gives the servers the time to respond without their peers.
func awaitBriefly(done <-chan struct{}) {
	select {
	case <-done:
	case <-time.After(holdTime):
	}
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

	return &mistake{problem: problem, hint: m.refusal.Hint, exchange: m.exchange}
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
		if m.refusal.Status != http.StatusServiceUnavailable || isLate || !pause.For(ctx, retryDelay) {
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
	} else {
		release := control.Hold()
		done := s.postAll(ctx, merges...)
		awaitBriefly(done)
		release()
		<-done
		s.tell(phrase.Of("while the messages between the servers were delayed:"))
	}
	s.tellSent(merges...)

	for _, m := range merges {
		if m.refusal == nil {
			return nil
		}
	}
	return merges[0].mistake()
}
