package sim

import (
	"context"
	"encoding/binary"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// TestMutations reintroduces defects that nodes once had, each by a component that replaces one
// of the engine's. The simulator must find the defect, and nothing without it.
func TestMutations(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Scenario)
		defect Defect
		want   string
	}{
		// The double-sign state was a log until the next block. A false announcement of a
		// candidate lets an idle network vote, so the log grew until the nodes could not start.
		"double-sign state is a log": {
			change: func(s *Scenario) { s.Adversaries[3], s.Engines.IdleTime = FalseAnnouncer{}, 10*time.Minute },
			defect: func(p *engineProcess) { p.data.SignState = signLog{p.data.SignState} },
			want:   "has a double-sign state of",
		},
		// A node whose engine had stopped kept its connections and did not exit.
		"failed engine keeps running": {
			change: func(s *Scenario) { s.Faults = []Fault{signStateFailure(Span{time.Second, 2 * time.Second}, 1)} },
			defect: func(p *engineProcess) { p.ignoreFailure = true },
			want:   "the slowest honest node has committed nothing",
		},
		// The state kept the ids of unsigned records forever, to prevent their replay.
		"replay protection never expires": {
			change: func(s *Scenario) {
				s.Heights, s.Faults = 60, []Fault{suspension(5*time.Second, 3*time.Hour)}
			},
			defect: func(p *engineProcess) { p.data.Store = undeletingStore{p.data.Store} },
			want:   "has a state of",
		},
		// Records with nonce gaps had the same room in the pool as all others.
		"nonce gaps fill the pool": {
			change: func(s *Scenario) { s.Engines.Spam = 100 },
			defect: func(p *engineProcess) { p.submit = p.submitToSharedPool },
			want:   "the slowest honest node has committed nothing",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, defect := range []Defect{nil, c.defect} {
				s := newEngineScenario(30)
				s.Engines.Defect, s.HealTime = defect, 10*time.Second
				c.change(s)
				s.MaxStall = time.Minute + s.Engines.IdleTime
				r := Run(s, nil)
				switch {
				case defect == nil && r.Err != nil:
					t.Errorf("without the defect: %v", r.Err)
				case defect != nil && (r.Err == nil || !strings.Contains(r.Err.Error(), c.want)):
					t.Errorf("with the defect: %v, want an error that contains %q", r.Err, c.want)
				}
			}
		})
	}
}

// signLog keeps all saved values.
type signLog struct{ store.SignState }

func (l signLog) Save(value store.SignValue, data []byte) error {
	log, err := l.SignState.Load(value)
	if err != nil {
		return err
	}
	entry := append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...)
	return l.SignState.Save(value, append(entry, log...))
}

// Load implements store.SignState. It returns the last entry.
func (l signLog) Load(value store.SignValue) ([]byte, error) {
	log, err := l.SignState.Load(value)
	if err != nil || len(log) == 0 {
		return nil, err
	}
	return log[4 : 4+binary.BigEndian.Uint32(log)], nil
}

// undeletingStore ignores deletions in the state.
type undeletingStore struct{ store.Store }

func (s undeletingStore) Commit(heights ...store.Commit) error {
	for i := range heights {
		var kept []store.Change
		for _, c := range heights[i].State {
			if c.Value != nil {
				kept = append(kept, c)
			}
		}
		heights[i].State = kept
	}
	return s.Store.Commit(heights...)
}

// submitToSharedPool refuses records while the pool has maxSharedPool of them, including those
// that no block can include.
func (p *engineProcess) submitToSharedPool(records []*types.Record) (<-chan error, error) {
	const maxSharedPool = 200
	if _, size, err := p.engine.Backend().Pool(context.Background(), 0); err != nil || size >= maxSharedPool {
		return nil, errdefs.ResourceExhausted.Errorf("the pool is full")
	}
	return p.engine.Backend().Submit(records)
}
