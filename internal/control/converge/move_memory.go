package converge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/control/move"
	"github.com/posnet/posnet/node/health/archive"
)

// moveMemory has the timers of the move that is due, and of those that have begun. Package move explains the phases.
type moveMemory struct {
	due   changeTimer[dueMove]
	head  archive.HeadWatch    // since the move has become due
	begun map[string]begunMove // by node, until its new pod is up
}

type dueMove struct {
	pod   string
	delay time.Duration
}

type begunMove struct {
	at         time.Time
	advancedAt time.Time // at first, and then at the last progress of a replay
	oldPod     string    // see podID; empty if an earlier operator has ended it
}

// update forgets the moves that have ended, and delays the claims of recent ones. It returns the nodes whose moves are on time.
func (memory *moveMemory) update(s *State, a *Actions) (onTime []string) {
	if !s.ReplacesOnDrain || s.isHibernating() {
		*memory = moveMemory{}
		return nil
	}

	earlier := memory.begun
	memory.begun = map[string]begunMove{}
	for _, v := range s.Validators {
		begun, isRemembered := earlier[v.Name]
		if !isRemembered {
			begun.at = s.Time // if an earlier operator has begun a move, its timers start now
		}
		if !isRemembered || a.isReplaying {
			begun.advancedAt = s.Time
		}

		step := move.Facts{
			Placement:    v.Placement,
			IsRemembered: isRemembered, IsRecent: s.Time.Sub(begun.at) < move.ClaimDelay,
			IsOverdue: s.Time.Sub(begun.advancedAt) >= move.Timeout,
			HasOldPod: podID(v) == begun.oldPod, IsRunning: v.PodRunning, IsUp: v.CountsForQuorum && v.PodReady, IsStopped: v.IsStopped,
		}.Step()

		if step.IsUnderWay {
			memory.begun[v.Name] = begun
		}
		if step.DelayClaim {
			a.DelayClaim = append(a.DelayClaim, v.Name)
		}
		if step.IsOnTime {
			onTime = append(onTime, v.Name)
		}
	}

	return onTime
}

// schedule is phase 1. It makes the move of the first movable node the restart of a step, once its delay has passed.
//
// A move goes before a rollout, because a drain has a deadline. It waits only for a restart that cannot be withdrawn.
func (memory *moveMemory) schedule(movable []Validator, check moveCheck, step *RolloutStep, isRestarting bool, a *Actions) {
	s := check.state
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

	delay := move.Delay(due.Placement, due.CountsForQuorum || due.Height > 0)
	waited := memory.due.update(dueMove{podID(due), delay}, s.Time)
	if waited == 0 {
		memory.head = archive.HeadWatch{}
	}
	if newest := memory.head.Update(s.deletion([]string{due.Name}, check.isUp), s.Time); len(newest) > 0 {
		cause := fmt.Sprintf("no other node has block %d", newest[0].Blocks.Last)
		a.holdDrain(s, due, obstacle{cause: cause, remedy: "to give it up, " + adviseRiskyReplacement(due), isRoutine: !newest[0].IsStalled})
		return
	}

	if waited >= routineTime {
		a.holdDrain(s, due, *routine("its move does not take effect", "check that the operator may write budgets and delete volume claims"))
	}
	if waited >= delay {
		step.restart = due
		step.move = []string{due.Name}
	}
}

// begin orders phases 2 and 3, and starts the timers of the move. It is repeated until the view shows the deletion.
func (memory *moveMemory) begin(v Validator, s *State, a *Actions) {
	a.Move = []string{v.Name}

	if v.PodRunning || memory.begun[v.Name].oldPod != podID(v) {
		memory.begun[v.Name] = begunMove{at: s.Time, advancedAt: s.Time, oldPod: podID(v)}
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
