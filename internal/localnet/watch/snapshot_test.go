package watch

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestLotteryShares(t *testing.T) {
	a, b, guest, gone := types.PublicKey{1}, types.PublicKey{2}, types.PublicKey{3}, types.PublicKey{4}
	v := &message.Validators{TotalStake: 100, Validators: []message.Validator{
		{Name: "a", Key: a, EffectiveStake: 60, Won: 5}, {Name: "b", Key: b, EffectiveStake: 40, Won: 2},
		{Name: "new", Key: types.PublicKey{9}, EffectiveStake: 0},
	}}
	audit := &message.Fairness{Draws: 10, Participants: []message.ParticipantStats{
		{Name: "a", Key: &a, Expected: 4.5}, {Name: "b", Key: &b, Expected: 3},
		{Name: "a", Key: &guest, Expected: 1, Won: 1}, {Name: "gone", Key: &gone, Expected: 0.5, Won: 1},
	}, Others: message.ParticipantStats{Expected: 1, Won: 1}}

	all, others := lotteryShares(v, audit, 10)
	want := map[string]Share{"a": {0.45, 0.5, 5}, "b": {0.3, 0.2, 2}, "new": {}}
	for name, w := range want {
		if all[name] != w {
			t.Errorf("%s has %+v, want %+v", name, all[name], w)
		}
	}
	if w := (Share{0.25, 0.3, 3}); others != w {
		t.Errorf("the others have %+v, want %+v", others, w)
	}

	all, others = lotteryShares(v, &message.Fairness{}, 0)
	if w := (Share{0.6, 0, 5}); all["a"] != w || others != (Share{}) {
		t.Errorf("before the first draw a has %+v, want %+v; the others %+v", all["a"], w, others)
	}
	if all, _ := lotteryShares(nil, nil, 0); len(all) != 0 {
		t.Errorf("of no validators: %+v", all)
	}
}

// A validator that wins the blocks of absent participants is not drawn more often.
func TestDrawnShares(t *testing.T) {
	key := types.PublicKey{1}
	v := &message.Validators{Validators: []message.Validator{{Name: "a", Key: key, Won: 20}}}
	audit := &message.Fairness{Draws: 100, Participants: []message.ParticipantStats{{Key: &key, Observed: 3, Won: 20}}}

	if got := drawnShares(v, audit)["a"]; got != 0.03 {
		t.Errorf("got %v", got)
	}
	if got := drawnShares(v, &message.Fairness{}); got != nil {
		t.Errorf("before the first draw: %v", got)
	}
}

// A jailed validator keeps its row, so its draws do not belong to former validators.
func TestSharesOfJailedValidator(t *testing.T) {
	a, jailed, removed := types.PublicKey{1}, types.PublicKey{2}, types.PublicKey{3}
	o := conditions.Observation{
		Validators: &message.Validators{Validators: []message.Validator{{Name: "a", Key: a}}},
		Staking: &message.Staking{Validators: []message.StakingValidator{
			{Name: "a", Key: a, ConfiguredStake: 1}, {Name: "b", Key: jailed, ConfiguredStake: 1}, {Name: "b", Key: removed},
		}},
		Fairness: &message.Fairness{Draws: 10, Participants: []message.ParticipantStats{
			{Key: &a, Expected: 6}, {Key: &jailed, Expected: 3, Observed: 2, Won: 2}, {Key: &removed, Expected: 1},
		}},
	}

	v := withPunished(o)
	all, others := lotteryShares(v, o.Fairness, 10)
	if all["b"] != (Share{0.3, 0.2, 2}) || others.Expected != 0.1 || drawnShares(v, o.Fairness)["b"] != 0.2 {
		t.Errorf("the shares are %+v, and the others have %+v", all, others)
	}
}

// During a reset, the old chain has no nodes. It must not count as started: there is nothing to show.
func TestResetWhileStarting(t *testing.T) {
	w := New(time.Now())
	defer w.Close()
	if s := w.Poll(t.Context(), Network{ID: types.Hash{1}, Manifest: &v1alpha1.PosNetwork{}}); !s.Starting {
		t.Error("a network without nodes has started")
	}
}

func TestNewBlocks(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	head := func(from, to uint64) *conditions.Node {
		n := &conditions.Node{Status: &message.Status{Height: to}}
		for h := to; h >= from; h-- {
			n.Winners = append(n.Winners, message.Winner{Height: h, Time: message.Timestamp(types.TimeOf(start.Add(time.Duration(h) * time.Second)))})
		}
		return n
	}
	w := New(start.Add(4 * time.Second)) // blocks up to height 3 are from an earlier run
	steps := []struct {
		head        *conditions.Node
		first, last uint64
	}{
		{head(1, 5), 4, 5},
		{head(1, 5), 0, 0},
		{head(3, 9), 6, 9},
		{head(1, 8), 0, 0}, // another node, further behind
		{head(2, 10), 10, 10},
	}
	for i, s := range steps {
		w.newBlocks = nil
		w.addNewBlocks(s.head.Winners, *s.head.Status)
		got := w.newBlocks
		if s.first == 0 {
			if len(got) != 0 {
				t.Errorf("step %d returns %+v again", i, got)
			}
			continue
		}
		if len(got) != int(s.last-s.first+1) || got[0].Height != s.first || got[len(got)-1].Height != s.last {
			t.Errorf("step %d returns %+v, want heights %d to %d", i, got, s.first, s.last)
		}
	}
}
