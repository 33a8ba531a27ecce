package mining

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

func TestRunGivesUpIfNoNodeResponds(t *testing.T) {
	for outlastsHalts, want := range map[bool]time.Duration{false: 3 * time.Second, true: time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			err := Run(t.Context(), Progress{Blocks: 1}, Options{
				Network:       func() Network { return Network{Nodes: []Node{namedNode(0)}} },
				Interval:      time.Second,
				Report:        func(p Progress) { t.Errorf("the progress is %+v", p) },
				OutlastsHalts: outlastsHalts,
			})

			checkError(t, err, "no node responds")
			if got := time.Since(start); got != want {
				t.Errorf("the run has ended after %v, want %v", got, want)
			}
		})
	}
}

// newRun returns a run that has started just now, and mines from height 10 to 20.
func newRun() *run {
	return &run{Options: Options{Report: func(Progress) {}}, progress: Progress{Blocks: 10, Target: 20, Height: 10}, advancedAt: time.Now()}
}

// see lets a run observe nodes with these heights.
func (r *run) see(heights ...uint64) {
	r.network.Nodes = nil
	r.links = map[Node]*link{}
	for i, height := range heights {
		r.network.Nodes = append(r.network.Nodes, namedNode(i))
		r.links[namedNode(i)] = &link{height: height, status: &message.Status{Height: height}}
	}

	r.advance(r.observe())
}

func TestShortHaltsDoNotAddUp(t *testing.T) {
	halt := errors.New("halted")

	for name, tt := range map[string]struct {
		between func(*run)
		want    string
	}{
		"the halt lasts":       {func(r *run) { r.see(10) }, "halted"},
		"a block is expected":  {func(r *run) { _ = r.checkHalt(nil) }, ""},
		"a block is committed": {func(r *run) { r.see(11) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRun()
				checkError(t, r.checkHalt(halt), "")

				time.Sleep(3 * time.Second)
				tt.between(r)
				checkError(t, r.checkHalt(halt), tt.want)
			})
		})
	}
}

func TestRunStallsIfNoNodeGetsABlock(t *testing.T) {
	for name, tt := range map[string]struct {
		before, after []uint64
		want          string
	}{
		"no node advances":            {[]uint64{12, 5}, []uint64{12, 5}, "no block for 1m0s at height 12"},
		"the chain grows":             {[]uint64{12, 5}, []uint64{13, 5}, ""},
		"a node catches up":           {[]uint64{12, 5}, []uint64{12, 6}, ""},
		"only blocks past the target": {[]uint64{20, 5}, []uint64{21, 5}, "no block for 1m0s at height 20"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRun()
				r.see(tt.before...)

				time.Sleep(time.Minute - 1)
				checkError(t, r.checkHalt(nil), "")

				r.see(tt.after...)
				time.Sleep(time.Nanosecond)
				checkError(t, r.checkHalt(nil), tt.want)
			})
		})
	}
}

// In each case, a has the last block.
func TestWaitForLaggingNode(t *testing.T) {
	type status = message.Status

	for name, tt := range map[string]struct {
		b       *status
		waited  time.Duration
		isDone  bool
		failure string
	}{
		"it has the last block":     {b: &status{Height: 20}, isDone: true},
		"it lacks the last block":   {b: &status{Height: 19}, waited: time.Minute - 1},
		"it lacks it for a minute":  {b: &status{Height: 19}, waited: time.Minute, failure: "b has been at height 19 for 1m0s"},
		"it does not respond":       {isDone: true},
		"it is cut off":             {b: &status{Halt: &message.Halt{Reason: message.HaltCutOff}}, isDone: true},
		"it may have just started":  {b: &status{Halt: noQuorum}, waited: 3*time.Second - 1},
		"it stays without a quorum": {b: &status{Halt: noQuorum}, waited: 3 * time.Second, isDone: true},
		"its volume is full":        {b: &status{VolumeFull: true}, isDone: true},
		"it is an archive":          {b: &status{Archive: &message.ArchiveStatus{}}},
		"it is a stranded archive":  {b: &status{Archive: &message.ArchiveStatus{MissingTo: 9}}, isDone: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRun()
				time.Sleep(tt.waited)

				isDone, err := r.checkLagging(observe(&status{Height: 20}, tt.b))
				checkError(t, err, tt.failure)
				if isDone != tt.isDone {
					t.Errorf("done is %t, want %t", isDone, tt.isDone)
				}
			})
		})
	}
}
