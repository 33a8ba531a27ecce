package supervisor_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

const hibernated = `{validators: [{name: a, stake: 1}], hibernate: true}`

func chainFrom(ahead time.Duration) supervisor.NewChain {
	saved := types.TimeOf(time.Now().Add(ahead))
	origin := genesis.Origin{Name: "earlier", Network: types.Hash{1}, Height: 1, Hash: types.Hash{2}, Time: saved}

	return supervisor.NewChain{Snapshot: &genesis.Snapshot{Origin: origin}}
}

func TestChainContinuesFromTheTimeOfItsSnapshot(t *testing.T) {
	s := supervise(t, hibernated, nil)

	for _, ahead := range []time.Duration{100 * time.Hour, time.Minute, 0, -time.Hour} {
		start := time.Now()
		s.must(s.Reset(chainFrom(ahead)))

		var want time.Duration
		if ahead > 0 {
			want = ahead + ledger.UnsignedMaxLead
		}

		got, err := clockfile.Read(s.Dir.Path())
		if err != nil || got > want+2*time.Microsecond || got < want-time.Since(start) || (got > 0) != (ahead > 0) {
			t.Errorf("a snapshot that is %v ahead gives the offset %v: %v", ahead, got, err)
		}
	}

	s.must(s.Reset(chainFrom(clockfile.MaxAhead)))
	if _, err := clockfile.Read(s.Dir.Path()); err != nil {
		t.Errorf("a snapshot at the limit: %v", err)
	}
	if err := s.Reset(chainFrom(clockfile.MaxAhead + time.Hour)); err == nil {
		t.Error("a snapshot beyond the limit is accepted")
	}
}

func TestSnapshotFromTheFutureNeedsNodesThatFollow(t *testing.T) {
	s := supervise(t, hibernated, stubs(t))
	s.must(s.Reset(chainFrom(time.Minute)))

	if got, err := clockfile.Read(s.Dir.Path()); err != nil || got != 0 {
		t.Errorf("another program gets the offset %v: %v", got, err)
	}
	if err := s.Reset(chainFrom(time.Hour)); err == nil {
		t.Error("the snapshot is accepted for another program")
	}
}

func TestCorruptClockFileStopsThePlan(t *testing.T) {
	s := supervise(t, hibernated, nil)
	s.must(os.WriteFile(filepath.Join(s.Dir.Path(), clockfile.Name), []byte("{"), 0o600))

	spec := s.spec()
	spec.Hibernate = false
	if err := s.Apply(spec); err == nil {
		t.Error("the nodes start")
	}
	s.must(s.Reset(supervisor.NewChain{}))
}

func TestRevertRestoresTheTimeOfItsCheckpoint(t *testing.T) {
	s := supervise(t, hibernated, nil)

	s.save("before")
	s.must(s.Dir.SetTimeAhead(5 * time.Hour))
	s.save("after")
	s.must(s.Dir.SetTimeAhead(9 * time.Hour))

	for _, c := range []struct {
		checkpoint string
		want       time.Duration
	}{{"after", 5 * time.Hour}, {"before", 0}, {"after", 5 * time.Hour}} {
		s.revert(c.checkpoint)

		if got, err := clockfile.Read(s.Dir.Path()); err != nil || got != c.want {
			t.Errorf("a revert to %q gives the offset %v, want %v: %v", c.checkpoint, got, c.want, err)
		}
	}
}
