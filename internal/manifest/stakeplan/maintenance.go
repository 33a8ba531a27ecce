package stakeplan

import (
	"slices"
	"time"

	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Maintenance says whose absences must not count. Blocks can be so fast that any restart fills the downtime window.
type Maintenance struct {
	Begin []types.PublicKey // validators that are about to be restarted
	Keep  []types.PublicKey // validators that stay in maintenance if they are, because they do not vote yet
}

// CountsAbsences reports whether a restart of a validator could jail it.
func (c Chain) CountsAbsences(key types.PublicKey) bool {
	v := c.Find(key)

	return c.Staking != nil && isConfigurable(v) && !v.Maintenance
}

// HasMaintenance reports whether the maintenance of a validator has yet to be ended.
func (c Chain) HasMaintenance() bool {
	return c.Staking != nil && slices.ContainsFunc(c.Staking.Validators, func(v message.StakingValidator) bool {
		return isConfigurable(v) && v.Maintenance
	})
}

func isConfigurable(v message.StakingValidator) bool {
	return v.ConfiguredStake > 0 && v.State != message.ValidatorBanned
}

// WithMaintenance adds the changes that begin and end maintenance to others. Each validator gets at most one,
// because a second record would repeat its old stake.
func (c Chain) WithMaintenance(changes []topology.StakeChange, m Maintenance) []topology.StakeChange {
	if c.Staking == nil {
		return changes
	}

	changes = slices.Clone(changes)
	for _, v := range c.Staking.Validators {
		wanted := slices.Contains(m.Begin, v.Key) || v.Maintenance && slices.Contains(m.Keep, v.Key)
		if !isConfigurable(v) || wanted == v.Maintenance {
			continue
		}

		i := slices.IndexFunc(changes, func(change topology.StakeChange) bool { return change.Key == v.Key })
		if i < 0 {
			i = len(changes)
			changes = append(changes, unchanged(v))
		}
		changes[i].Maintenance = wanted && changes[i].Stake > 0
	}
	return changes
}

const (
	// maxBlockWait is how long a restart waits for a block. A chain that is halted or slow counts few absences, and
	// the restart may be what repairs it. The record stays in the pool for the next block.
	maxBlockWait = 10 * time.Second
	// maxRecordWait is how long it waits while blocks leave the record out.
	maxRecordWait = time.Minute
)

// Wait limits how long a restart waits for maintenance to begin. The zero value is ready for use.
type Wait struct {
	subject   string
	start     time.Time
	head      uint64
	headTime  time.Time
	isExpired bool
}

// Continues reports whether the restart of a subject should still wait. Another subject starts a new wait.
func (w *Wait) Continues(subject string, c Chain, now time.Time) bool {
	if w.subject != subject {
		*w = Wait{subject: subject, start: now, headTime: now}
	}
	if c.Staking != nil && c.Staking.Head > w.head {
		w.head = c.Staking.Head
		w.headTime = now
	}

	w.isExpired = w.isExpired || now.Sub(w.headTime) >= maxBlockWait || now.Sub(w.start) >= maxRecordWait

	return !w.isExpired
}
