package stakeplan

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/types"
)

// maxMaintenance is how long a validator is excused while the chain runs without it. It leaves time to get a host
// and an image, or to revert an edit. After it, the validator is down like any other, and can be jailed.
const maxMaintenance = time.Hour

// maintenanceWarning is the part of maxMaintenance after which users are warned. A restart takes a few minutes at
// most, and the rest is time to react.
const maintenanceWarning = 15 * time.Minute

// Expiry ends the maintenance of validators that do not return. The zero value is ready for use.
type Expiry struct {
	head     uint64
	headTime time.Time
	used     map[types.PublicKey]time.Duration // of the validators in the last call
	warnings []Warning                         // not taken yet
}

// Apply returns m without the validators that all calls have listed for too long. Only blocks use up that time, so
// a halt or a hibernation does not. The time is in memory: a restart of the operator begins it again.
func (e *Expiry) Apply(m Maintenance, c Chain, now time.Time) Maintenance {
	var passed time.Duration
	if c.Staking != nil && c.Staking.Head > e.head {
		passed = min(now.Sub(e.headTime), maxBlockWait)
		e.head = c.Staking.Head
		e.headTime = now
	}

	used := map[types.PublicKey]time.Duration{}
	for _, key := range slices.Concat(m.Begin, m.Keep) {
		used[key] = e.used[key] + passed
	}
	e.addWarnings(used, c)
	e.used = used

	isExpired := func(key types.PublicKey) bool { return used[key] >= maxMaintenance }

	return Maintenance{
		Begin: slices.DeleteFunc(slices.Clone(m.Begin), isExpired),
		Keep:  slices.DeleteFunc(slices.Clone(m.Keep), isExpired),
	}
}

// Warning announces the end of the maintenance of a validator.
type Warning struct {
	Validator string
	Message   string
}

// addWarnings warns of the validators in maintenance whose time has just reached maintenanceWarning.
func (e *Expiry) addWarnings(used map[types.PublicKey]time.Duration, c Chain) {
	if c.Staking == nil {
		return
	}

	for _, v := range c.Staking.Validators {
		if v.Maintenance && e.used[v.Key] < maintenanceWarning && used[v.Key] >= maintenanceWarning {
			e.warnings = append(e.warnings, Warning{v.Name, fmt.Sprintf(
				"validator %s has not voted for %.0f minutes. Its maintenance ends in %.0f minutes, and it can then be "+
					"jailed, which burns staking.downtime.slashPercent of its pool: repair its node, or revert the edit",
				v.Name, maintenanceWarning.Minutes(), (maxMaintenance - maintenanceWarning).Minutes())})
		}
	}
}

// TakeWarnings returns the warnings since its last call. There is one for each maintenance that lasts too long.
func (e *Expiry) TakeWarnings() []Warning {
	warnings := e.warnings
	e.warnings = nil

	return warnings
}
