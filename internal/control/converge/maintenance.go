package converge

import (
	"slices"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

// noAuthority explains why no maintenance can begin.
const noAuthority = "the key of the authority is lost, and without it the chain would count the absence and could " +
	"jail. Restore its Secret, or revert the change"

// maintenanceMemory limits how long a stop waits for maintenance, and how long that lasts. The chain stores who is in
// maintenance, so that another operator can continue.
type maintenanceMemory struct {
	wait   stakeplan.Wait
	expiry stakeplan.Expiry
}

// couldBeJailed reports whether stopping a validator now could jail it.
func (s *State) couldBeJailed(key types.PublicKey) bool {
	ends := func(c topology.StakeChange) bool { return c.Key == key && !c.Maintenance }
	isEnding := slices.ContainsFunc(slices.Concat(s.Submissions.Pending, s.Submissions.Committed), ends)

	return s.chain().Staking == nil || isEnding || s.Chain.CountsAbsences(key)
}

// mayWait reports whether there is time left to wait for maintenance. The time does not run while the network is
// paused.
func (m *maintenanceMemory) mayWait(s *State, subject string) bool {
	return s.Spec.Paused || m.wait.Continues(subject, s.chain(), s.Time)
}

// requireAuthority blocks a restart that needs maintenance, if none can begin.
func (s *State) requireAuthority(step *RolloutStep) {
	if next := step.restart; s.lacksAuthorityToStop(next) {
		step.wait("")
		step.BlockedReason = next.Name + " is not restarted: " + noAuthority
	}
}

func (s *State) lacksAuthorityToStop(v Validator) bool {
	return s.Jails && !s.HasAuthority && v.mayVote() && !v.IsStopped && s.couldBeJailed(v.Key)
}

// excuse holds back the restart of a healthy validator until the chain no longer counts its absences. It returns
// whose absences must not count.
func (m *maintenanceMemory) excuse(s *State, step *RolloutStep, isEnding func(Validator) bool, a *Actions) stakeplan.Maintenance {
	if !s.Jails || !s.HasAuthority {
		return stakeplan.Maintenance{}
	}

	next := step.restart
	isHealthy := next.mayVote() && !next.IsStopped
	waits := isHealthy && s.couldBeJailed(next.Key)

	var excused stakeplan.Maintenance
	for _, v := range s.Validators {
		switch {
		case v.IsStopped:
		case isHealthy && v.Name == next.Name, s.isLate(v):
			excused.Begin = append(excused.Begin, v.Key)
		case isEnding(v), !v.CountsForQuorum:
			excused.Keep = append(excused.Keep, v.Key)
		}
	}
	excused = m.expiry.Apply(excused, s.chain(), s.Time)
	a.Warnings = m.expiry.TakeWarnings()

	if !waits {
		m.wait = stakeplan.Wait{}
	} else if m.mayWait(s, next.Name) {
		step.wait("waiting for the chain to excuse the absence of " + next.Name)
		step.need = needsBlock
	}

	return excused
}

// isLate reports whether the chain has started without a validator whose node has never run. The nodes excuse it for
// a minute, but a pod can wait much longer for its host, volume and image.
func (s *State) isLate(v Validator) bool {
	staking := s.chain().Staking

	return !v.HasRun && !v.IsNew && staking != nil && staking.Head > 0
}

// hibernate stops all nodes, once all are in maintenance. Pods neither stop nor start at the same time, and a quorum
// of them would jail the others. It returns whose absences must not count.
func (m *maintenanceMemory) hibernate(s *State, a *Actions) stakeplan.Maintenance {
	if i := slices.IndexFunc(s.Validators, Validator.isIrreplaceable); i >= 0 {
		a.Hold = true
		refusal, cause := refuseStop(s.Validators[i], "stopped for the hibernation")
		a.block(conditions.ReasonRolloutBlocked, refusal+". No stake changes while spec.hibernate is true")
		a.causes = append(a.causes, cause)
		return stakeplan.Maintenance{}
	}

	m.expiry = stakeplan.Expiry{}

	var excused stakeplan.Maintenance
	waits := false
	for _, v := range s.Validators {
		excused.Keep = append(excused.Keep, v.Key)
		if s.Jails && v.PodReady && v.PodRunning {
			excused.Begin = append(excused.Begin, v.Key)
			waits = waits || s.couldBeJailed(v.Key)
		}
	}

	switch {
	case waits && !s.HasAuthority:
		a.Hold = true
		a.block(conditions.ReasonRolloutBlocked, "no node is stopped for the hibernation: "+noAuthority)
	case waits && m.mayWait(s, "all validators"):
		a.Hold = true
		a.report("waiting for the chain to excuse the absence of all validators")
	default:
		a.Stop = names(s.Validators, func(Validator) bool { return true })
	}

	return excused
}
