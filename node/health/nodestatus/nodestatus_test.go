package nodestatus_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestIsBlocked(t *testing.T) {
	for name, c := range map[string]struct {
		status message.Status
		want   bool
	}{
		"healthy":                     {message.Status{OnlineStake: 67, Voting: true}, false},
		"halted":                      {message.Status{OnlineStake: 67, Voting: true, Halt: &message.Halt{}}, true},
		"jailed":                      {message.Status{OnlineStake: 67, Voting: true, Warning: "jailed"}, false},
		"a warning without a quorum":  {message.Status{OnlineStake: 66, Voting: true, Warning: "offline"}, true},
		"a suspension with a warning": {message.Status{OnlineStake: 67, Warning: "waits"}, true},
		"no warning yet":              {message.Status{OnlineStake: 66}, false},
	} {
		c.status.TotalStake = 99
		if got := nodestatus.IsBlocked(c.status); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestExplainHalt(t *testing.T) {
	noQuorum := &message.Halt{Reason: message.HaltNoQuorum, Message: "bob is offline"}
	cutOff := &message.Halt{Reason: message.HaltCutOff, Message: "alice is cut off"}
	active := &message.FaultStatus{Active: []message.ActiveFault{{Fault: "stop bob"}, {Fault: "stop carol"}}}

	for name, c := range map[string]struct {
		status message.Status
		want   string
	}{
		"no halt":          {message.Status{Faults: active}, ""},
		"no quorum":        {message.Status{Halt: noQuorum}, "no quorum: bob is offline"},
		"faults of a user": {message.Status{Halt: cutOff, Faults: active}, "alice is cut off; fault: stop bob, stop carol"},
		"faults of a test": {message.Status{Halt: cutOff, Faults: &message.FaultStatus{Test: "split"}}, "alice is cut off; faults of test split"},
	} {
		if got := nodestatus.ExplainHalt(c.status); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestExplainWait(t *testing.T) {
	faults := &message.FaultStatus{Test: "split"}

	for name, c := range map[string]struct {
		status message.Status
		want   string
	}{
		"the rule fails":     {message.Status{Step: "idle", PoolSize: 1, RuleError: "division by zero"}, "false: division by zero"},
		"the rule is false":  {message.Status{Step: "idle", PoolSize: 1, RuleHolds: new(false), Faults: faults}, "the builder rule"},
		"the rule is true":   {message.Status{Step: "idle", PoolSize: 1, RuleHolds: new(true)}, "no validator has proposed"},
		"the pool is empty":  {message.Status{Step: "idle", RuleHolds: new(false)}, "no validator has proposed"},
		"faults":             {message.Status{Step: "idle", PoolSize: 1, RuleHolds: new(true), Faults: faults}, "yet; faults of test split"},
		"the block interval": {message.Status{Step: "wait", PoolSize: 1}, "minBlockInterval"},
		"a round":            {message.Status{Step: "prevote", PoolSize: 1}, "are deciding"},
	} {
		if got := nodestatus.ExplainWait(c.status); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestHasDelay(t *testing.T) {
	for name, c := range map[string]struct {
		faults *message.FaultStatus
		want   bool
	}{
		"no faults":      {nil, false},
		"a cut link":     {&message.FaultStatus{Links: []message.LinkFault{{Cut: true}}}, false},
		"a delayed link": {&message.FaultStatus{Links: []message.LinkFault{{Cut: true}, {Delay: time.Nanosecond}}}, true},
	} {
		if got := nodestatus.HasDelay(c.faults); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestExplainUnconfirmed(t *testing.T) {
	staking := func(state, other message.ValidatorState, awaited ...string) *message.Staking {
		return &message.Staking{
			Awaited:    awaited,
			Validators: []message.StakingValidator{{Name: "alice", State: state, Unconfirmed: true}, {Name: "bob", State: other}},
		}
	}
	const active, jailed, removed = message.ValidatorActive, message.ValidatorJailed, message.ValidatorRemoved
	const waits = "the new stake of alice waits for the signers of the next block"

	for name, c := range map[string]struct {
		staking *message.Staking
		want    string
	}{
		"no staking":           {nil, ""},
		"an edit":              {staking(active, jailed), waits},
		"a removal":            {staking(removed, active), waits},
		"that of the last one": {staking(removed, jailed), ""},
		"a jail term":          {staking(jailed, active), ""},
		"validators are absent": {
			staking(active, active, "carol", "dave"),
			"the new stake of alice does not count yet; changes of stake wait for carol, dave to sign: " +
				"the validators that sign would have no quorum under the new weights",
		},
	} {
		if got := nodestatus.ExplainUnconfirmed(c.staking); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestFormatEpochEnd(t *testing.T) {
	for delay, want := range []string{"block 8", "block 8 at the earliest"} {
		if got := nodestatus.FormatEpochEnd(8, uint64(delay)); got != want {
			t.Errorf("with a delay of %d blocks: got %q, want %q", delay, got, want)
		}
	}
}
