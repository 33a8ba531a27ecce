package replace_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/replace"
)

// othersBeginAt gives the chain 5000 blocks, of which dave has the 1000 that he should keep. The other nodes fetch some per second.
func othersBeginAt(oldest, perSecond int64, backfill string) change {
	return func(r *replace.Reading) {
		r.Network.Spec.Storage.KeepBlocks = new(int64(1000))
		r.Network.Status.Height = 5000

		for i := range r.Network.Status.ValidatorStatuses {
			v := &r.Network.Status.ValidatorStatuses[i]
			v.Height, v.ExecutedFrom, v.Backfill = 5000, 4201, backfill
			v.OldestBlock = oldest - perSecond*int64(r.Start.Sub(start)/time.Second)
			if v.Name == "dave" {
				v.OldestBlock = 4001
			}
		}
	}
}

func TestGuardKeepsTheLastCopy(t *testing.T) {
	for name, tt := range map[string]struct {
		request replace.Request
		cluster change
		seconds int
		want    string // "lost" or "refused", with the blocks 4001 to 4200
	}{
		"the others have the blocks":     {dave, othersBeginAt(4001, 0, "Idle"), 1, ""},
		"they fetch them":                {dave, othersBeginAt(4201, 1, "Active"), 200, ""},
		"the flag does not end the wait": {daveAtRisk, othersBeginAt(4201, 1, "Active"), 200, ""},
		"a heartbeat is late meanwhile":  {dave, all(othersBeginAt(4201, 1, "Active"), during(150, 155, statusIsStale)), 200, ""},
		"they make no progress":          {dave, othersBeginAt(4201, 0, "Active"), 61, "refused"},
		"the user accepts that":          {daveAtRisk, othersBeginAt(4201, 0, "Active"), 61, "lost"},
		"they omit their backfill":       {dave, othersBeginAt(4201, 0, ""), 61, "refused"},
		"the user accepts that, too":     {daveAtRisk, othersBeginAt(4201, 0, ""), 61, "lost"},
	} {
		o := runGuard(t, tt.request, tt.cluster)

		got := ""
		switch {
		case o.err != nil && strings.Contains(o.err.Error(), "blocks 4001 to 4200"):
			got = "refused"
		case o.err != nil:
			got = o.err.Error()
		case len(o.plan.LostBlocks()) > 0 && o.plan.LostBlocks()[0].Blocks.String() == "blocks 4001 to 4200":
			got = "lost"
		}
		if got != tt.want || o.seconds != tt.seconds {
			t.Errorf("%s: got %q after %d s", name, got, o.seconds)
		}
	}
}

// The flag that the refusal advises also gives up blocks, so the refusal must name them.
func TestRefusalOfARiskNamesTheLoss(t *testing.T) {
	carolIsDown := editStatus("carol", func(v *v1alpha1.ValidatorStatus) { v.Online, v.Voting = false, false })

	o := runGuard(t, dave, all(othersBeginAt(4201, 0, "NoSpace"), carolIsDown))
	if o.err == nil || !strings.Contains(o.err.Error(), "would vote again") || !strings.Contains(o.err.Error(), "blocks 4001 to 4200") {
		t.Errorf("got %v", o.err)
	}
}

// Dave may have decided his newest blocks alone, before they gave the others a quorum.
func TestGuardKeepsTheNewestBlocks(t *testing.T) {
	const lagEnds = 20
	whole := othersBeginAt(4001, 0, "Idle")
	daveIsAhead := editStatus("dave", func(v *v1alpha1.ValidatorStatus) { v.Height++ })
	othersCatchUp := func(r *replace.Reading) {
		for i := range r.Network.Status.ValidatorStatuses {
			r.Network.Status.ValidatorStatuses[i].Height++
		}
	}

	o := runGuard(t, dave, all(whole, daveIsAhead, during(lagEnds, 600, othersCatchUp)))
	if o.err != nil || o.seconds != lagEnds {
		t.Errorf("got %v after %d s", o.err, o.seconds)
	}
}

func TestStepWaitsForTheOlderBlocks(t *testing.T) {
	whole := othersBeginAt(4001, 0, "Idle")

	for name, tt := range map[string]struct {
		request            replace.Request
		backfill           string
		perSecond, seconds int
		fails, lacks       bool
	}{
		"dave fetches them":     {request: dave, backfill: "Active", perSecond: 1, seconds: 200},
		"he makes no progress":  {request: dave, backfill: "Active", seconds: 60, fails: true, lacks: true},
		"the user accepts that": {request: daveAtRisk, backfill: "Active", seconds: 60, lacks: true},
		"his volume is smaller": {request: dave, backfill: "NoSpace", lacks: true},
	} {
		step := replace.Step{Plan: runGuard(t, tt.request, whole).plan}

		for s := 0; ; s++ {
			later := readAt(second(s), whole, editStatus("dave", func(v *v1alpha1.ValidatorStatus) {
				v.OldestBlock, v.Backfill = int64(4201-s*tt.perSecond), tt.backfill
			}))
			decision, err := step.DecideBlocks(later.Network, second(s))
			if err == nil && decision.Action == replace.Wait {
				continue
			}

			if s != tt.seconds || (err != nil) != tt.fails || (len(step.LackingBlocks()) > 0) != tt.lacks {
				t.Errorf("%s: got %v after %d s, without %v", name, err, s, step.LackingBlocks())
			}
			break
		}
	}
}

// A blocked drain advises --accept-risk for some events. Meanwhile the operator may be moving carol.
func TestAcceptedRiskStillWaitsForAStartingPeer(t *testing.T) {
	const startEnds = 200
	carolStarts := during(0, startEnds, editStatus("carol", func(v *v1alpha1.ValidatorStatus) {
		v.Online, v.Voting, v.Starting = false, false, true
	}))
	carolMoves := during(0, startEnds, isMoving("carol"))
	daveIsDown := editStatus("dave", func(v *v1alpha1.ValidatorStatus) { v.Online, v.Voting = false, false })

	for name, tt := range map[string]struct {
		cluster change
		waits   bool
	}{
		"the chain needs dave":   {carolStarts, true},
		"her move is due":        {carolMoves, true},
		"her pod has just ended": {all(carolMoves, during(0, startEnds, podIsGone("carol"))), true},
		"his own move is due":    {isMoving("dave"), false},
		"she may wait for him":   {all(carolStarts, daveIsDown), false},
		"she is not coming back": {editStatus("carol", func(v *v1alpha1.ValidatorStatus) { v.Online, v.Voting = false, false }), false},
	} {
		if o := runGuard(t, daveAtRisk, tt.cluster); o.err != nil || (o.seconds >= startEnds) != tt.waits {
			t.Errorf("%s: got %v after %d s", name, o.err, o.seconds)
		}
	}
}
