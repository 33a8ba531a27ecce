package converge_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Validators a to d have bonded 100 each. Each case changes the pool of a, and the spec.
func TestChangesWithStaking(t *testing.T) {
	type pool = message.StakingValidator
	const active, jailed, banned = message.ValidatorActive, message.ValidatorJailed, message.ValidatorBanned

	for name, tt := range map[string]struct {
		a          pool
		desired    [4]uint64
		commission uint64
		offline    string
		want       string // what is sent | what waits | what is blocked
	}{
		"a slash stays": {
			a: pool{State: active, OwnStake: 95, NextStake: 95}, desired: [4]uint64{100, 100, 100, 100}, want: "||",
		},
		"jail stays":  {a: pool{State: jailed, OwnStake: 100}, desired: [4]uint64{100, 100, 100, 100}, want: "||"},
		"a ban stays": {a: pool{State: banned, OwnStake: 95}, desired: [4]uint64{500, 100, 100, 100}, want: "||"},
		"a banned validator leaves": {
			a: pool{State: banned, OwnStake: 95}, desired: [4]uint64{0, 100, 100, 100}, offline: "a",
			want: "a leaves with its stake of 100||",
		},
		"a commission": {
			a:       pool{State: active, OwnStake: 100, DelegatedStake: 50, NextStake: 150},
			desired: [4]uint64{100, 100, 100, 100}, commission: 5, want: "the commission of a changes from 0% to 5%||",
		},
		"offline delegations count": {
			a:       pool{State: active, OwnStake: 100, DelegatedStake: 40, NextStake: 140},
			desired: [4]uint64{100, 70, 100, 100}, offline: "a", want: "||the stake of b changes from 100 to 70",
		},
		"jailed stake does not count": {
			a: pool{State: jailed, OwnStake: 100}, desired: [4]uint64{100, 0, 100, 100}, offline: "a",
			want: "b leaves with its stake of 100||",
		},
		"a removal waits until a raise counts": {
			a: pool{State: active, OwnStake: 100, NextStake: 100}, desired: [4]uint64{100, 0, 300, 100}, offline: "a",
			want: "the stake of c changes from 100 to 300|b leaves with its stake of 100 after the end of the epoch|",
		},
	} {
		s := converge.Stakes{Staking: &message.Staking{}, CountsForQuorum: map[types.PublicKey]bool{}}
		for i, stake := range tt.desired {
			v := pool{State: active, OwnStake: 100, NextStake: 100}
			desired := genesis.Validator{Name: string(rune('a' + i)), Key: types.PublicKey{byte(i + 1)}, Stake: stake}
			if i == 0 {
				v = tt.a
				desired.CommissionPercent = tt.commission
			}
			v.Name = desired.Name
			v.Key = desired.Key
			v.ConfiguredStake = 100

			s.CountsForQuorum[v.Key] = v.Name != tt.offline
			s.Staking.Validators = append(s.Staking.Validators, v)
			s.Chain.Validators = append(s.Chain.Validators,
				message.Validator{Name: v.Name, Key: v.Key, Stake: v.NextStake, EffectiveStake: v.NextStake})
			if stake > 0 {
				s.Desired = append(s.Desired, desired)
			}
		}

		c := converge.NewChanges(s)
		blocked, _, _ := strings.Cut(c.BlockedReason, ":")
		if got := topology.FormatChanges(c.Send) + "|" + c.Waiting + "|" + blocked; got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

// Validators leave at once, but the raise of f counts only after the epoch. Until then, a has a third of the last three.
func TestRemovalsAddUpBeforeTheEpochEnds(t *testing.T) {
	l := newLoop(9, 9, 9, 9, 9, 9)
	takeDown(l.node("a"))
	l.setStake("f", 90)
	for _, name := range []string{"b", "c", "d"} {
		l.setStake(name, 0)
	}

	want := "c leaves with its stake of 9; d leaves with its stake of 9 after the end of the epoch"
	outcome{records: "f 90", progress: want}.check(t, l.step())
}
