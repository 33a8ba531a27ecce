package nettest_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const delegationToDave = "delegate: [{account: dev0, validator: dave, amount: 5}]"

var (
	delegationNetwork = types.Hash{1}
	delegationBob     = types.PublicKey{2}
	delegationDave    = types.PublicKey{3}
)

// delegationState reports the pools and the accounts. Dave had another key before, and dev0 has sent three records.
func delegationState(_ *network, o *nettest.Observation) {
	o.Staking = &message.Staking{Validators: []message.StakingValidator{
		{Name: "bob", Key: delegationBob, ConfiguredStake: 27},
		{Name: "dave", Key: types.PublicKey{4}},
		{Name: "dave", Key: delegationDave, ConfiguredStake: 20},
	}}
	o.Ledger.Accounts = map[string]nettest.Account{"dev0": {Balance: message.Balance{Nonce: 2, PendingNonce: 3}}, "dev1": {}}

	for _, node := range o.Nodes {
		node.Status.NetworkID = delegationNetwork
	}
}

func delegationFixture(t *testing.T, fields string) *pollFixture {
	t.Helper()

	p := newPollFixture(t, "steps: [{name: a, "+fields+"}]")
	p.Spec.Staking = &v1alpha1.Staking{}
	p.change = delegationState
	p.begin("a")

	return p
}

// delegationReport makes one observation with the state of a record.
func delegationReport(p *pollFixture, status message.RecordStatus) {
	p.change = pollChanges(delegationState, func(_ *network, o *nettest.Observation) { o.Ledger.Record = status })
	p.poll(pollInterval)
}

func TestDelegationsAreSentOneAtATime(t *testing.T) {
	p := delegationFixture(t, `until: "true",
  undelegate: [{account: dev0, validator: dave, amount: 2}, {account: dev0, validator: dave}],
  delegate: [{account: dev0, validator: dave, amount: 5}, {account: dev1, validator: bob, amount: 7}]`)

	// The reported nonce of dev0 stays 3, as on a node that is behind.
	for _, tt := range []struct {
		account string
		record  types.Record
		then    string
	}{
		{
			"dev0", types.Record{Type: types.Delegate, Validator: delegationDave, Amount: 5, Nonce: 3},
			"a/delegate Unknown: dev0 delegates 5 to dave: record .* is committed",
		},
		{"dev1", types.Record{Type: types.Delegate, Validator: delegationBob, Amount: 7}, "a/delegate Held: dev1 delegates 7 to bob"},
		{
			"dev0", types.Record{Type: types.Undelegate, Validator: delegationDave, Amount: 2, Nonce: 4},
			"a/undelegate Unknown: dev0 undelegates 2 from dave",
		},
		{
			"dev0", types.Record{Type: types.Undelegate, Validator: delegationDave, All: true, Nonce: 5},
			"a/undelegate Held: dev0 undelegates all from dave",
		},
	} {
		p.poll(pollInterval)
		p.want("a/until Unknown", "Unknown: "+tt.account+".*no block has included the record")

		key, _ := topology.DevKeyByName(tt.account)
		tt.record.Sender = types.KeyedAccount(key.Public())
		tt.record.Time = types.TimeOf(p.now)
		want := tt.record.Sign(delegationNetwork, key)
		if got := p.orders.Ledger.Record; got == nil || !slices.Equal(got.Raw(), want.Raw()) {
			t.Fatalf("the record is %+v, want %+v", got, want)
		}

		delegationReport(p, message.RecordStatus{ID: want.ID(), State: message.Committed})
		p.want(tt.then)
		if p.orders.Ledger.Record != nil {
			t.Errorf("after the commit, the record is %+v", p.orders.Ledger.Record)
		}
	}
	p.want("a/until Held")
}

func TestDelegationStaysUntilItsRecordIsDecided(t *testing.T) {
	p := delegationFixture(t, delegationToDave)
	p.poll(pollInterval)
	id := p.orders.Ledger.Record.ID()

	for _, status := range []message.RecordStatus{
		{},
		{ID: id, State: message.Pooled},
		{ID: types.Hash{9}, State: message.Committed},
		{ID: types.Hash{9}, State: message.Dropped},
	} {
		delegationReport(p, status)
		if got := p.orders.Ledger.Record; got == nil || got.ID() != id {
			t.Fatalf("after %+v, the record is %+v", status, got)
		}
	}

	delegationReport(p, message.RecordStatus{ID: id, State: message.Dropped, Reason: "no funds"})
	p.want(`Error: step "a": the chain rejected that dev0 delegates 5 to dave: no funds`)
}

func TestDelegationWaitsForWhatItsRecordNeeds(t *testing.T) {
	const noAccount, noPool = "no node has reported the account", "the chain has no such validator"

	for name, tt := range map[string]struct {
		edit   string
		change hook
		want   string
	}{
		"the account":    {"", func(_ *network, o *nettest.Observation) { delete(o.Ledger.Accounts, "dev0") }, noAccount},
		"the network id": {"", func(_ *network, o *nettest.Observation) { o.Nodes = map[string]nettest.Node{"bob": {}} }, noAccount},
		"the pools":      {"", func(_ *network, o *nettest.Observation) { o.Staking = nil }, noPool},
		"a current key":  {"", func(_ *network, o *nettest.Observation) { o.Staking.Validators[2].ConfiguredStake = 0 }, noPool},
		"a rollout":      {", apply: {image: new}", rollout("RollingOut"), "an edit is not rolled out"},
	} {
		t.Run(name, func(t *testing.T) {
			p := delegationFixture(t, delegationToDave+tt.edit)
			p.change = pollChanges(delegationState, tt.change)

			p.poll(pollInterval)
			p.want("a/delegate Unknown: dev0 delegates 5 to dave: " + tt.want)
			if p.orders.Ledger.Record != nil {
				t.Errorf("the record is %+v", p.orders.Ledger.Record)
			}
		})
	}
}

func TestDelegationChecksDescribeTheirEntries(t *testing.T) {
	p := delegationFixture(t, delegationToDave+
		", undelegate: [{account: dev1, validator: bob, amount: 2}, {account: dev1, validator: dave}]")

	for i, want := range []string{"dev0 delegates 5 to dave", "dev1 undelegates 2 from bob, dev1 undelegates all from dave"} {
		if got := p.result.Checks[i].Description; got != want {
			t.Errorf("the description is %q, want %q", got, want)
		}
	}
}

func TestLedgerOrdersReadWhatAStepNeeds(t *testing.T) {
	for spec, tt := range map[string]struct {
		accounts []string
		staking  bool
	}{
		`steps: [{name: a, until: "won.bob > 0"}, {name: b, until: "balance.dev0 > ownStake.bob"}]`: {},

		"steps: [{name: a, " + delegationToDave + "}]":                              {[]string{"dev0"}, false},
		`steps: [{name: a, until: "delegated.dev1 > 0", after: "rewards.bob > 0"}]`: {[]string{"dev1"}, true},
		`always: "balance.dev2 + ownStake.bob >= 0"` + "\nsteps: [{name: a}]":       {[]string{"dev2"}, true},
	} {
		p := newPollFixture(t, spec)
		p.Spec.Staking = &v1alpha1.Staking{}
		p.addBlocks(5)
		p.request("a")

		got := p.orders.Ledger
		if !slices.Equal(slices.Sorted(maps.Keys(got.Accounts)), tt.accounts) || got.Staking != tt.staking || got.Blocks != 6 {
			t.Errorf("%s: at height 5, the orders are %+v", spec, got)
		}
		for name, account := range got.Accounts {
			if key, _ := topology.DevKeyByName(name); account != types.KeyedAccount(key.Public()) {
				t.Errorf("%s is the account %s", name, account)
			}
		}
	}
}
