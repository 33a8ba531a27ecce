package loadgen

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/node/types"
)

// schedule is a pipeline with statistics, for the driver.
type schedule struct {
	*transfers.Pipeline
	stats Stats
	done  func() // called after an error, and when nothing is in flight after Stop
}

func (s *schedule) Finish(r *transfers.Request, result transfers.Result, err error, now time.Time) {
	s.Pipeline.Finish(r, result, now)

	if result.IsRefusal() {
		s.stats.Rejected += len(r.Encoded)
	}
	if rejection, ok := errors.AsType[*client.Error](err); ok && result == transfers.Invalid {
		s.fail(fmt.Errorf("a node rejected a transfer with status %d: %w", rejection.Status, err))
	}
}

func (s *schedule) OnBlock(height uint64, records []*types.Record, now time.Time) {
	committed := 0
	s.Pipeline.OnBlock(height, records, now, func(due, lastSent time.Time) {
		committed++
		s.stats.addRecord(due, lastSent, now)
	})

	s.stats.addBlock(now, committed)
	s.checkDone()
}

func (s *schedule) fail(err error) {
	s.Fail(err)
	s.done()
}

func (s *schedule) checkDone() {
	if _, inFlight, err := s.Progress(); err != nil || inFlight == 0 && s.IsStopped() {
		s.done()
	}
}

// snapshot returns the statistics and the first violation by the network.
func (s *schedule) snapshot(now time.Time) (Stats, error) {
	sent, inFlight, err := s.Progress()
	return s.stats.snapshot(now, sent, inFlight), err
}
