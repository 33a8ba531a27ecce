package ledger_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// eventModel is what a client knows from the genesis, the transfers, the events and the rewards.
type eventModel struct {
	balances   map[types.Account]uint64
	validators map[types.PublicKey]*modelValidator
	weights    map[types.PublicKey]uint64
	staked     uint64 // pending, bonded and unbonding
	burned     uint64
}

type modelValidator struct {
	name                    string
	jailed, banned, removed bool
	maintenance             bool
	commission, carry       uint64
	pending, slashed        uint64 // pending until the deposit is settled
}

func newEventModel(g *genesis.Genesis) *eventModel {
	m := &eventModel{
		balances:   map[types.Account]uint64{},
		validators: map[types.PublicKey]*modelValidator{},
		weights:    map[types.PublicKey]uint64{},
	}

	for _, a := range g.Accounts {
		m.balances[a.Account] = a.Balance
	}
	for _, v := range g.Validators {
		m.validators[v.Key] = &modelValidator{name: v.Name, commission: v.CommissionPercent}
		m.weights[v.Key] = v.Stake
		m.staked += v.Stake
	}

	return m
}

func (m *eventModel) addBlock(records []*types.Record, events []staking.Event) {
	for _, r := range records {
		if r.Type == types.Transfer {
			m.balances[r.Sender] -= r.Amount
			m.balances[r.Receiver] += r.Amount
		}
	}

	for _, e := range events {
		m.moveTokens(e)
		m.changeValidator(e)
	}
}

func (m *eventModel) moveTokens(e staking.Event) {
	v := m.validators[e.Validator]
	account := types.KeyedAccount(e.Account)

	switch e.Kind {
	case staking.EventReward:
		hundredths := e.Amount*v.commission + v.carry
		v.carry = hundredths % 100
		m.balances[types.KeyedAccount(e.Validator)] += hundredths / 100
		m.staked += e.Amount - hundredths/100
	case staking.EventDeposit:
		if e.Reason == staking.ReasonDelegate {
			m.balances[account] -= e.Amount
		}
		m.staked += e.Amount
		v.pending += e.Amount
	case staking.EventBond:
		v.pending -= e.Amount
	case staking.EventRefund:
		v.pending -= e.Amount
		fallthrough
	case staking.EventPayout:
		m.balances[account] += e.Amount
		m.staked -= e.Amount
	case staking.EventSlash:
		v.slashed += e.Amount
		m.burned += e.Amount
		m.staked -= e.Amount
	}
}

func (m *eventModel) changeValidator(e staking.Event) {
	if e.Kind == staking.EventJoin && e.Reason == staking.ReasonNew {
		m.validators[e.Validator] = &modelValidator{}
	}

	switch v := m.validators[e.Validator]; e.Kind {
	case staking.EventJoin:
		*v = modelValidator{name: e.Name, commission: e.Percent, carry: v.carry, pending: v.pending, slashed: v.slashed}
	case staking.EventCommission:
		v.commission = e.Percent
	case staking.EventMaintenance:
		v.maintenance = e.Reason == staking.ReasonStarted
	case staking.EventRemoval:
		v.removed = true
	case staking.EventJail, staking.EventReturn:
		v.jailed = e.Kind == staking.EventJail
	case staking.EventBan:
		v.banned = true
	}

	for _, w := range e.Weights {
		m.weights[w.Validator] += w.Weight - w.Previous
	}
	maps.DeleteFunc(m.weights, func(_ types.PublicKey, weight uint64) bool { return weight == 0 })
}

func (v *modelValidator) status() staking.Status {
	switch {
	case v.removed:
		return staking.Removed
	case v.banned:
		return staking.Banned
	case v.jailed:
		return staking.Jailed
	}

	return staking.Active
}

func (m *eventModel) compareWeights(s *ledger.State) error {
	weights := map[types.PublicKey]uint64{}
	for _, v := range s.Validators(s.Height() + 2).List() {
		weights[v.Key] = v.Stake
	}

	if !maps.Equal(m.weights, weights) {
		return fmt.Errorf("the weights are %v, and by the events %v", weights, m.weights)
	}
	return nil
}

// compare returns the first difference to a state with staking.
func (m *eventModel) compare(s *ledger.State) error {
	for _, a := range s.Accounts() {
		m.balances[a.Account] += 0
	}
	for account, balance := range m.balances {
		if got := s.Account(account).Balance; got != balance {
			return fmt.Errorf("%s has %d, and by the events %d", account, got, balance)
		}
	}

	if t := s.Staking().Totals(); t.Burned != m.burned || t.Bonded+t.Pending+t.Unbonding != m.staked {
		return fmt.Errorf("the totals are %+v, and by the events %d are staked and %d burned", t, m.staked, m.burned)
	}

	for key, want := range m.validators {
		v, isListed := s.Staking().Validator(key)
		if !isListed && want.removed && want.pending == 0 {
			continue
		}
		if v.Name != want.name || v.Status != want.status() || v.CommissionPercent != want.commission ||
			v.Maintenance != want.maintenance || v.Slashed != want.slashed || v.Pending > want.pending {
			return fmt.Errorf("a validator is %+v, and by the events %+v", v, *want)
		}
	}

	return m.compareWeights(s)
}

// forEachBlock executes a chain again.
func forEachBlock(t *testing.T, c *testchain.Chain, check func(*ledger.State, *types.Block, []staking.Event) error) {
	t.Helper()

	start := testchain.New(c.Genesis)
	state, next := start.State, start.Next

	for _, b := range c.Blocks {
		var records []types.VerifiedRecord
		for _, r := range b.Records {
			records = append(records, types.AssumeRecordVerified(r))
		}

		executed, err := next.Execute(b.Header, records)
		if err == nil {
			state.Commit(executed.Delta)
			next, err = validation.NewHeightContext(state, validation.NewHead(&b.Header))
		}
		if err == nil {
			err = check(state, b.Block, executed.Delta.Events())
		}
		if err != nil {
			t.Fatalf("block %d: %v", b.Header.Height, err)
		}
	}
}

// Random chains rarely live to see a return from jail, or the payouts of a removed validator.
func TestEventsOfAllKindsGiveTheState(t *testing.T) {
	for _, version := range []uint32{2, 3} {
		c := testchain.EventChain(version, 2)
		model := newEventModel(c.Genesis)

		forEachBlock(t, c, func(s *ledger.State, b *types.Block, events []staking.Event) error {
			model.addBlock(b.Records, events)
			return model.compare(s)
		})
	}
}

func TestEventsWithoutStaking(t *testing.T) {
	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 10, "bob": 5}))
	c.Add(c.Stake("carol", 3), c.Stake("alice", 11))
	c.Add(c.Stake("alice", 11))
	c.Add(c.Stake("bob", 0))

	var got []string
	model := newEventModel(c.Genesis)
	forEachBlock(t, c, func(s *ledger.State, b *types.Block, events []staking.Event) error {
		for _, e := range events {
			text := fmt.Sprintf("%d:%s:%s:%s:%d:%d", b.Header.Height, e.Kind, e.Reason, e.Name, e.Amount, e.Due)
			got = append(got, text)
			model.changeValidator(e)
		}
		return model.compareWeights(s)
	})

	const want = "[1:join:new:carol:3:0 1:weights:validators::0:3 3:removal:stake:bob:0:0 3:weights:validators::0:5]"
	if fmt.Sprint(got) != want {
		t.Errorf("the events are %v, want %s", got, want)
	}
}

func TestRewardsChangeTheWeightsOncePerEpoch(t *testing.T) {
	for _, version := range []uint32{2, 3} {
		c := testchain.New(testchain.StakingGenesisOf(version))
		c.AddUntil(3*c.Genesis.Params.Staking.EpochBlocks + 1)

		var got []string
		forEachBlock(t, c, func(_ *ledger.State, _ *types.Block, events []staking.Event) error {
			for _, e := range events {
				if e.Kind != staking.EventReward {
					got = append(got, fmt.Sprintf("%s:%s", e.Kind, e.Reason))
				}
			}
			return nil
		})

		if fmt.Sprint(got) != "[weights:epoch weights:epoch weights:epoch]" {
			t.Errorf("three epochs of version %d have the events %v", version, got)
		}
	}
}
