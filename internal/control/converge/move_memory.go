package converge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/control/hosts"
)

const (
	// moveDelay is how long a move must have been possible before it begins. Meanwhile the budget takes effect, and two
	// polls show the evictions and faults that have come before it.
	moveDelay = 10 * time.Second
	// claimDelay is how long the next pod stays pending. Every five seconds, kubectl drain tries to evict a pod by its
	// name. If it only ever met running pods, it would wait forever for the new one, which is on another host.
	claimDelay = 6 * time.Second
	// moveTime is how long a move may take before the status reports what its pod lacks.
	moveTime = 2 * time.Minute
)

// moveMemory has the move that is due, and those that have begun.
type moveMemory struct {
	due   changeTimer[dueMove]
	begun map[string]begunMove // by node, until its new pod is up
}

type dueMove struct {
	pod   string
	delay time.Duration
}

type begunMove struct {
	at     time.Time
	oldPod string // see podID; empty if an earlier operator has ended it
}

// update returns the nodes whose moves have begun, and are on time.
func (memory *moveMemory) update(s *State, a *Actions) (underWay []string) {
	if !s.ReplacesOnDrain || s.isHibernating() {
		*memory = moveMemory{}
		return nil
	}

	earlier := memory.begun
	memory.begun = map[string]begunMove{}
	for _, v := range s.Validators {
		move, hasBegun := earlier[v.Name]
		if !hasBegun && v.hasLeftHost() {
			move, hasBegun = begunMove{at: s.Time}, true
		}

		isComplete := podID(v) != move.oldPod && v.Online && v.PodReady
		isCalledOff := podID(v) == move.oldPod && v.PodRunning && !v.Placement.MustLeave()
		if !hasBegun || isComplete || isCalledOff {
			continue
		}

		if move.advance(v, s.Time, a) {
			underWay = append(underWay, v.Name)
		}
		memory.begun[v.Name] = move
	}

	return underWay
}

// advance delays the new claim, and reports whether the move is on time.
func (move begunMove) advance(v Validator, now time.Time, a *Actions) bool {
	if now.Sub(move.at) < claimDelay {
		a.DelayClaim = append(a.DelayClaim, v.Name)
	}

	return now.Sub(move.at) < moveTime && !v.Placement.NeedsUnlocking() && !v.IsStopped
}

func (v Validator) hasLeftHost() bool {
	p := v.Placement

	return p.Volume == hosts.NoVolume && !p.Pod.IsScheduled && (p.Host.IsDraining() || p.Host.Health == hosts.Gone)
}

// schedule makes the move of the first movable node the restart of a step.
//
// A move goes before a rollout, because a drain has a deadline. It waits only for a restart that cannot be withdrawn.
func (memory *moveMemory) schedule(movable []Validator, s *State, step *RolloutStep, isRestarting bool, a *Actions) {
	if isRestarting || len(movable) == 0 {
		memory.due = changeTimer[dueMove]{}
		for _, v := range movable {
			a.holdDrain(s, v, *routine(strings.Join(step.Release, ", ")+" is restarting", ""))
		}
		return
	}

	due := movable[0]
	for _, v := range movable[1:] {
		a.holdDrain(s, v, *routine("the nodes move one at a time", ""))
	}

	a.dueMove = due.Name
	a.report(fmt.Sprintf("moving %s off host %s, with an empty volume", due.Name, due.host()))
	if len(step.Release) > 0 {
		step.wait("the next restart waits for that move")
	}

	// A node that does not respond may be on a host that has just failed, and still looks ready.
	delay := moveDelay
	if due.Placement.Pod.IsScheduled && !due.Online && due.Height == 0 {
		delay = hosts.NoticeTime
	}

	waited := memory.due.update(dueMove{podID(due), delay}, s.Time)
	if waited >= routineTime {
		a.holdDrain(s, due, *routine("its move does not take effect", "check that the operator may write budgets and delete volume claims"))
	}
	if waited >= delay {
		step.restart = due
		step.move = []string{due.Name}
	}
}

// begin follows the decision to delete the volume of a node. It is repeated until the view shows the deletion.
func (memory *moveMemory) begin(v Validator, check moveCheck, a *Actions) {
	a.Move = []string{v.Name}
	a.LostBlocks = newBlockCopies(check.state, v, check.isUp).unshared()

	if v.PodRunning || memory.begun[v.Name].oldPod != podID(v) {
		memory.begun[v.Name] = begunMove{at: check.state.Time, oldPod: podID(v)}
	}
}

// find returns the nodes with some names, in the order of the names.
func (s *State) find(wanted []string) (found []Validator) {
	for _, name := range wanted {
		if i := slices.IndexFunc(s.Validators, func(v Validator) bool { return v.Name == name }); i >= 0 {
			found = append(found, s.Validators[i])
		}
	}

	return found
}
