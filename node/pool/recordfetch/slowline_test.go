package recordfetch

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

// drainingLine has one validator, whose backlog leaves with 100 kB per second. It returns a second after the start.
func drainingLine(t *testing.T, backlog time.Duration) *congestion.Line {
	validators, err := types.NewValidatorSet([]types.Validator{{Name: "a", Key: peer("a"), VRFKey: peer("a"), Stake: 1, EligibleFrom: 1}})
	if err != nil {
		t.Fatal(err)
	}

	end := time.Now().Add(backlog)
	line := congestion.New(func(types.PublicKey, p2p.LinkKind) p2p.Traffic {
		return p2p.Traffic{Offered: 1e9, Backlog: 100 * max(0, time.Until(end).Milliseconds())}
	}, clock.System{}, time.Second)
	line.SetValidators(validators)

	line.IsFull()
	time.Sleep(time.Second)
	return line
}

func TestServerSendsNothingIntoALongBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sent := &sentMessages{}
		s := Server{Pool: pool.New(types.PublicKey{}, nil), Links: sent, Line: drainingLine(t, 3*time.Second)}

		for _, want := range []int{0, 1} { // with two seconds of backlog, and with one
			if err := s.HandleRequest(peer("a"), (&request{}).encode()); err != nil || len(sent.to) != want {
				t.Errorf("%d responses, want %d: %v", len(sent.to), want, err)
			}
			time.Sleep(time.Second)
		}
	})
}

func TestBusyLineDelaysEachRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, r := newFixture(), record("r")
		f.Line = drainingLine(t, time.Minute)
		f.Retry = func(p *types.Proposal) { _ = f.Fetch(p, []types.Hash{r.ID()}) }

		f.Retry(proposal("b", r))
		time.Sleep(2500 * time.Millisecond)
		synctest.Wait()

		if f.Reset(); len(f.sent.to) != 2 {
			t.Errorf("%d requests within 2.5 s", len(f.sent.to))
		}
	})
}
