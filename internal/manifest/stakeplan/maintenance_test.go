package stakeplan

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestMaintenanceMovesNoToken(t *testing.T) {
	keys := []types.PublicKey{{1}}
	c := Chain{Staking: &message.Staking{Validators: []message.StakingValidator{{
		Key: keys[0], State: message.ValidatorActive, ConfiguredStake: 100, CommissionPercent: 7, OwnStake: 95,
	}}}}
	v := &c.Staking.Validators[0]

	if changes := c.WithMaintenance(nil, Maintenance{Keep: keys}); len(changes) > 0 {
		t.Errorf("an offline validator is excused: %+v", changes)
	}

	begin := c.WithMaintenance(nil, Maintenance{Begin: keys})
	if r := c.Current(begin)[0].Record(); r.Stake != 100 || r.CommissionPercent != 7 || !r.Maintenance {
		t.Errorf("maintenance begins with %+v", r)
	}

	both := c.WithMaintenance(c.Changes([]genesis.Validator{{Key: keys[0], Stake: 150}}), Maintenance{Begin: keys})
	if len(both) != 1 || both[0].Stake != 150 || !both[0].Maintenance {
		t.Errorf("an edit during a rollout becomes %#v", both)
	}

	v.ConfiguredStake = 150
	if len(c.Current(begin)) > 0 {
		t.Error("an outdated change of maintenance reverts the edit")
	}

	v.Maintenance = true
	if len(c.WithMaintenance(nil, Maintenance{Keep: keys})) > 0 {
		t.Error("maintenance ends before the validator votes")
	}
	if end := c.WithMaintenance(nil, Maintenance{}); len(end) != 1 || end[0].Maintenance {
		t.Errorf("maintenance ends with %#v", end)
	}
}

func TestWaitEnds(t *testing.T) {
	for blocksPerSecond, want := range []time.Duration{maxBlockWait, maxRecordWait} {
		var w Wait
		c := Chain{Staking: &message.Staking{}}
		start := time.Unix(1000, 0)

		var waited time.Duration
		for ; waited < time.Hour && w.Continues("a", c, start.Add(waited)); waited += time.Second {
			c.Staking.Head += uint64(blocksPerSecond)
		}
		if waited != want {
			t.Errorf("with %d blocks a second, a restart waits for %v, want %v", blocksPerSecond, waited, want)
		}

		c.Staking.Head++
		if now := start.Add(waited); w.Continues("a", c, now) || !w.Continues("b", c, now) {
			t.Error("only the next validator must wait again")
		}
	}
}
